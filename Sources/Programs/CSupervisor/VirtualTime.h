// Virtual time, for Linux 5.6 or later on x86-64.
//
// A seccomp filter stops a thread whenever it asks for the time or for randomness, or makes a call that could
// wait, and ptrace lets us answer in the kernel's place. Only one thread runs at a time. A call that would
// wait never reaches the kernel: its thread stays stopped until another thread wakes it, one of its
// descriptors is ready, or its deadline arrives. Computing takes no virtual time, so once every thread waits,
// the clock can jump straight to the earliest deadline.
//
// Start with Scheduler.c, which picks the thread to run, and Calls.c, which lists the calls that we trap.
//
// Three things still aren't repeatable: a thread that spins without making system calls, the rdrand
// instruction, and the world outside the program, such as files and the network.
#pragma once
#include "Supervisor.h"

#if HAS_VIRTUAL_TIME
#include <poll.h>
#include <sys/user.h>

/// An address in the program's memory.
typedef uint64_t Address;

typedef struct {
  pid_t id;
  pid_t parent;
  /// What getpid returns. Runtimes mix it into their seeds, so the real one won't do.
  pid_t virtual_id;
  int pidfd;
  int thread_count;
  /// Whether it's on its way out, in which case nothing else runs until it's gone.
  bool is_dying;
  /// Whether it only started the real program, as `go run` does.
  bool is_launcher;
  uint64_t random_state;
  /// The virtual time at which its clocks started.
  Nanoseconds epoch;
  /// The latest time that it has read, which can be slightly ahead of `virtual_now`.
  Nanoseconds last_reading;
  /// Its CPU time when the watchdog last looked, and the busy period in which that was.
  Nanoseconds cpu_time;
  uint64_t busy_period;
} Process;

typedef enum {
  RUNNABLE,
  /// It has used up its turn, and its call hasn't been handled yet.
  HELD,
  /// It was interrupted outside of any trapped call, because it kept computing.
  PREEMPTED,
  /// It's taking a forced break, and will carry on from where it is.
  NAPPING,
  SLEEPING,
  AWAITING_FUTEX,
  AWAITING_LOCK,
  AWAITING_DESCRIPTORS,
  AWAITING_SIGNAL,
  AWAITING_CHILD,
  /// It called vfork, and its child hasn't called exec or exited yet.
  AWAITING_EXEC,
  /// It's a main thread that exited before the others, so the kernel won't report that until they do.
  EXITED,
} ThreadState;

typedef struct {
  pid_t id;
  pid_t virtual_id;
  Process *process;
  ThreadState state;
  Nanoseconds deadline;

  /// Its latest trapped call.
  struct user_regs_struct registers;
  long call;
  uint64_t arguments[6];

  struct {
    Address address;
    uint32_t bitset;
    /// Its place in line. The waiter with the lowest ticket wakes first.
    uint64_t ticket;
  } futex;
  /// Our copies of the descriptors that it's waiting for, as an array of `struct pollfd`.
  Buffer watched;
  pid_t vfork_child;

  /// How much it has polled, and how long we've made it nap, since it last waited of its own accord.
  int spin_score;
  Nanoseconds nap_total;
  /// How many calls it has made at the time `call_instant`.
  int call_count;
  Nanoseconds call_instant;
  /// How long it was last set aside for blocking in a call that we don't trap.
  Nanoseconds retry_interval;
  /// The core that it's pinned to, or -1.
  int core;
} Thread;

// MARK: Threads.c

/// The program's threads, oldest first.
extern Thread *threads[MAX_THREADS];
extern int thread_count;
/// Its processes, including the zombies, whose `thread_count` is 0.
extern Process *processes[MAX_PROCESSES];
extern int process_count;

/// Adds a process and returns its main thread. `parent` is NULL for the first one.
Thread *process_add(pid_t id, Process *parent);
void processes_forget_reaped(void);
Thread *thread_add(pid_t id, Process *process);
void thread_remove(Thread *thread);
/// Returns the thread with this real or virtual ID, or NULL.
Thread *thread_find(pid_t id);
bool thread_read(const Thread *thread, Address address, void *bytes, size_t count);
/// Writes to the thread's memory, unless `address` is null.
bool thread_write(const Thread *thread, Address address, const void *bytes, size_t count);
void thread_write_zeros(const Thread *thread, Address address, size_t count);
void thread_load_registers(Thread *thread);
void thread_store_registers(const Thread *thread);
/// Makes the thread runnable. Unless its call was answered, the kernel will carry it out.
void thread_wake(Thread *thread);
/// Makes the thread runnable, skipping its call. `result` is the return value, or a negated error number.
void thread_answer(Thread *thread, int64_t result);

// MARK: Scheduler.c

extern Nanoseconds virtual_now;

/// Has the thread wait until `deadline` at the latest. A deadline that has passed counts as polling.
void scheduler_wait(Thread *thread, ThreadState state, Nanoseconds deadline);
/// Records a poll that found nothing ready, and yields to the other threads.
void scheduler_note_poll(Thread *thread, ThreadState state);
void scheduler_note_clock_reading(Thread *thread);
/// Notes that the thread got something done, so it isn't spinning.
void scheduler_note_progress(Thread *thread);

// MARK: Startup.c

/// Whether we're still running the program up to time 0.
extern bool is_starting_up;

/// Notes that a process is interested in a descriptor, given our copy of it.
void startup_note_descriptor(const Process *process, int copy);
/// Returns whether waiting until `deadline` is still part of starting up.
bool startup_includes(Nanoseconds deadline);
/// Prepares a process that has just called exec.
void startup_prepare_image(Thread *thread);

