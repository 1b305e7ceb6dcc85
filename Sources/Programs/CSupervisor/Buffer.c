// A growable queue of bytes.
#include "Supervisor.h"
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

enum { READ_SIZE = 1 << 16 };

static void reserve(Buffer *buffer, size_t extra) {
  if (buffer->count + extra <= buffer->capacity) return;
  buffer->capacity = 2 * (buffer->count + extra);
  buffer->bytes = realloc(buffer->bytes, buffer->capacity);
  // Reporting the failure would take memory too.
  if (!buffer->bytes) _exit(EX_OSERR);
}

void buffer_append(Buffer *buffer, const void *bytes, size_t count) {
  if (count == 0) return;
  reserve(buffer, count);
  memcpy(buffer->bytes + buffer->count, bytes, count);
  buffer->count += count;
}

void buffer_remove_first(Buffer *buffer, size_t count) {
  if (count == 0) return;
  buffer->count -= count;
  memmove(buffer->bytes, buffer->bytes + count, buffer->count);
}

ssize_t buffer_read(Buffer *buffer, int descriptor) {
  reserve(buffer, READ_SIZE);
  ssize_t count = read(descriptor, buffer->bytes + buffer->count, READ_SIZE);
  if (count > 0) buffer->count += (size_t)count;
  return count;
}

ssize_t buffer_line_length(const Buffer *buffer, size_t offset) {
  if (offset >= buffer->count) return -1;
  const char *start = buffer->bytes + offset;
  const char *end = memchr(start, '\n', buffer->count - offset);
  return end ? end - start : -1;
}
