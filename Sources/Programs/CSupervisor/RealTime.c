// The portable fallback, in which the program runs freely and `advance` waits for the wall clock.
//
// We can't see the program's timers, so the next deadline that we report is just when to look for output
// again. Nothing here is repeatable.
#include "Supervisor.h"
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

/// After any input or output we look again soon, and then less and less often.
static const Nanoseconds shortest_poll_interval = MILLISECOND;
static const Nanoseconds longest_poll_interval = 10 * MILLISECOND;
/// How far the simulation may fall behind the wall clock. Beyond that we write the time off, since racing to
/// catch up would leave the program no time to answer.
static const Nanoseconds max_lag = 10 * MILLISECOND;
static const Nanoseconds inspection_interval = 200 * MILLISECOND;
static const Nanoseconds startup_inspection_interval = 20 * MILLISECOND;
/// How long netsplit can be silent before we assume that it's paused, and suspend the program.
static const int pause_milliseconds = 500;

static Keeper keeper = {.connection = -1};
/// The reading of the monotonic clock that corresponds to time 0.
static Nanoseconds origin;
static Nanoseconds now;
static Nanoseconds last_activity;
static Nanoseconds last_inspection;
static bool is_suspended;

/// Guesses whether a program that never rests is polling rather than stuck. If so, it keeps up with its
/// input, and spends a fair share of its time in the kernel.
static bool is_busy_polling(Usage start, Usage end) {
  Nanoseconds cpu_time = end.cpu_time - start.cpu_time;
  if (cpu_time < SECOND || !pipes_has_read_input() || pipes_has_unread_input()) return false;
  return end.system_time - start.system_time > cpu_time / 10;
}

/// Checks the limits, and returns whether the program is busy.
static bool inspect(void) {
  static Usage at_last_break;
  static int64_t output_count;
  last_inspection = monotonic_time();
  protocol_check_connection();
  Usage usage = tree_usage(keeper.id);
  limits_check_usage(usage);
  bool has_written = output_count != pipes_output_count();
  if (!usage.is_busy || has_written || is_busy_polling(at_last_break, usage)) at_last_break = usage;
  output_count = pipes_output_count();
  limits_check_busy_time(usage.cpu_time - at_last_break.cpu_time);
  return usage.is_busy;
}

static void exchange_data(void) {
  pipes_feed();
  if (pipes_drain()) last_activity = now;
  int status;
  ssize_t count = read(keeper.connection, &status, sizeof status);
  if (count == sizeof status) protocol_exit(status);
  if (count >= 0 || errno != EAGAIN) protocol_fail("internal", "the process that watches the program died");
}

/// Stops the clock until `is_ready` or the program comes to rest, so that startup takes no simulated time.
static void await_startup(bool (*is_ready)(void)) {
  origin = monotonic_time();
  for (int quiet_count = 0; quiet_count < 2;) {
    exchange_data();
    if (is_ready()) break;
    Nanoseconds remaining = last_inspection + startup_inspection_interval - monotonic_time();
    if (remaining > 0) {
      pipes_await_output(keeper.connection, remaining);
    } else {
      quiet_count = inspect() ? 0 : quiet_count + 1;
    }
  }
  origin = monotonic_time() - now;
}

/// A program that busy-polls never comes to rest, so at some point we have to try giving it input.
static bool has_had_head_start(void) { return monotonic_time() - origin > SECOND; }

static bool has_answered(void) {
  return pipes_has_read_input() && (pipes_output_count() > 0 || has_had_head_start());
}

static void start(const Options *options) {
  keeper = keeper_start(options);
  await_startup(has_had_head_start);
}

static void advance(Nanoseconds time) {
  if (is_suspended) tree_signal(keeper.id, SIGCONT);
  is_suspended = false;
  origin = max(origin, monotonic_time() - time - max_lag);
  while (true) {
    now = max(now, min(time, monotonic_time() - origin));
    exchange_data();
    if (monotonic_time() - last_inspection > inspection_interval) inspect();
    if (now == time) return;
    pipes_await_output(keeper.connection, min(time - now, longest_poll_interval));
  }
}

static void handle_input(void) {
  static bool has_had_input;
  last_activity = now;
  pipes_feed();
  if (!has_had_input) await_startup(has_answered);
  has_had_input = true;
}

static Nanoseconds next_deadline(void) {
  return now + max(shortest_poll_interval, min(now - last_activity, longest_poll_interval));
}

static Nanoseconds current_time(void) { return now; }

static void await_command(void) {
  struct pollfd commands = {STDIN_FILENO, POLLIN, 0};
  if (is_suspended || poll(&commands, 1, pause_milliseconds) != 0) return;
  // Nobody enforces the limits between commands, so the program mustn't keep running.
  tree_signal(keeper.id, SIGSTOP);
  is_suspended = true;
}

static void stop(void) {
  if (keeper.id > 0) tree_signal(keeper.id, SIGKILL);
  close(keeper.connection);
  tree_kill_descendants();
}

const Runner real_time_runner = {
    .start = start,
    .advance = advance,
    .handle_input = handle_input,
    .next_deadline = next_deadline,
    .now = current_time,
    .await_command = await_command,
    .stop = stop,
};
