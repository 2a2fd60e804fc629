#include "tests/world/os/process.hpp"

#include <sys/file.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <csetjmp>
#include <csignal>
#include <deque>
#include <map>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/notifier.hpp"
#include "tests/world/os/databases.hpp"
#include "tests/world/os/network_impl.hpp"
#include "tests/world/os/process_impl.hpp"
#include "tests/world/os/system.hpp"

namespace holdfast::world {

namespace {

constexpr Duration kCommitTime = std::chrono::milliseconds{2};
constexpr Duration kHangingDiskPause = std::chrono::milliseconds{50};

// A descriptor may have been closed and used again since it was locked.
struct FileLock {
    const Process* owner{nullptr};
    ino_t inode{0};
};

std::map<int, FileLock>& file_locks() {
    static std::map<int, FileLock> by_descriptor;
    return by_descriptor;
}

ino_t inode_of(int descriptor) {
    struct stat status {};
    return ::fstat(descriptor, &status) == 0 ? status.st_ino : 0;
}

// A protector calls _Exit() when a write fails. That must end only the simulated process, and run no destructor.
struct WriteInProgress {
    std::jmp_buf on_exit{};
    bool active{false};
    int exit_code{0};
};

WriteInProgress& write_in_progress() {
    static WriteInProgress state;
    return state;
}

struct DiskWriter : std::enable_shared_from_this<DiskWriter> {
    std::shared_ptr<Loop> loop;
    std::function<void()> write;
    std::function<void(int)> end_process;
    bool waiting{false};

    void write_or_exit() const {
        write_in_progress().active = true;
        if (setjmp(write_in_progress().on_exit) == 0) {  // NOLINT(cert-err52-cpp)
            write();
        } else {
            end_process(write_in_progress().exit_code);
        }
        write_in_progress().active = false;
    }

    void wake(Duration delay) {
        if (std::exchange(waiting, true)) return;
        loop->post(delay, [self = shared_from_this()] {
            self->waiting = false;
            self->loop->process().machine().disk_hangs ? self->wake(kHangingDiskPause) : self->write_or_exit();
        });
    }
};

int call_main(MainFunction main_function, std::vector<std::string>& arguments) {
    std::vector<char*> argv;
    argv.reserve(arguments.size() + 1);
    for (std::string& argument : arguments) argv.push_back(argument.data());
    argv.push_back(nullptr);
    return main_function(static_cast<int>(arguments.size()), argv.data());
}

}  // namespace

// The linker's option --wrap prescribes these names.
// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp,readability-identifier-naming)
extern "C" [[noreturn]] void __real__Exit(int code);
extern "C" [[noreturn]] void __wrap__Exit(int code);
extern "C" void __wrap__Exit(int code) {
    if (!write_in_progress().active) __real__Exit(code);
    write_in_progress().exit_code = code;
    std::longjmp(write_in_progress().on_exit, 1);  // NOLINT(cert-err52-cpp)
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp,readability-identifier-naming)

class Process::Impl::Driver final : public LoopDriver {
public:
    Driver(Impl& process, std::shared_ptr<Loop> loop) : process_{process}, loop_{std::move(loop)} {
        process_.loops_.push_back(loop_);
    }
    ~Driver() override {
        loop_->close();
        std::erase(process_.loops_, loop_);
    }

    Clock& clock() override { return *loop_; }
    void run(const std::function<bool()>& done) override {
        // An event cannot block.
        HOLDFAST_ASSERT(process_.mains_turn_);
        loop_->begin(done);
        process_.pass_turn(false);
    }

private:
    Impl& process_;
    std::shared_ptr<Loop> loop_;
};

class Process::Impl::Signals final : public SignalSource {
public:
    Signals(Impl& process, std::shared_ptr<Loop> loop, std::initializer_list<int> numbers)
        : process_{process}, loop_{std::move(loop)}, numbers_{numbers} {
        process_.signals_.push_back(this);
    }
    ~Signals() override {
        std::erase(process_.signals_, this);
        cancel();
    }

    Task<int> wait() override { return next(state_); }
    void cancel() override {
        ++state_->cancellations;
        state_->changed.notify_all();
    }

    bool deliver(int number) {
        if (std::ranges::find(numbers_, number) == numbers_.end()) return false;
        loop_->post({}, [state = state_, number] {
            state->pending.push_back(number);
            state->changed.notify_all();
        });
        return true;
    }

private:
    struct State {
        std::deque<int> pending;
        std::uint64_t cancellations{0};
        Notifier changed;
    };

    Impl& process_;
    std::shared_ptr<Loop> loop_;
    std::vector<int> numbers_;
    std::shared_ptr<State> state_{std::make_shared<State>()};

