// Turns a freshly forked process into the program.
#include "Supervisor.h"
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

extern char **environ;

static char *const fixed_variables[] = {
    "NETSPLIT=1",
    "LANG=C.UTF-8",
    "TZ=UTC",
    // Python would otherwise leave files behind that make the next run differ from this one.
    "PYTHONDONTWRITEBYTECODE=1",
    // .NET would otherwise map its code through a file that's far beyond the limit on file sizes.
    "DOTNET_EnableWriteXorExecute=0",
    // Erlang's schedulers would otherwise spin before they sleep, which looks like polling.
    "ERL_AFLAGS=+sbwt none +sbwtdcpu none +sbwtdio none",
};

/// The prefixes of the variables that the program inherits, which help it find its tools and libraries, or
/// turn on its logging. Anything else could make a run differ between two shells or, like PYTHONUNBUFFERED,
/// hide a bug.
static const char *const inherited_prefixes[] = {
    "PATH=", "HOME=", "USER=", "LOGNAME=", "TMPDIR=", "XDG_CACHE_HOME=", "XDG_CONFIG_HOME=", "XDG_DATA_HOME=",
    "LD_LIBRARY_PATH=", "DEVELOPER_DIR=", "SDKROOT=",
    "NIX_LD=", "NIX_CC=", "NIX_BINTOOLS=", "NIX_CFLAGS_COMPILE=", "NIX_LDFLAGS=", "NIX_CC_WRAPPER_TARGET_",
    "NIX_BINTOOLS_WRAPPER_TARGET_",
    "PYTHONPATH=", "PYTHONHOME=", "VIRTUAL_ENV=", "CONDA_PREFIX=", "NODE_PATH=", "VOLTA_HOME=",
    "GOROOT=", "GOPATH=", "GOCACHE=", "GOMODCACHE=", "GOFLAGS=", "GOPROXY=", "GOTOOLCHAIN=",
    "JAVA_HOME=", "CLASSPATH=", "DOTNET_ROOT=", "CARGO_HOME=", "RUBYLIB=", "PYTHONUSERBASE=",
    "VERBOSE=", "DEBUG=", "LOG_LEVEL=", "NODE_DEBUG=", "GOTRACEBACK=", "RUST_LOG=", "RUST_BACKTRACE=",
};

/// These tools also keep tokens in their variables, and recordings, which get shared, keep what a program
/// logs. So the program only inherits the ones whose names end like a location or a version.
static const char *const tool_prefixes[] = {
    "SWIFTLY_", "ASDF_", "MISE_", "NIX_", "PYENV_", "NVM_", "RUSTUP_", "GEM_", "RBENV_",
};
static const char *const tool_suffixes[] = {
    "_HOME=", "_ROOT=", "_DIR=", "_BIN=", "_PATH=", "_PATHS=", "_FILE=", "_VERSION=", "_TOOLCHAIN=",
};

/// Carries the message of a failed exec to the supervisor.
static int failure_pipe[2];

void launch_close_inherited_descriptors(void) {
  // One of them could be the user's terminal, or a pipe whose closing another supervisor is waiting for.
  DIR *folder = opendir("/dev/fd");
  if (!folder) return;
  for (struct dirent *entry; (entry = readdir(folder));) {
    int descriptor = atoi(entry->d_name);
    if (descriptor > STDERR_FILENO && descriptor != dirfd(folder)) close(descriptor);
  }
  closedir(folder);
}

void launch_prepare(void) {
  pipe_open(failure_pipe);
  fcntl(failure_pipe[0], F_SETFL, O_NONBLOCK);
}

