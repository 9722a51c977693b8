/* Notices a thread that does not come back to us. It goes by processor time and by state, so a busy machine cannot mislead it. */

#include "supervisor.h"

#include <sys/time.h>

#define TICK_US 20000
#define SPIN_NS (2 * SECOND)
#define BLOCKED_TICKS_MAX 100

static void ignore_tick(int signal) { (void)signal; }

/* Each tick interrupts the wait for a running thread. */
void start_ticking(void) {
  struct itimerval ticks = {{0, TICK_US}, {0, TICK_US}};
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore_tick}, NULL);
  setitimer(ITIMER_REAL, &ticks, NULL);
}

/* Ends the step. The first reason counts. */
void give_up(enum outcome outcome, int detail) {
  if (program->outcome != WAITING) return;
  program->outcome = outcome;
  program->detail = detail;
}

static int64_t processor_ns(pid_t pid) {
  clockid_t clock;
  struct timespec time = {0};
  if (clock_getcpuclockid(pid, &clock) == 0) syscall(SYS_clock_gettime, clock, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

void on_tick(const struct thread *thread, struct watch *watch) {
  if (errno != EINTR) return give_up(LOST, errno);
  char text[512];
  const char *name_end = read_proc(thread->tid, "stat", text, sizeof text) ? strrchr(text, ')') : NULL;
  // It sleeps in a native call. Most likely it is writing more than the pipe holds.
  if (name_end != NULL && name_end[2] == 'S' && !unblock_output() && ++watch->blocked_ticks > BLOCKED_TICKS_MAX)
    give_up(BLOCKS, read_proc(thread->tid, "syscall", text, sizeof text) ? atoi(text) : -1);
  int64_t used = processor_ns(thread->process->pid);
  if (watch->first_processor_ns == 0) watch->first_processor_ns = used;
  if (used - watch->first_processor_ns > SPIN_NS) give_up(SPINS, 0);
}
