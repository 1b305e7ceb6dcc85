// Decides which thread runs next, and moves the clock when none can.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME

/// A thread that polls without ever waiting would stop the clock, so once its score reaches the limit, we
/// make it nap. That takes 10 empty polls or 1,000 readings of the clock.
enum { SPIN_LIMIT = 1000, POLL_SCORE = 100, CLOCK_READING_SCORE = 1 };
static const Nanoseconds shortest_nap = 50 * MICROSECOND;
static const Nanoseconds longest_nap = MILLISECOND;
/// Runtimes spin briefly as a matter of course, so we only warn after this much napping.
static const Nanoseconds suspicious_nap_total = 20 * MILLISECOND;

Nanoseconds virtual_now;
/// The virtual time at which startup ended, which the protocol calls 0.
static Nanoseconds time_zero;

// MARK: Waiting and spinning

void scheduler_note_progress(Thread *thread) {
  thread->spin_score = 0;
  thread->nap_total = 0;
}

/// Adds to the thread's score, and returns whether that made it nap. Each nap is about twice the last.
static bool nap_if_spinning(Thread *thread, int score, ThreadState state) {
  thread->spin_score += score;
  if (thread->spin_score < SPIN_LIMIT) return false;
  thread->spin_score = SPIN_LIMIT - POLL_SCORE;
  Nanoseconds nap = min(shortest_nap + thread->nap_total, longest_nap);
  thread->nap_total += nap;
  thread->state = state;
  thread->deadline = deadline_after(thread, nap);
  if (thread->nap_total > suspicious_nap_total && !is_starting_up) {
    protocol_warn(WARN_BUSY_POLL, "it keeps checking for input or reading the clock instead of waiting");
  }
  return true;
}

void scheduler_note_poll(Thread *thread, ThreadState state) {
  if (nap_if_spinning(thread, POLL_SCORE, state)) return;
  thread->state = state;
  thread->deadline = virtual_now;
}

void scheduler_note_clock_reading(Thread *thread) { nap_if_spinning(thread, CLOCK_READING_SCORE, NAPPING); }

void scheduler_wait(Thread *thread, ThreadState state, Nanoseconds deadline) {
  if (deadline <= virtual_now) {
    scheduler_note_poll(thread, state);
    return;
  }
  scheduler_note_progress(thread);
  thread->state = state;
  thread->deadline = deadline;
}

// MARK: Running

/// Ends the thread's wait if it's over, and returns whether the thread can run.
static bool try_to_wake(Thread *thread) {
  if (thread->state == RUNNABLE) return true;
  if (thread->state == HELD) return thread->deadline <= virtual_now;
  if (thread->state == AWAITING_DESCRIPTORS && descriptors_are_ready(thread)) {
    scheduler_note_progress(thread);
    thread_wake(thread);
  } else if (thread->state == AWAITING_CHILD && !child_wait_would_block(thread)) {
    thread_wake(thread);
  } else if (thread->deadline <= virtual_now) {
    calls_time_out(thread);
  } else if (may_have_signals) {
    signals_interrupt(thread);
  }
  return thread->state == RUNNABLE;
}

static bool has_unfinished_work(void) {
  for (int index = 0; index < thread_count; index++) {
    if (threads[index]->state == HELD || threads[index]->state == PREEMPTED) return true;
  }
  return false;
}

/// Runs the threads in turn, oldest first, until all of them wait.
static void run_until_idle(void) {
  bool has_run = true;
  while (has_run) {
    has_run = false;
    pipes_feed();
    timers_fire();
    for (int index = 0; index < thread_count; index++) {
      if (!try_to_wake(threads[index])) continue;
      tracer_run(threads[index]);
      tracer_await_deaths();
      has_run = true;
    }
    // Making room in a pipe can wake a thread that's waiting to write.
    if (!has_run) has_run = pipes_drain();
  }
  may_have_signals = false;
  if (!has_unfinished_work()) watchdog_end_busy_period();
}

static Nanoseconds earliest_deadline(void) {
  Nanoseconds deadline = timers_next_deadline();
  for (int index = 0; index < thread_count; index++) deadline = min(deadline, threads[index]->deadline);
  return deadline;
}

static void run_next_instant(void) {
  virtual_now = max(virtual_now, earliest_deadline());
  run_until_idle();
}

// MARK: The runner

static void start(const Options *options) {
  random_start(options->seed);
  clocks_start(options);
  tracer_start(options);
  watchdog_wake();
  run_until_idle();
  while (startup_includes(earliest_deadline())) run_next_instant();
  is_starting_up = false;
  time_zero = virtual_now;
}

static void advance(Nanoseconds time) {
  watchdog_wake();
  tracer_collect_deaths();
  while (earliest_deadline() <= time_zero + time) run_next_instant();
  virtual_now = time_zero + time;
}

/// Each line of input earns every thread a new turn. Otherwise a burst of messages would look like a thread
/// that never lets go, and holding it would delay its replies.
static void handle_input(void) {
  for (int index = 0; index < thread_count; index++) threads[index]->call_count = 0;
  run_until_idle();
}

static Nanoseconds next_deadline(void) {
  // A launcher's timers still fire, but they vary from run to run, so they mustn't show in the answer.
  Nanoseconds deadline = timers_next_deadline();
  for (int index = 0; index < thread_count; index++) {
    if (!threads[index]->process->is_launcher) deadline = min(deadline, threads[index]->deadline);
  }
  return deadline == NEVER ? NEVER : deadline - time_zero;
}

static Nanoseconds current_time(void) { return is_starting_up ? 0 : virtual_now - time_zero; }

const Runner virtual_time_runner = {
    .start = start,
    .advance = advance,
    .handle_input = handle_input,
    .next_deadline = next_deadline,
    .now = current_time,
    .await_command = watchdog_rest,
    .stop = tracer_stop,
};

#endif