static bool starts_with(const char *text, const char *prefix) {
  return strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool has_tool_suffix(const char *variable) {
  for (size_t index = 0; index < COUNT(tool_suffixes); index++) {
    const char *suffix = strstr(variable, tool_suffixes[index]);
    if (suffix && strchr(suffix, '=') == strchr(variable, '=')) return true;
  }
  return false;
}

/// Adds the variables that start with `prefix`, except for any with a URL such as https://me:password@host.
static void inherit(Buffer *list, const char *prefix, bool needs_tool_suffix) {
  for (char **variable = environ; *variable; variable++) {
    if (!starts_with(*variable, prefix) || (needs_tool_suffix && !has_tool_suffix(*variable))) continue;
    const char *url = strstr(*variable, "://");
    if (!url || !strchr(url, '@')) buffer_append(list, variable, sizeof *variable);
  }
}

static void add_runtime_options(Buffer *list, bool is_isolated) {
  // Java would otherwise leave a file behind, and it ignores TMPDIR.
  char *java = "JAVA_TOOL_OPTIONS=-XX:-UsePerfData";
  const char *temporary = is_isolated ? getenv("TMPDIR") : NULL;
  if (temporary && asprintf(&java, "%s -Djava.io.tmpdir=\"%s\"", java, temporary) < 0) _exit(127);
  buffer_append(list, &java, sizeof java);
  // Go gives up if it can't add a package to the index in its cache.
  const char *go = "GODEBUG=goindex=0";
  if (is_isolated) buffer_append(list, &go, sizeof go);
}

static char **make_environment(const Options *options, bool is_isolated) {
  Buffer list = {0};
  buffer_append(&list, fixed_variables, sizeof fixed_variables);
  add_runtime_options(&list, is_isolated);
  for (size_t index = 0; index < COUNT(inherited_prefixes); index++) {
    inherit(&list, inherited_prefixes[index], false);
  }
  for (size_t index = 0; index < COUNT(tool_prefixes); index++) inherit(&list, tool_prefixes[index], true);
  char *disk;
  if (options->folder && asprintf(&disk, "NETSPLIT_DISK=%s/disk", options->folder) >= 0) {
    buffer_append(&list, &disk, sizeof disk);
  }
  char *terminator = NULL;
  buffer_append(&list, &terminator, sizeof terminator);
  return (char **)list.bytes;
}

/// Asks Linux to kill the program first if the machine runs out of memory before we notice.
static void volunteer_for_oom_killer(void) {
  int file = open("/proc/self/oom_score_adj", O_WRONLY);
  if (file < 0) return;
  dprintf(file, "1000");
  close(file);
}

/// Reads the first line of an executable, without its newline, and returns whether there is such a file.
static bool read_first_line(const char *path, char *line, size_t capacity) {
  if (!strchr(path, '/') || access(path, X_OK) != 0) return false;
  int file = open(path, O_RDONLY | O_NONBLOCK);
  if (file < 0) return false;
  // Unlike read, pread isn't trapped.
  line[max(pread(file, line, capacity - 1, 0), 0)] = '\0';
  close(file);
  line[strcspn(line, "\n")] = '\0';
  return true;
}

/// Executes the command, or tells the supervisor why not. The system's own message can mislead: it says "No
/// such file" when what's missing is the file's interpreter.
static void execute(char **command) {
  char line[256] = "";
  bool exists = read_first_line(command[0], line, sizeof line);
  bool is_script = starts_with(line, "#!");
  bool has_return = is_script && line[strlen(line) - 1] == '\r';
  // Starting env would work, but then it would look for a name that ends in a carriage return.
  bool is_doomed = has_return && strstr(line, "/env ");
  if (!is_doomed) execvp(command[0], command);
  int error = is_doomed ? ENOENT : errno;
  dprintf(failure_pipe[1], "%.150s: ", command[0]);
  if (error != ENOENT || !exists) {
    dprintf(failure_pipe[1], "%s", strerror(error));
  } else if (has_return) {
    dprintf(failure_pipe[1], "its #! line has a Windows line ending (CRLF), so save it with Unix ones (LF)");
  } else if (is_script) {
    const char *interpreter = line + 2 + strspn(line + 2, " \t");
    dprintf(failure_pipe[1], "its #! line names the interpreter %.*s, which doesn't exist",
            (int)min((int64_t)strcspn(interpreter, " \t"), 150), interpreter);
  } else {
    dprintf(failure_pipe[1], "its dynamic loader doesn't exist, so it was probably built for another system");
  }
}

void launch_become_program(const Options *options, bool is_traced) {
  // A new session has no controlling terminal, so not even /dev/tty leads to the user's screen.
  setsid();
  pipes_attach();
  signal(SIGPIPE, SIG_DFL);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  rlim_t file_size = (rlim_t)MAX_FILE_MEGABYTES << 20;
  setrlimit(RLIMIT_FSIZE, &(struct rlimit){file_size, file_size});
  volunteer_for_oom_killer();
  bool is_graded = getenv("NETSPLIT_ISOLATE");
  bool is_isolated = options->folder && (is_graded || options->wants_isolation);
  if (is_isolated && !isolation_enter(options->folder, is_graded, is_traced)) {
    dprintf(failure_pipe[1], "isolating it needs Linux 5.19 or later, with Landlock");
    _exit(127);
  }
  environ = make_environment(options, is_isolated);
  execute(options->command);
  _exit(127);
}

void launch_check(void) {
  char message[400];
  ssize_t length = read(failure_pipe[0], message, sizeof message);
  if (length > 0) protocol_fail("cannot-start", "%.*s", (int)length, message);
}
