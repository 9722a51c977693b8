/*
 * Notices a thread that does not come back to us, and a process that keeps virtual time from passing. It goes by
 * processor time and by state, so a busy machine cannot mislead it.
 */

#include "../supervisor.h"

#include <sys/time.h>

#define TICK_US 20000
#define SPIN_NS (2 * SECOND)
#define BLOCKED_TICKS_MAX 100
/* With this much processor time, a process must get through a stretch: some virtual time, or some messages. */
#define STRETCH_PROCESSOR_NS (3 * SECOND)
#define STRETCH_VIRTUAL_NS (250 * MS)
#define STRETCH_OUTPUTS 50
/* Before its first message, a runtime may still compile the program. */
#define START_PROCESSOR_NS (30 * SECOND)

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

/* A loop may come back to us, and even wait for some microseconds to collect garbage, and still spin. */
static bool makes_no_headway(struct process *process, int64_t used) {
  struct stretch *stretch = &process->stretch;
  int64_t outputs_needed = stretch->outputs == 0 ? 1 : stretch->outputs + STRETCH_OUTPUTS;
  bool is_through = program->outputs >= outputs_needed || now() - stretch->virtual_ns > STRETCH_VIRTUAL_NS;
  if (stretch->processor_ns == 0 || is_through) *stretch = (struct stretch){program->outputs, now(), used};
  return used - stretch->processor_ns > (program->outputs == 0 ? START_PROCESSOR_NS : STRETCH_PROCESSOR_NS);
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
  if (used - watch->first_processor_ns > SPIN_NS || makes_no_headway(thread->process, used)) give_up(SPINS, 0);
}
