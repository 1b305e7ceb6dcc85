// The timers that the kernel would normally keep: alarms, POSIX timers and timer descriptors.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <errno.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { MAX_TIMERS = 256 };
static const Nanoseconds shortest_period = 50 * MICROSECOND;

typedef enum { ALARM, POSIX_TIMER, TIMER_DESCRIPTOR } TimerKind;

typedef struct {
  const Process *process;
  TimerKind kind;
  /// The program's name for it: a POSIX timer's ID, or a descriptor.
  int id;
  int signal;
  /// Our copy of its descriptor, or -1 if it sends a signal instead.
  int copy;
  Nanoseconds deadline;
  Nanoseconds period;
} Timer;

static Timer timers[MAX_TIMERS];
static int timer_count;

/// Returns one of the process's timers, which is created, unarmed, if it doesn't exist yet.
static Timer *timer_for(const Thread *thread, TimerKind kind, int id) {
  for (Timer *timer = timers; timer < timers + timer_count; timer++) {
    if (timer->process == thread->process && timer->kind == kind && timer->id == id) return timer;
  }
  if (timer_count == MAX_TIMERS) {
    protocol_fail("too-many-tasks", "it had more than %d kernel timers at once", MAX_TIMERS);
  }
  timers[timer_count] = (Timer){
      .process = thread->process, .kind = kind, .id = id, .signal = SIGALRM, .copy = -1, .deadline = NEVER};
  return &timers[timer_count++];
}

static void remove_timer(Timer *timer) {
  if (timer->copy >= 0) close(timer->copy);
  *timer = timers[--timer_count];
}

void timers_remove_all(const Process *process) {
  for (int index = timer_count - 1; index >= 0; index--) {
    if (timers[index].process == process) remove_timer(&timers[index]);
  }
}

Nanoseconds timers_next_deadline(void) {
  Nanoseconds deadline = NEVER;
  for (int index = 0; index < timer_count; index++) deadline = min(deadline, timers[index].deadline);
  return deadline;
}

void timers_fire(void) {
  for (Timer *timer = timers; timer < timers + timer_count; timer++) {
    if (timer->deadline > virtual_now) continue;
    timer->deadline = timer->period > 0 ? virtual_now + timer->period : NEVER;
    if (timer->kind == TIMER_DESCRIPTOR) {
      eventfd_write(timer->copy, 1);
    } else {
      kill(timer->process->id, timer->signal);
      may_have_signals = true;
    }
  }
}

static Nanoseconds remaining_time(const Timer *timer) {
  return timer->deadline == NEVER ? 0 : timer->deadline - virtual_now;
}

/// Applies an itimerspec or itimerval, which is a period followed by an expiration, and answers the call.
///
/// `position` is the index of the argument that points to it. The next one is for the old setting.
static void set_timer(Thread *thread, Timer *timer, int position, TimeFormat format, bool is_absolute) {
  Address setting = thread->arguments[position];
  Address old_setting = thread->arguments[position + 1];
  Nanoseconds period = read_time(thread, setting, format);
  Nanoseconds expiration = read_time(thread, setting + sizeof(struct timespec), format);
  if (old_setting) {
    write_time(thread, old_setting, format, timer->period);
    write_time(thread, old_setting + sizeof(struct timespec), format, remaining_time(timer));
  }
  bool repeats = period != 0 && period != NEVER;
  timer->period = repeats ? max(period / MICROSECOND * MICROSECOND, shortest_period) : 0;
  if (expiration == 0) {
    timer->deadline = NEVER;
  } else if (is_absolute) {
    timer->deadline = deadline_at(thread, clock_of_reading(expiration), expiration);
  } else {
    timer->deadline = deadline_after(thread, expiration);
  }
  thread_answer(thread, 0);
}

// MARK: Timers that send a signal

void handle_alarm(Thread *thread) {
  Timer *timer = timer_for(thread, ALARM, 0);
  unsigned seconds = (unsigned)thread->arguments[0];
  thread_answer(thread, (remaining_time(timer) + SECOND - 1) / SECOND);
  timer->period = 0;
  timer->deadline = seconds > 0 ? deadline_after(thread, seconds * SECOND) : NEVER;
}

void handle_setitimer(Thread *thread) {
  if (thread->arguments[0] == ITIMER_REAL) {
    set_timer(thread, timer_for(thread, ALARM, 0), 1, TIMEVAL, false);
  } else {
    // The other kinds count CPU time, and computing takes no time here.
    thread_answer(thread, 0);
  }
}

void handle_timer_create(Thread *thread) {
  static int next_id;
  struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGALRM};
  thread_read(thread, thread->arguments[1], &event, sizeof event);
  if (event.sigev_notify != SIGEV_SIGNAL) {
    protocol_warn(WARN_UNSUPPORTED, "in virtual time, a POSIX timer can only signal the whole process");
    thread_answer(thread, -ENOSYS);
    return;
  }
  Timer *timer = timer_for(thread, POSIX_TIMER, next_id++);
  timer->signal = event.sigev_signo;
  thread_write(thread, thread->arguments[2], &timer->id, sizeof timer->id);
  thread_answer(thread, 0);
}

void handle_timer_settime(Thread *thread) {
  Timer *timer = timer_for(thread, POSIX_TIMER, (int)thread->arguments[0]);
  set_timer(thread, timer, 2, TIMESPEC, thread->arguments[1] & TIMER_ABSTIME);
}

void handle_timer_delete(Thread *thread) {
  remove_timer(timer_for(thread, POSIX_TIMER, (int)thread->arguments[0]));
  thread_answer(thread, 0);
}

// MARK: Timer descriptors

void handle_timerfd_create(Thread *thread) {
  // An eventfd takes the same flags and reads the same way, but it only counts up when we tell it to.
  thread->registers.orig_rax = SYS_eventfd2;
  thread->registers.rdi = 0;
  thread_store_registers(thread);
}

void handle_timerfd_settime(Thread *thread) {
  int descriptor = (int)thread->arguments[0];
  int copy = descriptors_copy(thread, descriptor);
  if (copy < 0) return;
  Timer *timer = timer_for(thread, TIMER_DESCRIPTOR, descriptor);
  // The program may have reused the number for a new timer.
  if (timer->copy >= 0) close(timer->copy);
  timer->copy = copy;
  // Setting a timer discards the expirations that haven't been read.
  eventfd_t count;
  if (poll(&(struct pollfd){copy, POLLIN, 0}, 1, 0) > 0) eventfd_read(copy, &count);
  set_timer(thread, timer, 2, TIMESPEC, thread->arguments[1] & TIMER_ABSTIME);
}

#endif
