// Anonymous files, and flushing a file to disk.
#define _GNU_SOURCE
#include "CPlatform.h"
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

int platform_open_anonymous_file(const char *label) {
#ifdef __APPLE__
  // Darwin has no memfd_create, and its shared memory objects don't support write(2).
  char directory[PATH_MAX];
  char path[PATH_MAX];
  size_t length = confstr(_CS_DARWIN_USER_TEMP_DIR, directory, sizeof directory);
  bool has_directory = length > 0 && length <= sizeof directory;
  snprintf(path, sizeof path, "%s/netsplit-%s-XXXXXX", has_directory ? directory : "/tmp", label);
  int file = mkostemp(path, O_CLOEXEC);
  if (file >= 0) unlink(path);
  return file;
#else
  return memfd_create(label, MFD_CLOEXEC);
#endif
}

int platform_sync_file(int descriptor) {
#ifdef __APPLE__
  // Darwin's fsync leaves the data in the drive's cache. Not every file system supports the stronger call.
  if (fcntl(descriptor, F_FULLFSYNC) == 0) return 0;
#endif
  return fsync(descriptor);
}
