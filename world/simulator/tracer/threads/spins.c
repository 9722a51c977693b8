/*
 * A thread may wait for another in a loop without any call. When one has run for long, the watchdog stops it, and we
 * follow it instruction by instruction. If its registers go round in a cycle, it rests, and others can run.
 *
 * Real time decides when we look, so looking must leave no trace: the thread rests at the same point of its cycle in
 * every run, and any other thread just goes on. A loop that counts has no cycle, even if it counts in memory, because
 * the count shows in the flags. The exception is an atomic counter that the loop never reads, such as MongoDB's count
 * of the uses of a lock. Its value differs between runs.
 */

#include "../supervisor.h"

#define SHORT_CYCLE_STEPS 256
#define CYCLE_STEPS_MAX 4096
/* A cycle must be seen this often. */
#define ROUNDS 3
/* How often a cycle may pass through its loop. The flags of a count recur too, but only after many more passes. */
#define PASSES_MAX 4
#define DIGEST_BITS 40
#define SHORTEST_REST_NS (100 * US)
#define LONGEST_REST_NS (200 * MS)
#define SPIN_NS_MAX (60 * SECOND)
/* The kernel restarts a call that has one of this many results, and a step would then run it. */
#define RESTART_RESULTS 5

/* A digest of the registers. It begins with the address of the instruction, which thus decides the order of states. */
static uint64_t state_of(const struct thread *thread) {
  static const long SETS[] = {NT_PRSTATUS, NT_PRFPREG};
  uint64_t digest = 0;
  for (size_t set = 0; set < COUNT_OF(SETS); set++) {
    uint64_t words[128] = {0};
    ptrace(PTRACE_GETREGSET, thread->tid, SETS[set], &(struct iovec){words, sizeof words});
    for (size_t at = 0; at < COUNT_OF(words); at++) digest = mixed(digest + words[at]);
  }
  registers current;
  get_registers(thread->tid, &current);
  return instruction_pointer(&current) << DIGEST_BITS | digest >> (64 - DIGEST_BITS);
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
  else hide_atomic_count(thread->tid, code);
  return stop >> 8 == SIGTRAP;
}

static bool reaches_resting_point(struct thread *thread, int *status) {
  for (int steps = 0; steps < thread->spin.length && step(thread, status); steps++)
    if (state_of(thread) == thread->spin.resting_point) return true;
  return false;
}

/* The shortest cycle in the states without their lowest bits, or 0. */
static int cycle_in(const uint64_t *states, int count, int ignored_bits) {
  for (int length = 1; length <= count / ROUNDS; length++) {
    int at = length;
    while (at < count && (states[at] ^ states[at - length]) >> ignored_bits == 0) at++;
    if (at == count) return length;
  }
  return 0;
}

/* Steps are slow, so long cycles are sought only in later looks. */
static bool finds_cycle(struct thread *thread, int looks, int *status) {
  int longest = looks == 1 ? SHORT_CYCLE_STEPS : MIN(SHORT_CYCLE_STEPS << looks, CYCLE_STEPS_MAX);
  int count = ROUNDS * longest;
  uint64_t states[ROUNDS * CYCLE_STEPS_MAX], lowest = UINT64_MAX;
  bool has_recurred = false;
  for (int at = 0; at < count; at++) {
    if ((at > longest && !has_recurred) || !step(thread, status)) return false;
    states[at] = state_of(thread);
    lowest = MIN(lowest, states[at]);
    has_recurred |= at > 0 && states[at] == states[0];
  }
  int length = cycle_in(states, count, 0);
  thread->spin = (struct spin){.length = length, .resting_point = lowest, .began_at = now()};
  return length > 0 && length <= PASSES_MAX * cycle_in(states, count, DIGEST_BITS);
}

/* The loop may hold a lock that the other thread needs, so each rest is at another point. */
static bool moves_resting_point(struct thread *thread, int *status) {
  for (int steps = draw(RESTING_POINT, now(), thread->id) % thread->spin.length; steps > 0; steps--)
    if (!step(thread, status)) return false;
  thread->spin.resting_point = state_of(thread);
  return true;
}

/* Returns 0 if the thread can run on, GONE if it rests, or else the status with which it has stopped. */
int rest_if_spinning(struct thread *thread, int looks) {
  // A step would take away the handler of a blocked SIGTRAP.
  uint64_t mask = 0;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &(uint64_t){mask & ~SIGNAL_BIT(SIGTRAP)});
  int status = 0;
  bool spins = (thread->spin.has_rested || finds_cycle(thread, looks, &status)) &&
               reaches_resting_point(thread, &status) && moves_resting_point(thread, &status);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
  thread->spin.has_rested = spins;
  if (!spins) return status;
  int64_t spun_ns = now() - thread->spin.began_at;
  if (spun_ns > SPIN_NS_MAX) give_up(SPINS, 0);
  thread->call.number = NO_CALL;
  park(thread, SPINNING, now() + MAX(SHORTEST_REST_NS, MIN(spun_ns / 4, LONGEST_REST_NS)));
  return GONE;
}
