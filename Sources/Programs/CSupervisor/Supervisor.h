// What virtual time and real time have in common. Times are in nanoseconds everywhere but in the protocol.
#pragma once
#define _GNU_SOURCE
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#if defined(__linux__) && defined(__x86_64__)
#define HAS_VIRTUAL_TIME 1
#else
#define HAS_VIRTUAL_TIME 0
#endif

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define PRINTF_LIKE(index) __attribute__((format(printf, index, index + 1)))

typedef int64_t Nanoseconds;
#define MICROSECOND INT64_C(1000)
#define MILLISECOND INT64_C(1000000)
#define SECOND INT64_C(1000000000)
#define NEVER INT64_MAX

static inline int64_t min(int64_t a, int64_t b) { return a < b ? a : b; }
static inline int64_t max(int64_t a, int64_t b) { return a > b ? a : b; }

typedef struct {
  uint64_t seed;
  bool wants_real_time;
  bool wants_isolation;
  /// The node's private folder, or NULL.
  const char *folder;
  Nanoseconds wall_clock_offset;
  /// The line of stdout after which to kill the program, counting from 1, or 0 for none.
  uint64_t last_line;
  char **command;
} Options;

/// A way to run the program: in virtual time or in real time.
typedef struct {
  /// Starts the program and brings it to time 0.
  void (*start)(const Options *options);
  void (*advance)(Nanoseconds time);
  /// Lets the program react to the input that was just queued.
  void (*handle_input)(void);
  Nanoseconds (*next_deadline)(void);
  /// Returns the time as the protocol reports it.
  Nanoseconds (*now)(void);
  /// Waits until stdin is readable. It may return early.
  void (*await_command)(void);
  /// Kills all of the program's processes and waits until they're gone.
  void (*stop)(void);
} Runner;

extern const Runner real_time_runner;
extern const Runner virtual_time_runner;

/// Tries out everything that virtual time needs. Returns NULL if it all works, and otherwise the reason.
const char *virtual_time_obstacle(void);

// MARK: Buffer.c

/// A queue of bytes.
typedef struct {
  char *bytes;
  size_t count;
  size_t capacity;
} Buffer;

void buffer_append(Buffer *buffer, const void *bytes, size_t count);
void buffer_remove_first(Buffer *buffer, size_t count);
/// Appends the result of one call to `read`, and returns what that call did.
ssize_t buffer_read(Buffer *buffer, int descriptor);
/// Returns the length of the line at `offset`, without its newline, or -1 if it's incomplete.
ssize_t buffer_line_length(const Buffer *buffer, size_t offset);

// MARK: Protocol.c

typedef enum { WARN_BUSY_POLL, WARN_PREEMPTED, WARN_UNSUPPORTED, WARN_REAL_TIME, WARN_REFUSED } Warning;

/// Starts the program, and answers commands until stdin closes. `obstacle` is why virtual time is off.
_Noreturn void protocol_serve(const Runner *runner, const Options *options, const char *obstacle);
Nanoseconds protocol_now(void);
/// Adds the line "KIND T TEXT" to the answer.
void protocol_report(const char *kind, const char *text, size_t length);
void protocol_warn(Warning warning, const char *format, ...) PRINTF_LIKE(2);
/// Reports that the program ended, given its status from `waitpid`.
_Noreturn void protocol_exit(int status);
/// Stops the program and reports why.
_Noreturn void protocol_fail(const char *code, const char *format, ...) PRINTF_LIKE(2);
/// Fails with the code `internal` and the current `errno`.
_Noreturn void protocol_fail_call(const char *call);
/// Stops the program and exits if netsplit has gone away. Call this regularly during a long command.
void protocol_check_connection(void);

// MARK: Pipes.c

/// Creates a pipe that's closed on exec.
void pipe_open(int ends[2]);
void pipes_open(void);
/// Makes the pipes the standard streams of the calling process, which is about to become the program.
void pipes_attach(void);
void pipes_queue_input(const char *line, size_t length);
/// Moves as much queued input into the program's stdin as fits.
void pipes_feed(void);
/// Reports the lines that the program has written, and returns whether there was anything to read.
bool pipes_drain(void);
/// Reports an unfinished line on stdout if it has changed and, once the program has ended, one on stderr.
void pipes_report_unfinished(bool has_ended);
/// Waits until the program writes, `other` is readable, or `timeout` has passed.
void pipes_await_output(int other, Nanoseconds timeout);
bool pipes_is_program_input(int descriptor);
bool pipes_has_read_input(void);
/// Returns whether the program has read some input, and we've seen it write to stdout.
bool pipes_has_answered(void);
bool pipes_has_unread_input(void);
/// Returns how many bytes the program has written to stdout.
int64_t pipes_output_count(void);
/// Returns how many lines of stdout have been reported.
uint64_t pipes_line_count(void);

