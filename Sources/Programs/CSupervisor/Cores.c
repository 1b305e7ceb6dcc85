// Keeps the supervisor and the running thread on the same core. They take turns anyway, and waking another
// core for every trap is several times slower. We let go regularly, so that the kernel can still spread many
// supervisors over the machine.
#include "VirtualTime.h"

#if HAS_VIRTUAL_TIME
#include <sched.h>

static cpu_set_t allowed_cores;
/// The core that the supervisor is pinned to, or -1.
static int home_core = -1;

static void pin(pid_t thread, int core) {
  cpu_set_t cores;
  CPU_ZERO(&cores);
  CPU_SET(core, &cores);
  sched_setaffinity(thread, sizeof cores, &cores);
}

void cores_share(Thread *thread) {
  if (home_core < 0) {
    if (CPU_COUNT(&allowed_cores) == 0 && sched_getaffinity(0, sizeof allowed_cores, &allowed_cores) != 0) {
      return;
    }
    home_core = sched_getcpu();
    if (home_core < 0) return;
    pin(0, home_core);
  }
  if (thread->core != home_core) pin(thread->id, home_core);
  thread->core = home_core;
}

void cores_release(Thread *running) {
  if (home_core < 0) return;
  home_core = -1;
  sched_setaffinity(0, sizeof allowed_cores, &allowed_cores);
  if (!running) return;
  running->core = -1;
  sched_setaffinity(running->id, sizeof allowed_cores, &allowed_cores);
}

#endif
