// Runs one of the learner's programs in virtual time, so that a run depends only on its seed and its input.
// This isn't a sandbox: even an isolated program can read whatever its user can.
//
// netsplit starts one supervisor per node, by executing itself:
//
//     netsplit --supervise [--seed N] [--real-time] [--folder DIR] [--isolate] [--clock T] [--last-line N]
//       -- COMMAND...
//
// DIR is the node's private folder, whose name starts with netsplit-node-. The supervisor limits its size and
// removes it at the end, and the program finds DIR/disk in NETSPLIT_DISK. --clock moves its wall clock T
// ahead, for a node that starts in the middle of a run. In virtual time, --last-line kills the program as soon
// as it has written N lines to stdout, before it can make another system call.
//
// With --isolate, the program can write only in DIR, and open no sockets. If NETSPLIT_ISOLATE is set, as it
// is in grading, the same goes, and its home folder is in DIR too. See Isolation.c.
//
// Times are in microseconds and never go back. Time 0 is when the program has started up.
//
// The supervisor reads commands from stdin:
//
//     advance T             run everything that's due up to and including T
//     deliver T LINE        advance to T, put LINE on the program's stdin, and run until every thread waits
//
// It answers on stdout, once at startup and once per command, with any number of these:
//
//     out T LINE            a line of the program's stdout, which can hold any bytes
//     err T LINE            a line of its stderr
//     partial T TEXT        stdout now ends in TEXT, without a newline
//     warn T CODE DETAIL    busy-poll, preempted, unsupported, real-time or refused, each at most once
//
// and then exactly one of these:
//
//     idle T NEXT           every thread waits, and NEXT is the earliest deadline, or -1
//     exit T STATUS         the program ended, with 128 + N for signal N
//     fail T CODE DETAIL    we stopped it: cannot-start, endless-loop, output-flood, long-line,
//                           too-many-tasks, out-of-memory, disk-full, last-line or internal
//
// After `exit` or `fail`, every command gets the same answer again. When stdin closes or the supervisor is
// killed, all of the program's processes end too.
//
// VirtualTime.h explains how virtual time works, and RealTime.c what happens where it can't.
#pragma once
#include <stdbool.h>
#include <stdint.h>

/// Runs the supervisor and returns its exit status. `argv` is the whole command line shown above.
///
/// This forks, closes descriptors and handles signals, so call it before the process does anything else.
int supervisor_main(int argc, char **argv);

// MARK: Grading

/// Puts this process out of reach of the programs that it's about to start, and returns whether that worked.
///
/// Root becomes `user`. On Linux, the programs can't trace us, open our descriptors, or gain privileges.
/// Unless `max_tasks` is 0, it limits how many processes and threads there can be.
bool supervisor_confine(uint32_t user, int max_tasks);

/// Returns whether this kernel can keep nodes apart. If it can't, an isolated node doesn't start.
bool supervisor_can_isolate(void);

/// Returns the bytes of memory that this process's descendants use, and counts their threads.
int64_t supervisor_measure_descendants(int *thread_count);

/// Kills this process's descendants.
void supervisor_kill_descendants(void);

/// Kills and reaps this process's descendants, until there are none. No other thread may be starting any.
void supervisor_end_descendants(void);

// MARK: Hosting

/// Starts a student's sandbox on our terminal, with a low priority, and returns whether it could fork.
///
/// It gets SIGXCPU after `cpu_seconds`, and a little longer to save. `output` becomes its stdout.
bool supervisor_start_seat(
  char *const arguments[], char *const environment[], int output, long memory_bytes, long file_bytes,
  long cpu_seconds);

/// Returns -1 while we have any descendants, and then the sandbox's exit status, with 128 + N for signal N.
int supervisor_seat_status(void);

/// Sends SIGHUP to this process's descendants.
void supervisor_hang_up_seat(void);
