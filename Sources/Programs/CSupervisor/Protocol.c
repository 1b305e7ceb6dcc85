// The conversation with netsplit, as described in CSupervisor.h.
#include "Supervisor.h"
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { FLUSH_SIZE = 1 << 16, DETAIL_SIZE = 512 };

static const Runner *runner;
static Buffer commands;
/// The length of the command that's running, with its terminator, or 0 during startup.
static size_t command_size;
static Buffer answer;
static bool has_stopped;

static void stop_program(void) {
  if (has_stopped) return;
  has_stopped = true;
  runner->stop();
}

static _Noreturn void shut_down(void) {
  stop_program();
  folder_remove();
  _exit(0);
}

// MARK: Answers

static void flush_answer(void) {
  while (answer.count > 0) {
    ssize_t count = write(STDOUT_FILENO, answer.bytes, answer.count);
    if (count < 0 && errno != EINTR) shut_down();
    if (count > 0) buffer_remove_first(&answer, (size_t)count);
  }
}

Nanoseconds protocol_now(void) { return runner->now(); }

void protocol_report(const char *kind, const char *text, size_t length) {
  char prefix[48];
  int prefix_length = snprintf(prefix, sizeof prefix, "%s %" PRId64 " ", kind, runner->now() / MICROSECOND);
  buffer_append(&answer, prefix, (size_t)prefix_length);
  buffer_append(&answer, text, length);
  buffer_append(&answer, "\n", 1);
  if (answer.count >= FLUSH_SIZE) flush_answer();
}

/// Writes "CODE DETAIL" to `text` as a single line, even if the detail quotes a command with a newline.
static void format_detail(char text[DETAIL_SIZE], const char *code, const char *format, va_list arguments) {
  int length = snprintf(text, DETAIL_SIZE, "%s ", code);
  vsnprintf(text + length, (size_t)(DETAIL_SIZE - length), format, arguments);
  for (char *newline; (newline = strchr(text, '\n'));) *newline = ' ';
}

void protocol_warn(Warning warning, const char *format, ...) {
  static const char *const codes[] = {
      [WARN_BUSY_POLL] = "busy-poll",
      [WARN_PREEMPTED] = "preempted",
      [WARN_UNSUPPORTED] = "unsupported",
      [WARN_REAL_TIME] = "real-time",
      [WARN_REFUSED] = "refused",
  };
  static bool has_warned[COUNT(codes)];
  if (has_warned[warning]) return;
  has_warned[warning] = true;
  char text[DETAIL_SIZE];
  va_list arguments;
  va_start(arguments, format);
  format_detail(text, codes[warning], format, arguments);
  va_end(arguments);
  protocol_report("warn", text, strlen(text));
}

static void report_idle(void) {
  pipes_report_unfinished(false);
  Nanoseconds deadline = runner->next_deadline();
  char text[24];
  snprintf(text, sizeof text, "%" PRId64, deadline == NEVER ? -1 : deadline / MICROSECOND);
  protocol_report("idle", text, strlen(text));
  flush_answer();
}

// MARK: Commands

/// Waits until `commands` starts with a whole line, and returns its length. Exits when stdin closes.
static size_t await_command(void) {
  ssize_t length;
  while ((length = buffer_line_length(&commands, 0)) < 0) {
    if (!has_stopped) runner->await_command();
    ssize_t count = buffer_read(&commands, STDIN_FILENO);
    if (count == 0 || (count < 0 && errno != EINTR)) shut_down();
  }
  return (size_t)length;
}

/// Runs one command. `line` has a terminator, but the text to deliver may contain null bytes too.
static void run_command(const char *line, size_t length) {
  const size_t verb_length = strlen("advance ");
  bool is_delivery = strncmp(line, "deliver ", verb_length) == 0;
  if (!is_delivery && strncmp(line, "advance ", verb_length) != 0) {
    protocol_fail("internal", "unknown command: %.40s", line);
  }
  char *end;
  int64_t time = strtoll(line + verb_length, &end, 10);
  bool is_well_formed = end != line + verb_length && *end == (is_delivery ? ' ' : '\0');
  if (!is_well_formed || time < 0 || time > NEVER / 4 / MICROSECOND) {
    protocol_fail("internal", "malformed command: %.40s", line);
  }
  runner->advance(max(time * MICROSECOND, runner->now()));
  if (!is_delivery) return;
  const char *text = end + 1;
  pipes_queue_input(text, length - (size_t)(text - line));
  runner->handle_input();
}

static void take_next_command(void) {
  buffer_remove_first(&commands, command_size);
  command_size = await_command() + 1;
  commands.bytes[command_size - 1] = '\0';
}

void protocol_serve(const Runner *chosen_runner, const Options *options, const char *obstacle) {
  runner = chosen_runner;
  if (obstacle) protocol_warn(WARN_REAL_TIME, "%s", obstacle);
  pipes_open();
  launch_prepare();
  runner->start(options);
  while (true) {
    report_idle();
    take_next_command();
    run_command(commands.bytes, command_size - 1);
  }
}

void protocol_check_connection(void) {
  static Nanoseconds give_up_time = NEVER;
  struct pollfd streams[] = {{STDIN_FILENO, POLLIN, 0}, {STDOUT_FILENO, POLLOUT, 0}};
  if (poll(streams, COUNT(streams), 0) < 0) return;
  if (streams[1].revents & (POLLERR | POLLHUP)) shut_down();
  // Someone is still listening, so let commands that were piped in from a file or a shell finish.
  if (!(streams[0].revents & POLLHUP) || commands.count > command_size) return;
  int unread_count;
  if (ioctl(STDIN_FILENO, FIONREAD, &unread_count) == 0 && unread_count > 0) return;
  give_up_time = min(give_up_time, monotonic_time() + 2 * SECOND);
  if (monotonic_time() > give_up_time) shut_down();
}

// MARK: Endings

/// Ends the current answer with this line, and gives it as the answer to every later command.
static _Noreturn void conclude(const char *kind, const char *text) {
  while (true) {
    protocol_report(kind, text, strlen(text));
    flush_answer();
    take_next_command();
  }
}

void protocol_exit(int status) {
  stop_program();
  launch_check();
  limits_check_exit(status);
  pipes_drain();
  pipes_report_unfinished(true);
  char text[16];
  snprintf(text, sizeof text, "%d", WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
  conclude("exit", text);
}

void protocol_fail(const char *code, const char *format, ...) {
  char text[DETAIL_SIZE];
  va_list arguments;
  va_start(arguments, format);
  format_detail(text, code, format, arguments);
  va_end(arguments);
  stop_program();
  // The program's last words often show where it went wrong.
  pipes_drain();
  pipes_report_unfinished(true);
  conclude("fail", text);
}

void protocol_fail_call(const char *call) { protocol_fail("internal", "%s: %s", call, strerror(errno)); }
