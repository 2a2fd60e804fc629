#include "tests/world/os/globals.hpp"

#include <unistd.h>

#include <cerrno>
#include <ext/stdio_sync_filebuf.h>
#include <filesystem>
#include <iostream>

#include "shared/base/assert.hpp"
#include "tests/world/os/process_impl.hpp"
#include "tests/world/os/system.hpp"

namespace holdfast::world {

namespace {

using Sink = std::function<void(std::string_view)>;

Process* running_process = nullptr;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)

void activate(Process* process) {
    if (std::exchange(running_process, process) == process) return;
    set_current_environment(process != nullptr ? &process->impl() : nullptr);
    ProcessGlobals::install(process != nullptr ? process->impl().globals() : nullptr);
}

std::FILE* open_sink(Sink& sink) {
    cookie_io_functions_t functions{};
    functions.write = [](void* cookie, const char* data, std::size_t size) {
        if (const Sink& receiver = *static_cast<Sink*>(cookie)) {
            const Activation world{nullptr};
            receiver({data, size});
        }
        return static_cast<ssize_t>(size);
    };
    std::FILE* file = ::fopencookie(&sink, "w", functions);
    std::setvbuf(file, nullptr, _IOLBF, BUFSIZ);
    return file;
}

}  // namespace

ProcessGlobals::ProcessGlobals()
    : files_{stdin, stdout, stderr},
      buffers_{std::cin.rdbuf(), std::cout.rdbuf(), std::cerr.rdbuf()},
      variables_{environ},
      name_{program_invocation_short_name} {}

ProcessGlobals::ProcessGlobals(ProcessOptions& options)
    : files_{::fmemopen(options.input.data(), options.input.size(), "r"), open_sink(options.on_output),
             open_sink(options.on_error)},
      name_{options.name.data()},
      directory_{options.directory} {
    for (std::size_t i = 0; i < files_.size(); ++i) {
        HOLDFAST_ASSERT(files_.at(i) != nullptr);
        buffers_.at(i) = own_buffers_.emplace_back(std::make_unique<__gnu_cxx::stdio_sync_filebuf<char>>(files_.at(i))).get();
    }
    for (std::string& variable : options.variables) own_variables_.push_back(variable.data());
    own_variables_.push_back(nullptr);
    variables_ = own_variables_.data();
    if (!options.arguments.empty()) name_ = options.arguments[0].data() + (options.arguments[0].rfind('/') + 1);
}

ProcessGlobals::~ProcessGlobals() {
    if (own_buffers_.empty()) return;
    for (std::FILE* file : files_) std::fclose(file);
}

void ProcessGlobals::install(const ProcessGlobals* globals) {
    static const ProcessGlobals kReal;
    static const std::string kRealDirectory = std::filesystem::current_path();
    static bool moved = false;
    const ProcessGlobals& next = globals != nullptr ? *globals : kReal;
    stdin = next.files_[0];
    stdout = next.files_[1];
    stderr = next.files_[2];
    std::cin.rdbuf(next.buffers_[0]);
    std::cout.rdbuf(next.buffers_[1]);
    std::cerr.rdbuf(next.buffers_[2]);
    environ = next.variables_;
    program_invocation_short_name = next.name_;
    if (moved || !next.directory_.empty()) {
        moved = !next.directory_.empty();
        HOLDFAST_ASSERT(::chdir((moved ? next.directory_ : kRealDirectory).c_str()) == 0);
    }
}

Activation::Activation(Process* process) : previous_{running_process} { activate(process); }

Activation::~Activation() { activate(previous_); }

Process* System::current() { return running_process; }

}  // namespace holdfast::world