    static Task<int> next(std::shared_ptr<State> state) {
        const std::uint64_t before = state->cancellations;
        while (state->pending.empty()) {
            co_await state->changed.wait();
            if (state->cancellations != before) throw boost::system::system_error{boost::asio::error::operation_aborted};
        }
        const int number = state->pending.front();
        state->pending.pop_front();
        co_return number;
    }
};

Process::Impl::Impl(System& system, Process& process, Machine& machine, ProcessOptions options, std::uint64_t seed)
    : system_{system},
      process_{process},
      machine_{machine},
      options_{std::move(options)},
      random_{seed},
      uptime_{std::chrono::hours{1} + std::chrono::milliseconds{random_.below(1000)}},
      globals_{std::make_unique<ProcessGlobals>(options_)} {}

std::unique_ptr<LoopDriver> Process::Impl::drive(boost::asio::io_context& io) {
    return std::make_unique<Driver>(*this, std::make_shared<Loop>(system_, process_, io));
}

WallTime Process::Impl::now() const { return system_.wall() + machine_.clock_error; }

std::unique_ptr<SignalSource> Process::Impl::catch_signals(const Executor& executor, std::initializer_list<int> numbers) {
    return std::make_unique<Signals>(*this, loop_of(executor), numbers);
}

net::Network* Process::Impl::network() { return &system_.network().impl(); }

std::function<void()> Process::Impl::disk_writer(const Executor& executor, const std::function<void()>& write) {
    const auto writer = std::make_shared<DiskWriter>();
    writer->loop = loop_of(executor);
    writer->write = write;
    writer->end_process = [this](int code) { end(code); };
    return [writer] { writer->wake(kCommitTime); };
}

int Process::Impl::lock_file(int descriptor, int operation) {
    file_locks()[descriptor] = {&process_, inode_of(descriptor)};
    return Environment::lock_file(descriptor, operation);
}

Result<int> Process::Impl::exec(const std::string& program, std::vector<std::string> arguments) {
    const MainFunction main_function = options_.find_program != nullptr ? options_.find_program(program) : nullptr;
    if (main_function == nullptr) return failure(ErrorCode::kIo, "cannot run " + program);
    return call_main(main_function, arguments);
}

std::shared_ptr<Loop> Process::Impl::loop_of(const Executor& executor) const {
    const auto found =
        std::ranges::find_if(loops_, [&](const auto& loop) { return executor == Executor{loop->io()->get_executor()}; });
    HOLDFAST_ASSERT(found != loops_.end());
    return *found;
}

void Process::Impl::pass_turn(bool to_main) {
    std::unique_lock lock{mutex_};
    mains_turn_ = to_main;
    turn_changed_.notify_all();
    turn_changed_.wait(lock, [this, to_main] { return mains_turn_ != to_main; });
}

void Process::Impl::begin_main(MainFunction main_function) {
    if (exit_code_) return;
    const Activation activation{&process_};
    thread_ = std::thread{[this, main_function] {
        std::unique_lock lock{mutex_};
        turn_changed_.wait(lock, [this] { return mains_turn_; });
        lock.unlock();
        returned_ = call_main(main_function, options_.arguments);
        lock.lock();
        mains_turn_ = false;
        turn_changed_.notify_all();
    }};
    resume_main();
}

void Process::Impl::resume_main() {
    pass_turn(true);
    if (!returned_) return;
    thread_.join();
    std::fflush(stdout);
    std::fflush(stderr);
    end(*returned_);
}

void Process::Impl::begin_loop() {
    const Activation activation{&process_};
    own_loop_ = std::make_unique<EventLoop>();
    tasks_ = std::make_unique<TaskGroup>(own_loop_->executor());
    loops_.front()->io()->get_executor().on_work_started();
    loops_.front()->begin([] { return false; });
}

void Process::Impl::end(int code) {
    if (exit_code_) return;
    exit_code_ = code;
    for (const std::shared_ptr<Loop>& loop : loops_) loop->io()->stop();
    system_.network().impl().disconnect(process_);
    // Its code may be on the stack now.
    system_.scheduler().at(system_.now(), [this] { release(); });
}

void Process::Impl::release() {
    close_databases(process_);
    for (const auto& [descriptor, lock] : file_locks()) {
        if (lock.owner == &process_ && inode_of(descriptor) == lock.inode) ::flock(descriptor, LOCK_UN);
    }
    globals_.reset();
    if (thread_.joinable()) thread_.detach();
    if (options_.on_exit) options_.on_exit(exit_code_.value_or(0));
}

Process::Process(System& system, Machine& machine, ProcessOptions options, MainFunction main_function, std::uint64_t seed)
    : impl_{std::make_unique<Impl>(system, *this, machine, std::move(options), seed)} {
    if (main_function == nullptr) {
        impl_->begin_loop();
    } else {
        system.scheduler().at(system.now(), [this, main_function] { impl_->begin_main(main_function); });
    }
}

Process::~Process() = default;

const std::string& Process::name() const { return impl_->options_.name; }

Machine& Process::machine() const { return impl_->machine_; }

std::optional<int> Process::exit_code() const { return impl_->exit_code_; }

void Process::signal(int number) {
    if (number == SIGSTOP || number == SIGCONT) return set_frozen(number == SIGSTOP);
    if (!alive()) return;
    bool caught = false;
    for (Impl::Signals* signals : impl_->signals_) caught = signals->deliver(number) || caught;
    if (!caught) impl_->end(-number);
}

// NOLINTNEXTLINE(readability-make-member-function-const)
void Process::kill() { impl_->end(-SIGKILL); }

int Process::before_write() {
    if (!write_fault) return 0;
    if (write_fault->writes_before > 0) {
        --write_fault->writes_before;
        return 0;
    }
    write_fault->has_begun = true;
    if (write_fault->error != 0) return write_fault->error;
    kill();
    if (impl_->mains_turn_) impl_->pass_turn(false);
    // An event runs to its end, without any further effect on files.
    return EIO;
}

void Process::set_frozen(bool frozen) {
    impl_->frozen_ = frozen;
    if (frozen) return;
    for (const std::shared_ptr<Loop>& loop : impl_->loops_) loop->catch_up();
}

Executor Process::executor() const { return impl_->own_loop_->executor(); }

Clock& Process::clock() const { return impl_->own_loop_->clock(); }

TaskGroup& Process::tasks() const { return *impl_->tasks_; }

void Process::call(const std::function<void()>& action) {
    const Activation activation{this};
    action();
    post({}, [] {});
}

void Process::post(Duration delay, std::function<void()> action) {
    HOLDFAST_ASSERT(impl_->own_loop_ != nullptr);
    impl_->loops_.front()->post(delay, std::move(action));
}

}  // namespace holdfast::world
