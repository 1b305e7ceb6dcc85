// Runs one thread under ptrace, and keeps track of the threads and processes that come and go meanwhile.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>
#include <signal.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/// How many calls a thread may make at one instant before it has to let the others, and the clock, go first.
/// Without this, Node.js can starve the helper threads that it's waiting for by waking itself over and over.
enum { CALLS_PER_TURN = 500 };
static const Nanoseconds hold_duration = MILLISECOND;
/// This is long enough for the schedulers of Go and Python to notice a hog and make it yield.
static const Nanoseconds preemption_duration = 10 * MILLISECOND;
static const Nanoseconds longest_retry_interval = 10 * SECOND;

/// How TRACESYSGOOD marks a stop on the way into or out of a system call.
enum { CALL_STOP = SIGTRAP | 0x80 };

static pid_t first_process;
static uint64_t last_line;
/// The thread that `tracer_run` is running, or NULL once it has ended.
static Thread *running;

// MARK: Starting and stopping

static _Noreturn void become_traced_program(const Options *options, int gate[2]) {
  // The supervisor sends a byte once it's attached, so if it dies before that, we never run unsupervised.
  char byte;
  close(gate[1]);
  if (read(gate[0], &byte, 1) != 1 || !calls_install_filter()) _exit(127);
  // Make rdtsc fault, so that we can emulate it.
  prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  launch_become_program(options, true);
}

void tracer_start(const Options *options) {
  last_line = options->last_line;
  // Addresses leak into hashes and seeds. The program inherits this setting.
  if (personality(ADDR_NO_RANDOMIZE) < 0) {
    protocol_warn(WARN_UNSUPPORTED, "this system doesn't allow turning off address randomization");
  }
  int gate[2];
  pipe_open(gate);
  first_process = fork();
  if (first_process < 0) protocol_fail_call("fork");
  if (first_process == 0) become_traced_program(options, gate);
  // EXITKILL has the kernel kill everything that we trace when we end, however that happens.
  long flags = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEEXEC | PTRACE_O_TRACECLONE |
               PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK | PTRACE_O_TRACESYSGOOD;
  if (ptrace(PTRACE_SEIZE, first_process, 0, flags) != 0) protocol_fail_call("ptrace");
  ptrace(PTRACE_INTERRUPT, first_process, 0, 0);
  waitpid(first_process, NULL, 0);
  if (write(gate[1], "", 1) != 1) protocol_fail_call("write");
  close(gate[0]);
  close(gate[1]);
  process_add(first_process, NULL);
}

void tracer_stop(void) {
  watchdog_stop();
  for (int index = 0; index < thread_count; index++) kill(threads[index]->process->id, SIGKILL);
  // Searching the process table is slow, so first reap the processes that we know about.
  while (thread_count > 0) {
    int status;
    pid_t id = waitpid(-1, &status, __WALL);
    if (id < 0) break;
    Thread *thread = thread_find(id);
    if (thread && !WIFSTOPPED(status)) thread_remove(thread);
  }
  tree_kill_descendants();
}

// MARK: Births and deaths

static pid_t event_message(pid_t id) {
  unsigned long message = 0;
  ptrace(PTRACE_GETEVENTMSG, id, 0, &message);
  return (pid_t)message;
}

static void note_birth(Thread *parent, int event) {
  pid_t id = event_message(parent->id);
  // The newcomer starts out stopped. We may have seen that already, so ask ptrace instead of waiting for it.
  unsigned long unused;
  while (ptrace(PTRACE_GETEVENTMSG, id, 0, &unused) != 0) {
    int status;
    pid_t result = waitpid(id, &status, __WALL);
    if (result < 0 ? errno != EINTR : !WIFSTOPPED(status)) return;
  }
  bool is_thread = syscall(SYS_tgkill, parent->process->id, id, 0) == 0;
  if (is_thread) {
    thread_add(id, parent->process);
  } else {
    process_add(id, parent->process);
  }
  if (event == PTRACE_EVENT_VFORK) {
    parent->vfork_child = id;
    scheduler_wait(parent, AWAITING_EXEC, NEVER);
  }
}

static void wake_vfork_parent(pid_t child) {
  for (int index = 0; index < thread_count; index++) {
    Thread *thread = threads[index];
    if (thread->state == AWAITING_EXEC && thread->vfork_child == child) thread_wake(thread);
  }
}

static void note_death(pid_t id, int status) {
  Thread *thread = thread_find(id);
  if (!thread) return;
  if (WIFSIGNALED(status)) thread->process->is_dying = true;
  // Its parent gets SIGCHLD.
  if (id == thread->process->id) may_have_signals = true;
  if (thread == running) running = NULL;
  wake_vfork_parent(id);
  futexes_wake_joiners(thread);
  thread_remove(thread);
  if (id == first_process) protocol_exit(status);
}

/// A thread that calls exec takes over the ID of its process's main thread, which vanishes without a report.
static void replace_main_thread(Thread *thread) {
  Thread *main_thread = thread_find(thread->process->id);
  if (!main_thread || main_thread == thread) return;
  thread->id = main_thread->id;
  thread->virtual_id = main_thread->virtual_id;
  thread_remove(main_thread);
}

