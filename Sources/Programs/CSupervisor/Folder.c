// The node's private folder, which netsplit fills. We remove it, since we get to even if netsplit is killed.
#include "Supervisor.h"
#include <ftw.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

enum { MAX_OPEN_FOLDERS = 16 };

static const char *folder;
static FolderUsage usage;

bool folder_is_node_name(const char *name) {
  const char prefix[] = "netsplit-node-";
  return strncmp(name, prefix, strlen(prefix)) == 0;
}

bool folder_adopt(const char *path) {
  // A slip on the command line mustn't cost anyone a folder of their own.
  const char *name = strrchr(path, '/');
  if (!name || !folder_is_node_name(name + 1)) return false;
  folder = path;
  return true;
}

const char *folder_path(void) { return folder; }

static int measure(const char *path, const struct stat *status, int kind, struct FTW *position) {
  (void)path;
  (void)position;
  usage.item_count++;
  if (kind == FTW_F) usage.bytes += status->st_size;
  return 0;
}

FolderUsage folder_usage(void) {
  usage = (FolderUsage){0};
  if (folder) nftw(folder, measure, MAX_OPEN_FOLDERS, FTW_PHYS | FTW_MOUNT);
  return usage;
}

static int discard(const char *path, const struct stat *status, int kind, struct FTW *position) {
  (void)status;
  (void)kind;
  (void)position;
  remove(path);
  return 0;
}

void folder_remove(void) {
  if (folder) nftw(folder, discard, MAX_OPEN_FOLDERS, FTW_PHYS | FTW_MOUNT | FTW_DEPTH);
}