// MARK: Launch.c

void launch_close_inherited_descriptors(void);
/// Prepares for `launch_become_program`. Call it before forking.
void launch_prepare(void);
/// Executes the command in the calling process, in a session of its own and with a fixed environment.
_Noreturn void launch_become_program(const Options *options, bool is_traced);
/// Fails with the code `cannot-start` if the program's process exited because its exec failed.
void launch_check(void);

// MARK: Folder.c

typedef struct {
  int item_count;
  int64_t bytes;
} FolderUsage;

bool folder_is_node_name(const char *name);
/// Takes charge of the node's private folder. Returns false if it isn't named like one.
bool folder_adopt(const char *path);
const char *folder_path(void);
FolderUsage folder_usage(void);
void folder_remove(void);

// MARK: Isolation.c

/// Cuts the calling process off from the other nodes, and from changing anything outside its private folder.
/// Returns whether that worked.
///
/// A node that's being graded also gets its HOME and TMPDIR moved there.
bool isolation_enter(const char *folder, bool is_graded, bool is_traced);

// MARK: Confinement.c

#ifdef __linux__
/// Forbids the calls that could reach another process despite Landlock. Returns whether that worked.
/// If `traps_sockets` is true, it's left to Refusals.c to refuse a socket.
bool confinement_filter_node(bool traps_sockets);
/// Forbids truncating a file by its path, and returns whether that worked.
bool confinement_filter_truncation(void);
#endif

// MARK: Refusals.c

#if HAS_VIRTUAL_TIME
/// Has the calling process stop at the calls that change a file, and returns whether that worked.
bool refusals_install_filter(void);
#endif

// MARK: Limits.c

/// What a group of processes is using.
typedef struct {
  int process_count;
  int thread_count;
  int64_t memory_bytes;
  Nanoseconds cpu_time;
  /// The part of `cpu_time` that was spent in the kernel.
  Nanoseconds system_time;
  /// Whether any thread is running or waiting for a core or a disk.
  bool is_busy;
} Usage;

enum { MAX_PROCESSES = 64, MAX_THREADS = 1024 };
/// The limit on any one file, wherever it is. It leaves room for what a compiler writes.
enum { MAX_FILE_MEGABYTES = 256 };

/// Stops the program if it has too many processes or threads, or uses too much memory or disk space.
void limits_check_usage(Usage usage);
/// Fails with the code `disk-full` if that's why the program ended, given its status from `waitpid`.
void limits_check_exit(int status);
/// Stops the program if `cpu_time` is too much to have used without a break.
void limits_check_busy_time(Nanoseconds cpu_time);
Nanoseconds monotonic_time(void);

// MARK: ProcessTree.c

#ifdef __linux__
typedef struct {
  /// The letter that `ps` shows, such as R for running or S for sleeping.
  char state;
  pid_t parent;
  /// These include the children that it has reaped.
  Nanoseconds user_time;
  Nanoseconds system_time;
} ProcessStatus;

/// Reads the status of a process or a thread, and returns whether it exists.
bool read_process_status(pid_t id, ProcessStatus *status);
/// Reads up to `capacity - 1` bytes of /proc/ID/NAME as a string, and returns whether that worked.
bool read_process_file(pid_t id, const char *name, char *text, size_t capacity);
/// Returns the resident memory of a process in bytes, private or shared, but not counting mapped files.
int64_t process_memory(pid_t process);
#endif

/// Has orphaned descendants become children of the calling process, where the system allows that.
void tree_adopt_orphans(void);
/// Adds up what the descendants of `root` are using.
Usage tree_usage(pid_t root);
/// Sends a signal to the descendants of `root`.
void tree_signal(pid_t root, int signal);
/// Kills and reaps every descendant of the calling process.
void tree_kill_descendants(void);

// MARK: Keeper.c

/// A process between the supervisor and the program, which cleans up if the supervisor is killed.
typedef struct {
  pid_t id;
  /// A socket that yields the program's wait status, as an int. Closing it has the keeper kill the program.
  int connection;
} Keeper;

Keeper keeper_start(const Options *options);
