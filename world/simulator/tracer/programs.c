/*
 * The table of programs, indexed by the slot that each request names. A server can end another server's wait without
 * the network: through a Unix socket, a futex, a semaphore or a signal. The reply then lists the woken slot, and the
 * simulator schedules a step for it.
 */

#include "tracer.h"

#include <dirent.h>

struct program *program;
static struct program programs[SLOTS], *programs_end = programs;

void select_program(unsigned slot) {
  program = &programs[slot % SLOTS];
  programs_end = MAX(programs_end, program + 1);
}

void kill_all_programs(void) {
  for (program = programs; program < programs_end; program++) kill_program();
}

/*
 * Iterates over the programs that the current one can affect, including itself: all running servers for a server, and
 * no others for a Maelstrom node. Begin with null.
 */
struct program *next_visible_program(struct program *previous) {
  if (!is_server()) return previous == NULL ? program : NULL;
  for (struct program *next = previous == NULL ? programs : previous + 1; next < programs_end; next++)
    // Only servers and their clients have a machine number, and only running programs have a clock.
    if (next->machine != 0 && next->clock != NULL) return next;
  return NULL;
}

/* Call this when the wait of one of the program's threads has just ended. */
void wake_program(struct program *woken) {
  if (woken == program) end_turn();
  else woken->is_woken = true;
}

/* Lists the slots that the current request has woken, and returns how many they are. */
size_t collect_woken_slots(uint8_t slots[SLOTS]) {
  struct program *waker = program;
  size_t count = 0;
  EACH_VISIBLE_PROGRAM(other) {
    program = other;
    bool may_share_unix_socket = other != waker && waker->has_local_peer && other->has_local_peer;
    if (may_share_unix_socket) other->is_woken |= wake_ready_threads();
    if (other->is_woken) slots[count++] = other - programs;
    other->is_woken = false;
  }
  program = waker;
  return count;
}

/*
 * Runs in a newly forked child. It does not exec until its first step, and would meanwhile hold our duplicates of other
 * programs' descriptors, which would keep their sockets and locks alive.
 */
void close_other_descriptors(void) {
  DIR *directory = opendir("/proc/self/fd");
  if (directory == NULL) return;
  for (struct dirent *entry; (entry = readdir(directory)) != NULL;) {
    int descriptor = atoi(entry->d_name);
    if (descriptor > STDERR_FILENO && descriptor != CLOCK_DESCRIPTOR && descriptor != dirfd(directory))
      close(descriptor);
  }
  closedir(directory);
}
