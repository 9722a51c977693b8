/*
 * Detects spin loops. A thread may wait for another without any system call, and would wait forever because only one
 * thread runs. When a thread has run for long, the watchdog stops it, and we single-step it. If its register states
 * form a cycle, it is parked for a while so that others can run.
 *
 * Real time decides when we check, so a check must not affect the execution. A spinning thread is first stepped to the
 * lowest state of its cycle, which is the same in every run; any other thread just continues. A loop that counts has no
 * cycle, even if it counts in memory, because the count shows in the flags. The exception is an atomic counter that the
 * loop never reads, such as MongoDB's count of the uses of a lock. Its value differs between runs.
 */

#include "../tracer.h"

#define SHORT_CYCLE_STEPS 256
#define CYCLE_STEPS_MAX 4096
/* A cycle must be seen this often. */
#define ROUNDS 3
/* How often a cycle may pass through its loop. The flags of a count recur too, but only after many more passes. */
#define PASSES_MAX 4
/* The thread often stops just after an atomic instruction, whose flags are still set for a few steps. */
#define SETTLING_STEPS 32
#define DIGEST_BITS 40
#define PARK_NS_MIN (100 * US)
#define PARK_NS_MAX (200 * MS)
#define SPIN_NS_MAX (60 * SECOND)
/* The number of the kernel's restart codes, from RESTART_SYS down. With one of them, a step would rerun a call. */
#define RESTART_RESULTS 5

/* A digest of the registers. It begins with the address of the instruction, which thus decides the order of states. */
static uint64_t digest_registers(const struct thread *thread) {
  static const long SETS[] = {NT_PRSTATUS, NT_PRFPREG};
  uint64_t digest = 0;
  for (size_t set = 0; set < COUNT_OF(SETS); set++) {
    uint64_t words[128] = {0};
    ptrace(PTRACE_GETREGSET, thread->tid, SETS[set], &(struct iovec){words, sizeof words});
    for (size_t i = 0; i < COUNT_OF(words); i++) digest = mix64(digest + words[i]);
  }
  registers current;
  get_registers(thread->tid, &current);
  return instruction_pointer(&current) << DIGEST_BITS | digest >> (64 - DIGEST_BITS);
}

/* Runs one instruction. If something else stops the thread, `status` tells what. */
static bool single_step(struct thread *thread, int *status) {
  registers current;
  uint32_t code;
  get_registers(thread->tid, &current);
  read_memory(thread, instruction_pointer(&current), &code, sizeof code);
  long result = result_of(&current);
  bool may_restart_call = result <= RESTART_SYS && result > RESTART_SYS - RESTART_RESULTS;
  if (!can_single_step(code, &current) || may_restart_call) return false;
  int free_id_calls = program->clock->free_id_calls;
  int stop = run_until_stop(thread, PTRACE_SINGLESTEP);
  if (!is_stopped_by(stop, SIGTRAP)) *status = stop;
  else clear_step_flags(thread->tid, code);
  // A loop that asks for an id makes a system call, even without a stop. The scheduler counts those.
  return is_stopped_by(stop, SIGTRAP) && program->clock->free_id_calls == free_id_calls;
}

static bool step_to_park_point(struct thread *thread, int *status) {
  for (int steps = 0; steps < thread->spin.length && single_step(thread, status); steps++)
    if (digest_registers(thread) == thread->spin.park_point) return true;
  return false;
}

/* Returns the shortest period of the states, ignoring their lowest bits, or 0 if there is none. */
static int find_period(const uint64_t *states, int count, int ignored_bits) {
  for (int length = 1; length <= count / ROUNDS; length++) {
    int i = length;
    while (i < count && (states[i] ^ states[i - length]) >> ignored_bits == 0) i++;
    if (i == count) return length;
  }
  return 0;
}

/* Single-stepping is slow, so only later checks search for long cycles. */
static bool detect_cycle(struct thread *thread, int spin_checks, int *status) {
  int longest = spin_checks == 1 ? SHORT_CYCLE_STEPS : MIN(SHORT_CYCLE_STEPS << spin_checks, CYCLE_STEPS_MAX);
  int count = ROUNDS * longest;
  uint64_t states[ROUNDS * CYCLE_STEPS_MAX], lowest = UINT64_MAX;
  bool has_recurred = false;
  for (int i = 0; i < SETTLING_STEPS; i++)
    if (!single_step(thread, status)) return false;
  for (int i = 0; i < count; i++) {
    if ((i > longest && !has_recurred) || !single_step(thread, status)) return false;
    states[i] = digest_registers(thread);
    lowest = MIN(lowest, states[i]);
    has_recurred |= i > 0 && states[i] == states[0];
  }
  int length = find_period(states, count, 0);
  thread->spin = (struct spin){.length = length, .park_point = lowest, .began_at = now()};
  // Without their DIGEST_BITS, the states are instruction addresses, whose period is one pass through the loop.
  return length > 0 && length <= PASSES_MAX * find_period(states, count, DIGEST_BITS);
}

/* The loop may hold a lock that the other thread needs, so the thread is parked at a newly drawn point each time. */
static bool move_park_point(struct thread *thread, int *status) {
  for (int steps = draw(DRAW_PARK_POINT, now(), thread->id) % thread->spin.length; steps > 0; steps--)
    if (!single_step(thread, status)) return false;
  thread->spin.park_point = digest_registers(thread);
  return true;
}

/* Returns 0 if the thread can continue, NO_STOP if it was parked, or else the status with which it has stopped. */
int park_if_spinning(struct thread *thread, int spin_checks) {
  // If SIGTRAP is blocked, a single step resets its handler.
  uint64_t mask = 0;
  ptrace(PTRACE_GETSIGMASK, thread->tid, sizeof mask, &mask);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &(uint64_t){mask & ~SIGNAL_BIT(SIGTRAP)});
  int status = 0;
  bool is_spinning = (thread->spin.was_parked || detect_cycle(thread, spin_checks, &status)) &&
                     step_to_park_point(thread, &status) && move_park_point(thread, &status);
  ptrace(PTRACE_SETSIGMASK, thread->tid, sizeof mask, &mask);
  thread->spin.was_parked = is_spinning;
  if (!is_spinning) return status;
  int64_t spun_ns = now() - thread->spin.began_at;
  if (spun_ns > SPIN_NS_MAX) end_program_with(OUTCOME_SPINS, 0);
  thread->call.number = NO_CALL;
  park_thread(thread, SPINNING, now() + MAX(PARK_NS_MIN, MIN(spun_ns / 4, PARK_NS_MAX)));
  return NO_STOP;
}
