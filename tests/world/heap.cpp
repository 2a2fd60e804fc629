// Replaces operator new, to count each simulated process's memory in Process::heap_bytes. Each thread reuses the small blocks
// that it has freed. Sanitizer builds keep their own allocator.
#include <array>
#include <cstdlib>
#include <new>
#include <utility>

#include "tests/world/os/system.hpp"

namespace {

struct alignas(std::max_align_t) Header {
    std::size_t* account{nullptr};
    std::size_t size{0};
};
struct FreeBlock {
    FreeBlock* next{nullptr};
};

constexpr std::size_t kSizeClasses = 128;

// Null for large blocks.
FreeBlock** free_list(std::size_t units) {
    thread_local std::array<FreeBlock*, kSizeClasses> lists{};
    return units < kSizeClasses ? &lists[units] : nullptr;
}

// With the header.
std::size_t units_for(std::size_t size) { return (size + 2 * sizeof(Header) - 1) / sizeof(Header); }

}  // namespace

// NOLINTBEGIN(cppcoreguidelines-no-malloc,cppcoreguidelines-owning-memory)
void* operator new(std::size_t size) {
    FreeBlock** list = free_list(units_for(size));
    const bool reuses = list != nullptr && *list != nullptr;
    void* block = reuses ? std::exchange(*list, (*list)->next) : std::malloc(units_for(size) * sizeof(Header));
    if (block == nullptr) throw std::bad_alloc{};
    holdfast::world::Process* process = holdfast::world::System::current();
    std::size_t* account = process == nullptr ? nullptr : &process->heap_bytes;
    if (account != nullptr) *account += size;
    return new (block) Header{account, size} + 1;
}

void operator delete(void* memory) noexcept {
    if (memory == nullptr) return;
    Header* header = static_cast<Header*>(memory) - 1;
    if (header->account != nullptr) *header->account -= header->size;
    FreeBlock** list = free_list(units_for(header->size));
    if (list == nullptr) return std::free(header);
    *list = new (header) FreeBlock{*list};
}
// NOLINTEND(cppcoreguidelines-no-malloc,cppcoreguidelines-owning-memory)

void operator delete(void* memory, std::size_t /*size*/) noexcept { operator delete(memory); }
