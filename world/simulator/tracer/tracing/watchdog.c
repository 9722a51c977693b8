/*
 * Notices a thread that does not come back to us, and a process that keeps virtual time from passing. It goes by
 * processor time and by state, so a busy machine cannot mislead it.
 */

#include "../supervisor.h"

#include <sys/time.h>

#define TICK_US 20000
#define SPIN_NS (2 * SECOND)
#define SERVER_SPIN_NS (10 * SECOND)
/* When to look whether a thread waits for another (spins.c). Each further look comes after twice the time. */
#define FIRST_LOOK_NS (50 * MS)
#define BLOCKED_TICKS_MAX 100
/* With this much processor time, a process must get through a stretch: some virtual time, or some messages. */
#define STRETCH_PROCESSOR_NS (3 * SECOND)
#define STRETCH_VIRTUAL_NS (250 * MS)
#define STRETCH_OUTPUTS 50
/* Before its first message, a runtime may still compile the program. A server may do as much at any time. */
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
  bool may_be_starting = program->outputs == 0 || is_server();
  return used - stretch->processor_ns > (may_be_starting ? START_PROCESSOR_NS : STRETCH_PROCESSOR_NS);
}

void on_tick(struct thread *thread, struct watch *watch) {
  if (errno != EINTR) return give_up(LOST, errno);
  char text[512];
  const char *name_end = read_proc(thread->tid, "stat", text, sizeof text) ? strrchr(text, ')') : NULL;
  // It sleeps in a native call. Most likely it is writing more than the pipe holds.
  bool sleeps = name_end != NULL && name_end[2] == 'S';
  if (sleeps && !unblock_output() && ++watch->blocked_ticks > BLOCKED_TICKS_MAX)
    give_up(BLOCKS, read_proc(thread->tid, "syscall", text, sizeof text) ? atoi(text) : -1);
  int64_t used = processor_ns(thread->process->pid);
  if (watch->first_processor_ns == 0) watch->first_processor_ns = used;
  int64_t run_ns = used - watch->first_processor_ns;
  if (run_ns > (is_server() ? SERVER_SPIN_NS : SPIN_NS) || makes_no_headway(thread->process, used)) give_up(SPINS, 0);
  // The signal would cut short a write that sleeps.
  if (sleeps || !watch->seeks_spins || run_ns < FIRST_LOOK_NS << watch->looks) return;
  watch->looks++;
  thread->is_stop_pending = true;
  syscall(SYS_tgkill, thread->process->pid, thread->tid, SIGSTOP);
}
