// Keeps a node from changing its user's files, and out of the other nodes', so that it has to use the
// simulated network.
//
// This uses landlock(7), because a mount namespace for each node would need calls that Confinement.c forbids.
// Landlock also stops a node from tracing any process but its own, or opening its memory or descriptors.
#include "Supervisor.h"
#include "CSupervisor.h"

#ifdef __linux__
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

// Landlock is newer than the headers of some systems that we build on.
enum { CREATE_RULESET = 444, ADD_RULE = 445, RESTRICT_SELF = 446 };
enum { GET_VERSION = 1, RULE_PATH_BENEATH = 1, SCOPE_SIGNAL = 1 << 1 };
enum { EXECUTE = 1 << 0, WRITE_FILE = 1 << 1, READ_FILE = 1 << 2, READ_DIR = 1 << 3, TRUNCATE = 1 << 14 };
enum { VERSION_2_RIGHTS = TRUNCATE - 1 };

typedef struct {
  uint64_t file_rights;
  uint64_t network_rights;
  uint64_t scopes;
} Restrictions;

typedef struct __attribute__((packed)) {
  uint64_t rights;
  int32_t descriptor;
} Rule;

static long landlock_version(void) { return syscall(CREATE_RULESET, NULL, (size_t)0, GET_VERSION); }

// Version 1 never lets a file move between folders, which is one way that an honest node saves its state.
bool supervisor_can_isolate(void) { return landlock_version() >= 2; }

/// Grants rights to a file, or to everything in a folder. A link grants nothing where it leads.
static bool allow(int ruleset, int parent, const char *path, uint64_t rights) {
  int file = openat(parent, path, O_PATH | O_NOFOLLOW);
  if (file < 0) return false;
  struct stat status;
  if (fstat(file, &status) != 0 || !S_ISDIR(status.st_mode)) rights &= ~(uint64_t)READ_DIR;
  bool is_added = syscall(ADD_RULE, ruleset, RULE_PATH_BENEATH, &(Rule){rights, file}, 0) == 0;
  close(file);
  return is_added;
}

/// Allows reading everything but the nodes' folders, which are all in one place. Rules have no exceptions,
/// so this adds one for everything that branches off the way there.
static bool allow_reading_around(int ruleset, const char *folder) {
  char path[PATH_MAX];
  if (!realpath(folder, path)) return false;
  for (char *slash; (slash = strrchr(path, '/'));) {
    *slash = '\0';
    DIR *parent = opendir(slash == path ? "/" : path);
    if (!parent) continue;
    for (struct dirent *entry; (entry = readdir(parent));) {
      const char *name = entry->d_name;
      bool is_on_the_way = strcmp(name, ".") == 0 || strcmp(name, "..") == 0 || strcmp(name, slash + 1) == 0;
      if (is_on_the_way || folder_is_node_name(name)) continue;
      allow(ruleset, dirfd(parent), name, EXECUTE | READ_FILE | READ_DIR);
    }
    closedir(parent);
  }
  return true;
}

/// Gives compilers and libraries somewhere else to write, now that the usual places are read-only.
static bool move_home(const char *folder) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/tmp", folder);
  // After a crash, it's there already.
  mkdir(path, 0700);
  return setenv("HOME", path, true) == 0 && setenv("TMPDIR", path, true) == 0;
}

/// Closes the gaps that this version of Landlock leaves.
static bool install_filters(long version, bool is_graded, bool is_traced) {
  // In grading, the kernel refuses sockets by itself, since a program might find a way around its tracer.
  if (!confinement_filter_node(is_traced && !is_graded)) return false;
#if HAS_VIRTUAL_TIME
  if (is_traced) return refusals_install_filter();
#endif
  // In grading, there are no originals to protect.
  return version >= 3 || is_graded || confinement_filter_truncation();
}

bool isolation_enter(const char *folder, bool is_graded, bool is_traced) {
  long version = landlock_version();
  Restrictions restrictions = {
      .file_rights = VERSION_2_RIGHTS | (version >= 3 ? TRUNCATE : 0),
      .scopes = version >= 6 ? SCOPE_SIGNAL : 0,
  };
  int ruleset = (int)syscall(CREATE_RULESET, &restrictions, sizeof restrictions, 0);
  if (ruleset < 0) return false;
  allow(ruleset, AT_FDCWD, "/dev/null", WRITE_FILE);
  allow(ruleset, AT_FDCWD, "/dev/zero", WRITE_FILE);
  bool is_ready = allow(ruleset, AT_FDCWD, folder, restrictions.file_rights) &&
                  allow_reading_around(ruleset, folder) && (!is_graded || move_home(folder));
  // The filters come first, since they give up gaining privileges, as Landlock requires.
  bool is_isolated = is_ready && install_filters(version, is_graded, is_traced) &&
                     syscall(RESTRICT_SELF, ruleset, 0) == 0;
  close(ruleset);
  return is_isolated;
}
#else
bool supervisor_can_isolate(void) { return false; }

bool isolation_enter(const char *folder, bool is_graded, bool is_traced) {
  (void)folder;
  (void)is_graded;
  (void)is_traced;
  return false;
}
#endif
