// Tunes glibc's allocator, and measures memory use. Other allocators keep their defaults.
#include "CPlatform.h"
#include <sys/resource.h>
#ifdef __GLIBC__
#include <malloc.h>
#endif

void platform_keep_freed_memory(void) {
#ifdef __GLIBC__
  mallopt(M_TRIM_THRESHOLD, 1 << 30);
  mallopt(M_MMAP_THRESHOLD, 32 << 20);
#endif
}

void platform_limit_heap_growth(void) {
#ifdef __GLIBC__
  mallopt(M_ARENA_MAX, 1);
  mallopt(M_MMAP_THRESHOLD, 8 << 20);
#endif
}

int64_t platform_peak_resident_bytes(void) {
  struct rusage usage;
  if (getrusage(RUSAGE_SELF, &usage) != 0) return -1;
#ifdef __APPLE__
  return usage.ru_maxrss;
#else
  return (int64_t)usage.ru_maxrss * 1024; // Linux counts kilobytes
#endif
}