// MARK: Tracer.c

/// Starts the program's first process, under our control.
void tracer_start(const Options *options);
/// Runs a thread until it waits or ends.
void tracer_run(Thread *thread);
/// Waits for the processes that are dying.
void tracer_await_deaths(void);
/// Notices the processes that were killed from outside.
void tracer_collect_deaths(void);
void tracer_stop(void);

// MARK: Calls.c

/// Installs the seccomp filter in the calling process, and returns whether that worked.
bool calls_install_filter(void);
/// Handles the call that the thread is stopped at, which leaves it either runnable or waiting.
void calls_handle(Thread *thread);
/// Completes the call of a thread whose deadline has arrived.
void calls_time_out(Thread *thread);

// MARK: Refusals.c

/// Refuses the thread's call if it reaches outside the node's folder. Returns whether it's that kind of call.
bool refusals_handle(Thread *thread);

// MARK: Clocks.c

typedef enum { TIMESPEC = 1, TIMEVAL = 1000 } TimeFormat;

void clocks_start(const Options *options);
/// Returns the virtual time at which `duration` will have passed for the thread. Negative means never.
Nanoseconds deadline_after(const Thread *thread, Nanoseconds duration);
/// Returns the virtual time at which one of the thread's clocks shows `reading`.
Nanoseconds deadline_at(const Thread *thread, clockid_t clock, Nanoseconds reading);
/// Guesses which clock an absolute time belongs to.
clockid_t clock_of_reading(Nanoseconds reading);
/// Reads a time from the thread's memory. A null pointer means never.
Nanoseconds read_time(const Thread *thread, Address address, TimeFormat format);
void write_time(const Thread *thread, Address address, TimeFormat format, Nanoseconds time);
/// Emulates rdtsc or rdtscp, and returns false if the thread faulted on something else.
bool emulate_timestamp_counter(Thread *thread);
void handle_clock_gettime(Thread *thread);
void handle_gettimeofday(Thread *thread);
void handle_time(Thread *thread);
void handle_times(Thread *thread);
void handle_getrusage(Thread *thread);
void handle_nanosleep(Thread *thread);
void handle_clock_nanosleep(Thread *thread);
void handle_sched_yield(Thread *thread);

// MARK: Randomness.c

void random_start(uint64_t seed);
/// Returns the start of the random sequence for the next program called `name`.
uint64_t random_state_for(const char *name);
uint64_t random_next(uint64_t *state);
/// Returns a process or thread ID that no real one can have.
pid_t random_id(Process *process);
/// Fills the thread's memory with random bytes, and returns how many, or a negated error number.
int64_t random_fill(Thread *thread, Address address, size_t count);
void handle_getrandom(Thread *thread);

// MARK: Futexes.c

void handle_futex(Thread *thread);
/// Wakes the threads that were joining one that has ended.
void futexes_wake_joiners(const Thread *ended);

// MARK: Descriptors.c

/// Returns our own copy of one of the thread's descriptors, or -1.
int descriptors_copy(const Thread *thread, int descriptor);
bool descriptors_are_ready(const Thread *thread);
void descriptors_unwatch(Thread *thread);
void descriptors_time_out(Thread *thread);
void handle_read(Thread *thread);
void handle_poll(Thread *thread);
void handle_select(Thread *thread);
void handle_epoll_wait(Thread *thread);
void handle_epoll_ctl(Thread *thread);

// MARK: Timers.c

Nanoseconds timers_next_deadline(void);
void timers_fire(void);
void timers_remove_all(const Process *process);
void handle_alarm(Thread *thread);
void handle_setitimer(Thread *thread);
void handle_timer_create(Thread *thread);
void handle_timer_settime(Thread *thread);
void handle_timer_delete(Thread *thread);
void handle_timerfd_create(Thread *thread);
void handle_timerfd_settime(Thread *thread);

// MARK: Signals.c

/// Whether it's worth looking for pending signals, which is slow. The scheduler clears it.
extern bool may_have_signals;

/// Returns the address of the signal mask that the thread's call uses while it waits, or 0.
Address signals_temporary_mask(const Thread *thread);
/// Wakes a waiting thread if a pending signal would interrupt its call.
void signals_interrupt(Thread *thread);
/// Returns whether the thread's call to wait4 or waitid would block.
bool child_wait_would_block(const Thread *thread);
void handle_kill(Thread *thread);
void handle_signal_wait(Thread *thread);
void handle_child_wait(Thread *thread);

// MARK: Watchdog.c

typedef enum { KEEP_RUNNING, PREEMPT_BUSY, PREEMPT_BLOCKED } WatchdogVerdict;

/// Starts the heartbeat, a signal that interrupts our waits so that we can call `watchdog_check`.
void watchdog_wake(void);
/// Stops the heartbeat if it has gone off between commands, so that an idle supervisor uses no CPU.
void watchdog_rest(void);
void watchdog_stop(void);
/// Call this whenever a thread is about to be resumed.
void watchdog_note_resume(void);
/// Enforces the limits if there has been a heartbeat, and says what to do with the running thread.
WatchdogVerdict watchdog_check(Thread *thread);
/// Gives the program a new allowance of CPU time.
void watchdog_end_busy_period(void);

// MARK: Cores.c

/// Pins the thread and the supervisor to the same core.
void cores_share(Thread *thread);
/// Lets the kernel move the supervisor, and `running` unless it's NULL, to a better core.
void cores_release(Thread *running);

#endif
