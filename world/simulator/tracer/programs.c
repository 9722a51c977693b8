/*
 * The programs in their slots. Servers are neighbours: one can end another's wait without the network, through a local
 * socket, a futex, a semaphore or a signal. The reply then names the other, and the simulator gives it a step.
 */

#include "supervisor.h"

#include <dirent.h>

struct program *program;
static struct program programs[SLOTS], *end = programs;

void select_program(unsigned slot) {
  program = &programs[slot % SLOTS];
  end = MAX(end, program + 1);
}

void kill_all_programs(void) {
  for (program = programs; program < end; program++) kill_program();
}

/* Begin with null. The current program is among them, and is the only one unless it is a server. */
struct program *next_neighbour(struct program *previous) {
  if (!is_server()) return previous == NULL ? program : NULL;
  for (struct program *next = previous == NULL ? programs : previous + 1; next < end; next++)
    if (next->machine != 0 && next->clock != NULL) return next;
  return NULL;
}

/* For a program that has a thread whose wait has just ended. */
void wake_program(struct program *woken) {
  if (woken == program) yield_turn();
  else woken->is_woken = true;
}

/* Lists the slots that the current request has woken, and returns how many they are. */
size_t take_woken(uint8_t slots[SLOTS]) {
  struct program *waker = program;
  size_t count = 0;
  EACH_NEIGHBOUR(other) {
    program = other;
    if (other != waker && waker->has_local_peer && other->has_local_peer) other->is_woken |= wake_ready_threads();
    if (other->is_woken) slots[count++] = other - programs;
    other->is_woken = false;
  }
  program = waker;
  return count;
}

/* For a launcher. Until its first step it would hold our copies, and so keep other programs' sockets and locks. */
void close_other_descriptors(void) {
  DIR *all = opendir("/proc/self/fd");
  if (all == NULL) return;
  for (struct dirent *entry; (entry = readdir(all)) != NULL;) {
    int descriptor = atoi(entry->d_name);
    if (descriptor > STDERR_FILENO && descriptor != CLOCK_DESCRIPTOR && descriptor != dirfd(all)) close(descriptor);
  }
  closedir(all);
}
