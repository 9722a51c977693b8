/* A call that waits goes on with its socket when another thread closes the descriptor, or even reuses its number. */

#include "sockets.h"

static struct kept {
  struct kept *next;
  const struct program *owner;
  int thread_id;
  struct copy copy;
} *kept_copies;

static bool is_in_wait(const struct thread *thread) {
  return thread != NULL && (thread->state == ON_DESCRIPTORS || thread->retries);
}

static const struct kept *kept_for(const struct thread *thread) {
  EACH(kept, kept_copies) if (kept->owner == program && kept->thread_id == thread->id) return kept;
  return NULL;
}

/* Our copy of the descriptor with which the call began. */
struct copy first_copy(struct thread *thread) {
  const struct kept *kept = kept_for(thread);
  return kept != NULL ? kept->copy : copy_of(thread->process, argument(thread, 0));
}

/* For a descriptor that is about to be closed. */
void keep_for_blocked_calls(struct process *process, int descriptor) {
  EACH(thread, program->threads) {
    if (thread->process != process || !is_in_wait(thread) || (int)argument(thread, 0) != descriptor) continue;
    if (!takes_socket(thread) || kept_for(thread) != NULL) continue;
    struct kept kept = {kept_copies, program, thread->id, copy_of(process, descriptor)};
    if (kept.copy.socket == NULL) return;
    if ((kept.copy.descriptor = fcntl(kept.copy.descriptor, F_DUPFD_CLOEXEC, 0)) < 0) fail("dup");
    if (thread->state == ON_DESCRIPTORS) thread->awaited[0].fd = kept.copy.descriptor;
    kept_copies = memcpy(resized(NULL, sizeof kept), &kept, sizeof kept);
  }
}

/* Closes the copies whose calls have ended. */
void release_kept_copies(void) {
  for (struct kept **link = &kept_copies, *kept; (kept = *link) != NULL;) {
    if (kept->owner != program || is_in_wait(thread_with_id(kept->thread_id))) link = &kept->next;
    else {
      *link = kept->next;
      close(kept->copy.descriptor);
      free(kept);
      note_closing();
    }
  }
}
