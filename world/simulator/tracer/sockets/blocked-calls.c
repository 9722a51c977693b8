/*
 * On Linux, a blocked call keeps its socket even if another thread closes the descriptor or reuses its number. The
 * tracer looks the descriptor up again whenever it retries a parked call, so it retains a duplicate for such calls.
 */

#include "sockets.h"

static struct retained_fd {
  struct retained_fd *next;
  const struct program *owner;
  int thread_id;
  struct fd_copy copy;
} *retained_fds;

static bool is_blocked(const struct thread *thread) {
  return thread != NULL && (thread->state == ON_DESCRIPTORS || thread->is_retrying);
}

static const struct retained_fd *find_retained_fd(const struct thread *thread) {
  EACH(retained, retained_fds) if (retained->owner == program && retained->thread_id == thread->id) return retained;
  return NULL;
}

/* Our copy of the descriptor with which the call began. */
struct fd_copy get_call_fd(struct thread *thread) {
  const struct retained_fd *retained = find_retained_fd(thread);
  if (retained != NULL) return retained->copy;
  struct fd_copy first = get_fd_copy(thread->process, argument(thread, 0));
  bool is_splice_to_socket = call_number(thread) == SYS_splice && first.socket == NULL;
  return is_splice_to_socket ? get_fd_copy(thread->process, argument(thread, 2)) : first;
}

/* Call this before a descriptor is closed. */
void keep_for_blocked_calls(struct process *process, int descriptor) {
  EACH(thread, program->threads) {
    if (thread->process != process || !is_blocked(thread) || (int)argument(thread, 0) != descriptor) continue;
    if (!is_socket_call(thread) || find_retained_fd(thread) != NULL) continue;
    struct retained_fd retained = {retained_fds, program, thread->id, get_fd_copy(process, descriptor)};
    if (retained.copy.socket == NULL) return;
    if ((retained.copy.descriptor = fcntl(retained.copy.descriptor, F_DUPFD_CLOEXEC, 0)) < 0) die("dup");
    if (thread->state == ON_DESCRIPTORS) thread->awaited[0].fd = retained.copy.descriptor;
    retained_fds = memcpy(xrealloc(NULL, sizeof retained), &retained, sizeof retained);
  }
}

static bool is_releasable(const struct retained_fd *retained) {
  return retained->owner == program && !is_blocked(find_thread(retained->thread_id));
}

bool has_releasable_fd(void) {
  EACH(retained, retained_fds) if (is_releasable(retained)) return true;
  return false;
}

/* Closes the copies whose calls have ended. */
void release_retained_fds(void) {
  for (struct retained_fd **link = &retained_fds, *retained; (retained = *link) != NULL;) {
    if (!is_releasable(retained)) link = &retained->next;
    else {
      *link = retained->next;
      close(retained->copy.descriptor);
      free(retained);
      request_socket_sweep();
    }
  }
}
