/*
 * Ends a program whose running thread never reaches another ptrace stop, or which keeps virtual time from advancing. A
 * real timer interrupts the tracer's waitpid. The limits apply to CPU time and to time asleep, so a busy host cannot
 * cause a false alarm.
 */

#include "../tracer.h"

#include <sys/time.h>

#define TICK_US 20000
#define SPIN_CPU_NS_MAX (2 * SECOND)
#define SERVER_SPIN_CPU_NS_MAX (10 * SECOND)
/* The CPU time after which spins.c first checks for a spin loop. It doubles for each further check. */
#define FIRST_SPIN_CHECK_NS (50 * MS)
#define BLOCKED_TICKS_MAX 100
/* Within this much CPU time, a process must either advance virtual time or write messages, by the amounts below. */
#define PROGRESS_CPU_NS (3 * SECOND)
#define PROGRESS_VIRTUAL_NS (250 * MS)
#define PROGRESS_OUTPUTS 50
/* Before its first message, a runtime may still compile the program. A server may do as much at any time. */
#define STARTUP_CPU_NS (30 * SECOND)

static void ignore_tick(int signal) { (void)signal; }

/* Each tick interrupts the wait for a running thread. */
void start_watchdog_timer(void) {
  struct itimerval ticks = {{0, TICK_US}, {0, TICK_US}};
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore_tick}, NULL);
  setitimer(ITIMER_REAL, &ticks, NULL);
}

/* Sets the outcome that ends the step, after which main.c kills the program. Only the first outcome counts. */
void end_program_with(enum outcome outcome, int detail) {
  if (program->outcome != OUTCOME_WAITING) return;
  program->outcome = outcome;
  program->detail = detail;
}

static int64_t read_cpu_ns(pid_t pid) {
  clockid_t clock;
  struct timespec time = {0};
  if (clock_getcpuclockid(pid, &clock) == 0) syscall(SYS_clock_gettime, clock, &time);
  return time.tv_sec * SECOND + time.tv_nsec;
}

/* Catches endless loops that do make system calls, or even sleep for microseconds to collect garbage. */
static bool is_stalled(struct process *process, int64_t cpu_ns) {
  struct progress_mark *mark = &process->progress_mark;
  // `output_steps` counts the simulator's steps in which the program has written to stdout.
  int64_t outputs_needed = mark->output_steps == 0 ? 1 : mark->output_steps + PROGRESS_OUTPUTS;
  bool has_progressed = program->output_steps >= outputs_needed || now() - mark->virtual_ns > PROGRESS_VIRTUAL_NS;
  if (mark->cpu_ns == 0 || has_progressed) *mark = (struct progress_mark){program->output_steps, now(), cpu_ns};
  bool may_be_starting = program->output_steps == 0 || is_server();
  return cpu_ns - mark->cpu_ns > (may_be_starting ? STARTUP_CPU_NS : PROGRESS_CPU_NS);
}

void on_watchdog_tick(struct thread *thread, struct watchdog *watchdog) {
  if (errno != EINTR) return end_program_with(OUTCOME_LOST, errno);
  char text[512];
  const char *name_end = read_proc(thread->tid, "stat", text, sizeof text) ? strrchr(text, ')') : NULL;
  // The state follows "(name) " in the stat file. A thread that sleeps is most likely writing to a full pipe.
  bool is_sleeping = name_end != NULL && name_end[2] == 'S';
  if (is_sleeping && !unblock_output(thread) && ++watchdog->blocked_ticks > BLOCKED_TICKS_MAX)
    end_program_with(OUTCOME_BLOCKS, read_proc(thread->tid, "syscall", text, sizeof text) ? atoi(text) : -1);
  int64_t cpu_ns = read_cpu_ns(thread->process->pid);
  // A call for an id counts as a stop.
  if (watchdog->free_id_calls != program->clock->free_id_calls) watchdog->first_cpu_ns = watchdog->spin_checks = 0;
  watchdog->free_id_calls = program->clock->free_id_calls;
  if (watchdog->first_cpu_ns == 0) watchdog->first_cpu_ns = cpu_ns;
  int64_t run_ns = cpu_ns - watchdog->first_cpu_ns;
  if (run_ns > (is_server() ? SERVER_SPIN_CPU_NS_MAX : SPIN_CPU_NS_MAX) || is_stalled(thread->process, cpu_ns))
    end_program_with(OUTCOME_SPINS, 0);
  // The signal would cut short a write that sleeps.
  if (is_sleeping || !watchdog->detects_spins || run_ns < FIRST_SPIN_CHECK_NS << watchdog->spin_checks) return;
  watchdog->spin_checks++;
  thread->is_stop_pending = true;
  syscall(SYS_tgkill, thread->process->pid, thread->tid, SIGSTOP);
}
