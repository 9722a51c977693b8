/*
 * A thread may wait for another in a loop without any call. When one has run for long, the watchdog stops it, and we
 * follow it instruction by instruction. If its registers go round in a cycle, it rests, and others can run.
 *
 * Real time decides when we look, so looking must leave no trace: the thread rests at the same point of its cycle in
 * every run, and any other thread just goes on. A loop that counts has no cycle, even if it counts in memory, because
 * the count shows in the flags.
 */

#include "../supervisor.h"

#define CYCLE_STEPS_MAX 100
#define OBSERVED_STEPS (4 * CYCLE_STEPS_MAX)
#define SHORTEST_REST_NS (100 * US)
#define LONGEST_REST_NS (50 * MS)
#define SPIN_NS_MAX (60 * SECOND)
/* The kernel restarts a call that has one of this many results, and a step would then run it. */
#define RESTART_RESULTS 5

static uint64_t digest_of_registers(const struct thread *thread) {
  static const long SETS[] = {NT_PRSTATUS, NT_PRFPREG};
  uint64_t digest = 0;
  for (size_t set = 0; set < COUNT_OF(SETS); set++) {
    uint64_t words[128] = {0};
    ptrace(PTRACE_GETREGSET, thread->tid, SETS[set], &(struct iovec){words, sizeof words});
    for (size_t at = 0; at < COUNT_OF(words); at++) digest = mixed(digest + words[at]);
  }
  return digest;
}

/* Runs one instruction. If something else stops the thread, `status` tells what. */
static bool step(struct thread *thread, int *status) {
  registers current;
  uint32_t code;
  get_registers(thread->tid, &current);
  read_memory(thread, instruction_pointer(&current), &code, sizeof code);
  long result = result_in(&current);
  if (!can_step(code) || (result <= RESTARTS_IF_ASKED && result > RESTARTS_IF_ASKED - RESTART_RESULTS)) return false;
  int stop = run_until_stop(thread, PTRACE_SINGLESTEP);
  if (stop >> 8 != SIGTRAP) *status = stop;
  return stop >> 8 == SIGTRAP;
}

static bool reaches_resting_point(struct thread *thread, int *status) {
  for (int steps = 0; steps < CYCLE_STEPS_MAX && step(thread, status); steps++)
    if (digest_of_registers(thread) == thread->spin.resting_point) return true;
  return false;
}

static bool finds_cycle(struct thread *thread, int *status) {
  uint64_t states[OBSERVED_STEPS], lowest = UINT64_MAX;
  for (int at = 0; at < OBSERVED_STEPS; at++) {
    if (!step(thread, status)) return false;
    states[at] = digest_of_registers(thread);
    lowest = MIN(lowest, states[at]);
  }
  thread->spin = (struct spin){.resting_point = lowest, .began_at = now()};
  for (int length = 1; length <= CYCLE_STEPS_MAX; length++)
    if (memcmp(states, states + length, (OBSERVED_STEPS - length) * sizeof *states) == 0) return true;
  return false;
}

/* Returns 0 if the thread can run on, GONE if it rests, or else the status with which it has stopped. */
int rest_if_spinning(struct thread *thread) {
  // A step would take away the handler of a blocked SIGTRAP.
  uint64_t mask = 0;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &(uint64_t){mask & ~SIGNAL_BIT(SIGTRAP)});
  int status = 0;
  bool spins = (thread->spin.has_rested || finds_cycle(thread, &status)) && reaches_resting_point(thread, &status);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
  thread->spin.has_rested = spins;
  if (!spins) return status;
  int64_t spun_ns = now() - thread->spin.began_at;
  if (spun_ns > SPIN_NS_MAX) give_up(SPINS, 0);
  thread->call.number = NO_CALL;
  park(thread, SPINNING, now() + MAX(SHORTEST_REST_NS, MIN(spun_ns / 4, LONGEST_REST_NS)));
  return GONE;
}
