// Finds, measures and kills a process's descendants by searching the system's process table.
#include "Supervisor.h"
#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#ifdef __APPLE__
#include <libproc.h>
#include <mach/mach_time.h>
#else
#include <sys/prctl.h>
#endif

typedef struct {
  pid_t id;
  pid_t parent;
} TableEntry;

#ifdef __APPLE__

void tree_adopt_orphans(void) {}

static void list_processes(Buffer *table) {
  static pid_t ids[1 << 15];
  int count = proc_listallpids(ids, sizeof ids);
  for (int index = 0; index < count; index++) {
    struct proc_bsdshortinfo info;
    if (proc_pidinfo(ids[index], PROC_PIDT_SHORTBSDINFO, 0, &info, sizeof info) <= 0) continue;
    // launchd adopts all orphans, so the leader of their group is the best link that we have left.
    TableEntry entry = {ids[index], (pid_t)(info.pbsi_ppid == 1 ? info.pbsi_pgid : info.pbsi_ppid)};
    buffer_append(table, &entry, sizeof entry);
  }
}

static void add_usage(pid_t process, Usage *usage) {
  struct proc_taskinfo info;
  if (proc_pidinfo(process, PROC_PIDTASKINFO, 0, &info, sizeof info) <= 0) return;
  mach_timebase_info_data_t tick;
  mach_timebase_info(&tick);
  usage->thread_count += info.pti_threadnum;
  usage->memory_bytes += (int64_t)info.pti_resident_size;
  usage->cpu_time += (Nanoseconds)((info.pti_total_user + info.pti_total_system) * tick.numer / tick.denom);
  usage->system_time += (Nanoseconds)(info.pti_total_system * tick.numer / tick.denom);
  usage->is_busy |= info.pti_numrunning > 0;
}

#else

void tree_adopt_orphans(void) { prctl(PR_SET_CHILD_SUBREAPER, 1); }

bool read_process_file(pid_t id, const char *name, char *text, size_t capacity) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/%s", id, name);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  ssize_t length = read(file, text, capacity - 1);
  close(file);
  text[max(length, 0)] = '\0';
  return length > 0;
}

static int64_t kilobytes_in(const char *status, const char *label) {
  const char *line = strstr(status, label);
  return line ? strtoll(line + strlen(label), NULL, 10) : 0;
}

bool read_process_status(pid_t id, ProcessStatus *status) {
  char text[1024];
  if (!read_process_file(id, "stat", text, sizeof text)) return false;
  // The fields follow the command's name, which is in parentheses and may contain anything.
  const char *fields = strrchr(text, ')');
  if (!fields) return false;
  long user[2];
  long system[2];
  int count = sscanf(fields, ") %c %d %*s %*s %*s %*s %*s %*s %*s %*s %*s %ld %ld %ld %ld", &status->state,
                     &status->parent, &user[0], &system[0], &user[1], &system[1]);
  if (count != 6) return false;
  Nanoseconds tick = SECOND / sysconf(_SC_CLK_TCK);
  status->user_time = (user[0] + user[1]) * tick;
  status->system_time = (system[0] + system[1]) * tick;
  return true;
}

/// Returns the next entry of a folder in /proc that's a number, or 0 at the end.
static pid_t next_id(DIR *folder) {
  for (struct dirent *entry; (entry = readdir(folder));) {
    pid_t id = atoi(entry->d_name);
    if (id > 0) return id;
  }
  return 0;
}

static DIR *open_threads(pid_t process) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/task", process);
  return opendir(path);
}

int64_t process_memory(pid_t process) {
  DIR *threads = open_threads(process);
  if (!threads) return 0;
  // Any thread reports the memory that they share, except for a main thread that has exited before the rest.
  int64_t kilobytes = 0;
  char status[8192];
  for (pid_t thread; kilobytes == 0 && (thread = next_id(threads));) {
    if (!read_process_file(thread, "status", status, sizeof status)) continue;
    kilobytes = kilobytes_in(status, "\nRssAnon:") + kilobytes_in(status, "\nRssShmem:");
  }
  closedir(threads);
  return kilobytes << 10;
}

static void list_processes(Buffer *table) {
  DIR *folder = opendir("/proc");
  if (!folder) return;
  ProcessStatus status;
  for (pid_t id; (id = next_id(folder));) {
    if (!read_process_status(id, &status)) continue;
    TableEntry entry = {id, status.parent};
    buffer_append(table, &entry, sizeof entry);
  }
  closedir(folder);
}

static void add_usage(pid_t process, Usage *usage) {
  ProcessStatus status;
  if (!read_process_status(process, &status)) return;
  usage->cpu_time += status.user_time + status.system_time;
  usage->system_time += status.system_time;
  usage->memory_bytes += process_memory(process);
  DIR *threads = open_threads(process);
  if (!threads) return;
  for (pid_t thread; (thread = next_id(threads));) {
    usage->thread_count++;
    if (usage->is_busy || !read_process_status(thread, &status)) continue;
    usage->is_busy = status.state == 'R' || status.state == 'D';
  }
  closedir(threads);
}

#endif

/// Returns the descendants of `root`, parents first. The array is valid until the next call.
static const TableEntry *find_descendants(pid_t root, int *count) {
  static Buffer table;
  table.count = 0;
  list_processes(&table);
  TableEntry *entries = (TableEntry *)table.bytes;
  int total = (int)(table.count / sizeof *entries);
  // This is a breadth-first search whose queue is the front of the table.
  int found = 0;
  for (int visited = -1; visited < found; visited++) {
    pid_t parent = visited < 0 ? root : entries[visited].id;
    for (int index = found; index < total; index++) {
      TableEntry entry = entries[index];
      if (entry.parent != parent || entry.id == root) continue;
      entries[index] = entries[found];
      entries[found++] = entry;
    }
  }
  *count = found;
  return entries;
}

Usage tree_usage(pid_t root) {
  Usage usage = {0};
  const TableEntry *descendants = find_descendants(root, &usage.process_count);
  for (int index = 0; index < usage.process_count; index++) add_usage(descendants[index].id, &usage);
  return usage;
}

void tree_signal(pid_t root, int signal) {
  int count;
  const TableEntry *descendants = find_descendants(root, &count);
  for (int index = 0; index < count; index++) {
    // Signaling a whole group is atomic, so it catches the children that were forked since we looked.
    if (kill(-descendants[index].id, signal) != 0) kill(descendants[index].id, signal);
  }
}

void tree_kill_descendants(void) {
  // A process that escapes one round becomes our child when its parent dies, so the next round finds it.
  while (true) {
    pid_t reaped = waitpid(-1, NULL, WNOHANG);
    if (reaped < 0) return;
    if (reaped > 0) continue;
    tree_signal(getpid(), SIGKILL);
    usleep(1000);
  }
}
