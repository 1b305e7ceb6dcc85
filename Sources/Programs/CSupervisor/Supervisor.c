// Parses the command line and chooses between virtual and real time.
#include "Supervisor.h"
#include "CSupervisor.h"
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

static bool parse_number(const char *text, uint64_t *number) {
  char *end;
  errno = 0;
  *number = strtoull(text, &end, 10);
  return errno == 0 && end != text && *end == '\0';
}

static bool parse_option(const char *name, const char *value, Options *options) {
  if (strcmp(name, "--seed") == 0) return parse_number(value, &options->seed);
  if (strcmp(name, "--last-line") == 0) return parse_number(value, &options->last_line);
  if (strcmp(name, "--folder") == 0) {
    options->folder = value;
    return folder_adopt(value);
  }
  uint64_t offset;
  if (strcmp(name, "--clock") != 0 || !parse_number(value, &offset)) return false;
  if (offset > NEVER / 4 / MICROSECOND) return false;
  options->wall_clock_offset = (Nanoseconds)offset * MICROSECOND;
  return true;
}

static bool parse_options(int argc, char **argv, Options *options) {
  for (int index = 2; index + 1 < argc; index++) {
    if (strcmp(argv[index], "--") == 0) {
      options->command = argv + index + 1;
      return true;
    }
    if (strcmp(argv[index], "--real-time") == 0) {
      options->wants_real_time = true;
      continue;
    }
    if (strcmp(argv[index], "--isolate") == 0) {
      options->wants_isolation = true;
      continue;
    }
    if (!parse_option(argv[index], argv[index + 1], options)) return false;
    index++;
  }
  return false;
}

/// Undoes whatever we inherited from the thread that started us.
static void reset_signals(void) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  signal(SIGPIPE, SIG_IGN);
}

int supervisor_main(int argc, char **argv) {
  Options options = {0};
  if (!parse_options(argc, argv, &options)) {
    fputs("Usage: netsplit --supervise [--seed N] [--real-time] [--folder DIR] [--isolate] [--clock T] "
          "[--last-line N] -- COMMAND...\n",
          stderr);
    return EX_USAGE;
  }
  // Leave the terminal's session, so that Ctrl-C and Ctrl-Z reach only netsplit.
  setsid();
  reset_signals();
  launch_close_inherited_descriptors();
  tree_adopt_orphans();
#if HAS_VIRTUAL_TIME
  const char *obstacle = options.wants_real_time ? "real time was requested" : virtual_time_obstacle();
  protocol_serve(obstacle ? &real_time_runner : &virtual_time_runner, &options, obstacle);
#else
  protocol_serve(&real_time_runner, &options, "virtual time needs Linux on x86-64");
#endif
}
