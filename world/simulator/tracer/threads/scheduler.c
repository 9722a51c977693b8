/*
 * Runs a program's threads, one at a time and in a seeded order, until all of them wait.
 *
 * An added print must leave a run as it was. So calls, switches and readings of the clock take no time until a program
 * makes very many of them, and the order of threads is drawn from the time, not from a count of such events.
 */

#include "../supervisor.h"
#include "../disk/disk.h"

/* A step ends after this much virtual time even if threads can run, so that other nodes get their turn. */
#define STEP_NS MS
/* What it costs to be woken by input or by a timer. */
#define WAKE_NS (3 * US)
/* Time must pass for a thread that never waits, for threads that only wake each other, and for a clock watcher. */
#define FREE_CALLS 20000
#define BUSY_CALL_NS (100 * US)
#define FREE_TURNS 500
#define BUSY_TURN_NS (2 * US)
/* Python reads the clock for each lock that it takes, and so hundreds of times for an import. */
#define FREE_READINGS 8192
#define WATCH_READINGS 512
#define WATCHING_NS (50 * US)
/* Once it has watched for long, its time passes much faster. */
#define LONG_WATCH_READINGS 64
#define LONG_WATCH_NS (500 * US)
/* A program that neither rests nor writes a message for this long spins. */
#define BUSY_NS_MAX (5 * SECOND)
#define SERVER_BUSY_NS_MAX (60 * SECOND)
#define TURNS_BETWEEN_POLLS 16

static bool is_turn_over;

/*
 * Whether the threads of a process go on when they wake or start another. One of Go must not be left inside the
 * runtime, where others may wait for it without a call. One of Python or Ruby holds the interpreter's lock, so others
 * could only queue for that, and the next print would let them in.
 */
bool needs_long_turns(const struct process *process) {
  char link[32], path[PATH_MAX] = {0};
  snprintf(link, sizeof link, "/proc/%d/exe", process->pid);
  const char *name = readlink(link, path, sizeof path - 1) > 0 ? basename(path) : "";
  return process->is_go || strncmp(name, "python", 6) == 0 || strncmp(name, "ruby", 4) == 0;
}

/* Lets another thread run if it outranks this one, unless this one has long turns. */
void yield_turn(void) { is_turn_over = true; }

/* The same for any thread. */
void draw_next_thread(void) {
  program->runner = 0;
  yield_turn();
}

/* Lets the threads run first that have given way less often. */
void give_way(struct thread *thread) {
  thread->ways_given++;
  draw_next_thread();
}

bool is_busy(const struct thread *thread) { return thread->calls > FREE_CALLS; }

/* The lowest runs first. */
static uint64_t rank_of(const struct thread *thread) {
  uint64_t round = (uint64_t)thread->ways_given << 32;
  return round | (uint32_t)draw(RANK, now(), round | thread->id);
}

static struct thread *choose_thread(void) {
  struct thread *chosen = NULL;
  EACH(thread, program->threads) {
    if (thread->state != RUNNABLE) continue;
    if (thread->id == program->runner) return thread;
    if (chosen == NULL || rank_of(thread) < rank_of(chosen)) chosen = thread;
  }
  program->runner = chosen != NULL && chosen->process->has_long_turns ? chosen->id : 0;
  return chosen;
}

static int free_readings_of(const struct thread *thread) {
  if (thread->polls == 0) return FREE_READINGS;
  return is_polling(thread) ? LONG_WATCH_READINGS : WATCH_READINGS;
}

static void charge_readings(struct thread *thread) {
  bool is_long = keeps_polling(thread);
  spend(is_long ? LONG_WATCH_NS : WATCHING_NS);
  if (program->clock->wall_ns > now()) spend(program->clock->wall_ns - now());
  if (is_long) give_way(thread);
  else yield_turn();
}

static void on_call(struct thread *thread) {
  load_call(thread);
  note_stop(thread);
  thread->has_mask = false;
  if (!is_busy(thread)) thread->calls++;
  else {
    spend(BUSY_CALL_NS);
    give_way(thread);
  }
  handle_call(thread);
}

static void on_stop(struct thread *thread, int status) {
  switch (status >> 16) {
  case PTRACE_EVENT_SECCOMP: return on_call(thread);
  case PTRACE_EVENT_EXEC: return on_exec(thread);
  case PTRACE_EVENT_CLONE:
  case PTRACE_EVENT_FORK:
  case PTRACE_EVENT_VFORK: return on_new_child(thread);
  }
  if (WSTOPSIG(status) == SIGSEGV && answer_instruction(thread)) return;
  before_delivery(thread);
  thread->signal_to_deliver = WSTOPSIG(status);
}

static void run_turn(struct thread *thread) {
  is_turn_over = false;
  program->clock->free_readings = free_readings_of(thread);
  move_to_processor(thread);
  fit_input_to(thread->process);
  if (thread->retries) handle_call(thread);
  thread->retries = false;
  if (thread->new_child != 0) tell_new_child(thread);
  while (thread->state == RUNNABLE && program->outcome == WAITING) {
    int status = run_until_stop(thread, PTRACE_CONT);
    if (status == GONE) return;
    on_stop(thread, status);
    if (program->clock->free_readings <= 0 && thread->state == RUNNABLE) charge_readings(thread);
    if (!is_turn_over) continue;
    // A call that was left to run natively must end first, because it may block once another thread has run.
    bool is_in_call = status >> 16 == PTRACE_EVENT_SECCOMP && call_number(thread) != NO_CALL;
    if (is_in_call && thread->state == RUNNABLE && !thread->retries) finish_call(thread);
    return;
  }
}

/* Returns when the program must run next, even without input. */
int64_t run_step(void) {
  int64_t end = now() + STEP_NS;
  spend(WAKE_NS);
  // The order of threads then depends on nothing that happened in earlier steps, so a shrunk trial often keeps it.
  EACH(thread, program->threads) thread->ways_given = 0;
  bool must_poll = feed_input() || is_server();
  if (must_poll) wake_polling_threads();
  for (int turn = 1; program->outcome == WAITING; turn++) {
    if (is_halted()) {
      drain_output();
      return NEVER;
    }
    if (must_poll || turn % TURNS_BETWEEN_POLLS == 0) wake_ready_threads();
    must_poll = false;
    if (turn > FREE_TURNS) spend(BUSY_TURN_NS);
    expire_waits();
    struct thread *thread = interrupt_a_wait();
    if (thread == NULL) thread = choose_thread();
    if (thread == NULL) {
      drain_output();
      feed_input();
      if (wake_ready_threads()) continue;
      program->busy_ns = 0;
      if (is_server()) program->forks_since_output = 0;
      EACH(process, program->processes) if (process->is_go) alert_go_monitor(process);
      return expire_waits();
    } else if (now() < end) run_turn(thread);
    else break;
    sweep_dead();
  }
  drain_output();
  program->busy_ns = step_output.length > 0 ? 0 : program->busy_ns + now() - (end - STEP_NS);
  if (program->busy_ns > (is_server() ? SERVER_BUSY_NS_MAX : BUSY_NS_MAX)) give_up(SPINS, 0);
  return now();
}
