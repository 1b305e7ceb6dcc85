// Signals and child processes. The kernel still delivers signals, but it can't interrupt a wait that we're
// emulating, so we have to notice when it would have.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>

/// A set of signals, as the kernel stores it.
typedef uint64_t SignalSet;
#define SIGNAL_BIT(number) ((SignalSet)1 << ((number) - 1))

static const SignalSet ignored_by_default =
    SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGCONT) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH);

bool may_have_signals;

// MARK: Interrupting a wait

Address signals_temporary_mask(const Thread *thread) {
  Address mask = 0;
  if (thread->call == SYS_rt_sigsuspend) mask = thread->arguments[0];
  if (thread->call == SYS_ppoll) mask = thread->arguments[3];
  if (thread->call == SYS_epoll_pwait) mask = thread->arguments[4];
  if (thread->call == SYS_pselect6) thread_read(thread, thread->arguments[5], &mask, sizeof mask);
  return mask;
}

static SignalSet parse_set(const char *status, const char *label) {
  const char *line = strstr(status, label);
  return line ? strtoull(line + strlen(label), NULL, 16) : 0;
}

static bool has_interrupting_signal(const Thread *thread) {
  char status[4096];
  if (!read_process_file(thread->id, "status", status, sizeof status)) return false;
  SignalSet pending = parse_set(status, "\nSigPnd:") | parse_set(status, "\nShdPnd:");
  SignalSet awaited = 0;
  if (thread->call == SYS_rt_sigtimedwait) {
    thread_read(thread, thread->arguments[0], &awaited, sizeof awaited);
  }
  SignalSet blocked = parse_set(status, "\nSigBlk:");
  thread_read(thread, signals_temporary_mask(thread), &blocked, sizeof blocked);
  SignalSet ignored = parse_set(status, "\nSigIgn:") | (ignored_by_default & ~parse_set(status, "\nSigCgt:"));
  return pending & (awaited | ~(blocked | ignored));
}

static void interrupt_sleep(Thread *thread) {
  Address remainder = 0;
  if (thread->call == SYS_nanosleep) remainder = thread->arguments[1];
  if (thread->call == SYS_clock_nanosleep && !(thread->arguments[1] & TIMER_ABSTIME)) {
    remainder = thread->arguments[3];
  }
  write_time(thread, remainder, TIMESPEC, thread->deadline - virtual_now);
  thread_answer(thread, -EINTR);
}

void signals_interrupt(Thread *thread) {
  switch (thread->state) {
  case SLEEPING:
    if (has_interrupting_signal(thread)) interrupt_sleep(thread);
    break;
  case AWAITING_FUTEX:
    if (has_interrupting_signal(thread)) thread_answer(thread, -EINTR);
    break;
  case AWAITING_DESCRIPTORS:
  case AWAITING_SIGNAL:
  case AWAITING_CHILD:
    // The kernel sees the signal as soon as the call starts, and knows whether to restart it afterward.
    if (has_interrupting_signal(thread)) thread_wake(thread);
    break;
  default:
    break;
  }
}

void handle_signal_wait(Thread *thread) {
  if (has_interrupting_signal(thread)) return;
  Address timeout = thread->call == SYS_rt_sigtimedwait ? thread->arguments[2] : 0;
  scheduler_wait(thread, AWAITING_SIGNAL, deadline_after(thread, read_time(thread, timeout, TIMESPEC)));
}

// MARK: Sending

/// Replaces a virtual ID in a register with the real one, and returns its thread, or NULL.
static Thread *translate_id(unsigned long long *value) {
  pid_t id = (pid_t)*value;
  // A negative ID stands for the group that the process leads.
  Thread *target = id == INT32_MIN ? NULL : thread_find(abs(id));
  if (target) *value = (unsigned long long)(id < 0 ? -target->id : target->id);
  return target;
}

void handle_kill(Thread *thread) {
  bool has_two_ids = thread->call == SYS_tgkill;
  Thread *target = translate_id(&thread->registers.rdi);
  if (has_two_ids) translate_id(&thread->registers.rsi);
  thread_store_registers(thread);
  may_have_signals = true;
  // SIGKILL works even on a stopped thread. Waiting for the death makes it happen at a repeatable moment.
  if (!target || (int)thread->arguments[has_two_ids ? 2 : 1] != SIGKILL) return;
  kill((pid_t)thread->registers.rdi < 0 ? -target->id : target->id, SIGKILL);
  target->process->is_dying = true;
  thread_answer(thread, 0);
}

// MARK: Waiting for a child

bool child_wait_would_block(const Thread *thread) {
  // We treat a wait for a process group or a pidfd as a wait for any child.
  pid_t wanted = (pid_t)thread->arguments[0];
  if (thread->call == SYS_waitid) wanted = thread->arguments[0] == P_PID ? (pid_t)thread->arguments[1] : -1;
  processes_forget_reaped();
  bool has_living_child = false;
  for (int index = 0; index < process_count; index++) {
    const Process *child = processes[index];
    if (child->parent != thread->process->id || (wanted > 0 && wanted != child->id)) continue;
    if (child->thread_count == 0) return false;
    has_living_child = true;
  }
  return has_living_child;
}

void handle_child_wait(Thread *thread) {
  if (!child_wait_would_block(thread)) return;
  if (thread->arguments[thread->call == SYS_waitid ? 3 : 2] & WNOHANG) {
    scheduler_note_poll(thread, NAPPING);
  } else {
    scheduler_wait(thread, AWAITING_CHILD, NEVER);
  }
}

#endif
