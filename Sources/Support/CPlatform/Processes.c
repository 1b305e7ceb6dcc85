// The executable's path, CPU time, shell commands and threads.
#define _GNU_SOURCE
#include "CPlatform.h"
#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <time.h>
#ifdef __APPLE__
#include <libproc.h>
#include <mach-o/dyld.h>
#include <mach/mach_time.h>
#endif

char *platform_copy_executable_path(void) {
#ifdef __APPLE__
  char path[PATH_MAX];
  uint32_t capacity = sizeof path;
  return _NSGetExecutablePath(path, &capacity) == 0 ? realpath(path, NULL) : NULL;
#else
  return realpath("/proc/self/exe", NULL);
#endif
}

int64_t platform_cpu_nanoseconds(pid_t process) {
#ifdef __APPLE__
  struct rusage_info_v0 usage;
  if (proc_pid_rusage(process, RUSAGE_INFO_V0, (rusage_info_t *)&usage) != 0) return -1;
  // The times are in Mach ticks, which are only nanoseconds on Intel.
  mach_timebase_info_data_t tick;
  mach_timebase_info(&tick);
  return (int64_t)((usage.ri_user_time + usage.ri_system_time) * tick.numer / tick.denom);
#else
  clockid_t clock;
  struct timespec time;
  if (clock_getcpuclockid(process, &clock) != 0 || clock_gettime(clock, &time) != 0) return -1;
  return (int64_t)time.tv_sec * 1000000000 + time.tv_nsec;
#endif
}

FILE *platform_popen(const char *command) { return popen(command, "r"); }

void platform_pclose(FILE *stream) { pclose(stream); }

bool platform_detach_thread(void *(*body)(void *), void *argument) {
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, 16 << 20);
  pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
  pthread_t thread;
  bool started = pthread_create(&thread, &attributes, body, argument) == 0;
  pthread_attr_destroy(&attributes);
  return started;
}