static bool is_any_process_dying(void) {
  for (int index = 0; index < process_count; index++) {
    if (processes[index]->is_dying) return true;
  }
  return false;
}

void tracer_await_deaths(void) {
  while (is_any_process_dying()) {
    int status;
    pid_t id = waitpid(-1, &status, __WALL);
    if (id < 0 && errno != EINTR) protocol_fail_call("waitpid");
    if (id > 0 && !WIFSTOPPED(status)) note_death(id, status);
  }
}

void tracer_collect_deaths(void) {
  int status;
  for (pid_t id; (id = waitpid(-1, &status, __WALL | WNOHANG)) > 0;) {
    if (!WIFSTOPPED(status)) note_death(id, status);
  }
  tracer_await_deaths();
}

// MARK: Running

/// Waits until the running thread stops or ends, and returns its status. If the watchdog had us interrupt the
/// thread, `verdict` says why.
static int await_stop(WatchdogVerdict *verdict) {
  int status = 0;
  while (running) {
    WatchdogVerdict latest = watchdog_check(running);
    if (latest != KEEP_RUNNING) {
      *verdict = latest;
      ptrace(PTRACE_INTERRUPT, running->id, 0, 0);
    }
    pid_t id = waitpid(-1, &status, __WALL);
    if (id < 0 && errno != EINTR) protocol_fail_call("waitpid");
    if (id < 0) continue;
    if (!WIFSTOPPED(status)) {
      note_death(id, status);
      continue;
    }
    if (status >> 16 == PTRACE_EVENT_EXEC) replace_main_thread(running);
    if (id == running->id) break;
  }
  return status;
}

static void note_call(Thread *thread) {
  if (thread->call_instant != virtual_now) {
    thread->call_instant = virtual_now;
    thread->call_count = 0;
  }
  thread->retry_interval = 0;
  if (++thread->call_count <= CALLS_PER_TURN) {
    calls_handle(thread);
    return;
  }
  thread->state = HELD;
  thread->deadline = deadline_after(thread, hold_duration);
}

static void warn_about_preemption(Thread *thread, WatchdogVerdict verdict) {
  if (verdict == PREEMPT_BUSY) {
    protocol_warn(WARN_PREEMPTED, "a thread kept computing without a system call, so it was interrupted");
    return;
  }
  thread_load_registers(thread);
  protocol_warn(WARN_UNSUPPORTED, "it blocked in system call %lld, which can't wait in virtual time",
                (long long)thread->registers.orig_rax);
}

/// Sets aside a thread that we had to interrupt. This is the only place where real time leaks into a run.
static void preempt(Thread *thread, WatchdogVerdict verdict) {
  // Compilers get interrupted too, but what happens before time 0 doesn't show in the run.
  if (!is_starting_up) warn_about_preemption(thread, verdict);
  if (verdict == PREEMPT_BUSY) {
    thread->state = PREEMPTED;
    thread->deadline = deadline_after(thread, preemption_duration);
    return;
  }
  // The kernel restarts the call when the thread resumes. By then, another thread may have unblocked it.
  thread->retry_interval = min(max(2 * thread->retry_interval, MILLISECOND), longest_retry_interval);
  scheduler_wait(thread, NAPPING, deadline_after(thread, thread->retry_interval));
}

/// Handles a stop of the running thread, and returns the signal to deliver when it resumes, or 0.
static int handle_stop(Thread *thread, int status, WatchdogVerdict verdict) {
  if (WSTOPSIG(status) == CALL_STOP) {
    pipes_drain();
    if (pipes_line_count() >= last_line) protocol_fail("last-line", "it wrote its last line");
    return 0;
  }
  int event = status >> 16;
  switch (event) {
  case PTRACE_EVENT_SECCOMP:
    note_call(thread);
    return 0;
  case PTRACE_EVENT_CLONE:
  case PTRACE_EVENT_FORK:
  case PTRACE_EVENT_VFORK:
    note_birth(thread, event);
    return 0;
  case PTRACE_EVENT_EXEC:
    startup_prepare_image(thread);
    wake_vfork_parent(thread->id);
    return 0;
  case PTRACE_EVENT_STOP:
    if (verdict != KEEP_RUNNING) preempt(thread, verdict);
    return 0;
  default:
    return WSTOPSIG(status) == SIGSEGV && emulate_timestamp_counter(thread) ? 0 : WSTOPSIG(status);
  }
}

void tracer_run(Thread *thread) {
  running = thread;
  if (thread->state == HELD) {
    thread_wake(thread);
    calls_handle(thread);
  }
  long signal = 0;
  while (thread->state == RUNNABLE) {
    cores_share(thread);
    watchdog_note_resume();
    // Any call might write the last line, but stopping at all of them is too slow to do otherwise.
    ptrace(last_line > 0 && !is_starting_up ? PTRACE_SYSCALL : PTRACE_CONT, thread->id, 0, signal);
    WatchdogVerdict verdict = KEEP_RUNNING;
    int status = await_stop(&verdict);
    if (!running) return;
    signal = handle_stop(thread, status, verdict);
  }
  running = NULL;
}

#endif
