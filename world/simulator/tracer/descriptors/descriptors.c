/* Our copies of a program's descriptors. Through them we ask the kernel whether a call would block. */

#include "../supervisor.h"
#include "../disk/disk.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>

/* Some kernels call an eventfd a regular file. */
static mode_t type_of(int descriptor, const struct stat *status) {
  struct statfs system;
  bool is_doubtful = S_ISREG(status->st_mode) && status->st_blocks == 0 && fstatfs(descriptor, &system) == 0;
  return is_doubtful && system.f_type == ANON_INODE_FS_MAGIC ? 0 : status->st_mode & S_IFMT;
}

/* A descriptor that is not open counts as a plain file: calls on it run natively, and fail. */
struct copy copy_of(struct process *process, int descriptor) {
  static const struct copy CLOSED = {.descriptor = -1, .kind = PLAIN_FILE};
  if (descriptor < 0 || descriptor >= DESCRIPTORS_MAX) return CLOSED;
  if ((size_t)descriptor >= process->copies_count) {
    process->copies = resized(process->copies, (descriptor + 1) * sizeof *process->copies);
    while (process->copies_count <= (size_t)descriptor) process->copies[process->copies_count++].kind = NOT_COPIED;
  }
  struct copy *copy = &process->copies[descriptor];
  if (copy->kind != NOT_COPIED) return *copy;
  struct stat status;
  copy->descriptor = syscall(SYS_pidfd_getfd, process->pidfd, descriptor, 0);
  if (copy->descriptor < 0 && errno != EBADF && errno != ESRCH) fail("pidfd_getfd");
  if (copy->descriptor < 0 || fstat(copy->descriptor, &status) != 0) return CLOSED;
  bool is_random = S_ISCHR(status.st_mode) && (status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9));
  copy->type = type_of(copy->descriptor, &status);
  copy->inode = status.st_ino;
  bool is_stream = copy->type == 0 || copy->type == S_IFIFO || copy->type == S_IFSOCK;
  copy->kind = is_random ? RANDOM_DEVICE : is_stream ? STREAM : PLAIN_FILE;
  copy->stand_in = copy->type == 0 ? stand_in_at(process, descriptor) : NULL;
  copy->socket = copy->type == S_IFSOCK ? socket_with_inode(copy->inode) : NULL;
  return *copy;
}

/* Our copy would keep a pipe open that the program has closed. */
void forget_descriptor(struct process *process, size_t descriptor) {
  note_closing();
  if (descriptor >= process->copies_count || process->copies[descriptor].kind == NOT_COPIED) return;
  struct copy *copy = &process->copies[descriptor];
  EACH(thread, program->threads)
    for (size_t at = 0; thread->state == ON_DESCRIPTORS && at < thread->awaited_count; at++)
      if (thread->awaited[at].fd == copy->descriptor) retry(thread);
  note_closed(*copy);
  close(copy->descriptor);
  copy->kind = NOT_COPIED;
}

void forget_descriptors(struct process *process) {
  for (size_t descriptor = 0; descriptor < process->copies_count; descriptor++) forget_descriptor(process, descriptor);
  free(process->copies);
  process->copies = NULL;
  process->copies_count = 0;
  note_closing();
  sweep_stand_ins();
}

/* dup2 and dup3 close their second argument. */
void on_close(struct thread *thread) {
  unsigned descriptor = argument(thread, call_number(thread) == SYS_close ? 0 : 1);
  bool is_stand_in = program->stand_ins != NULL && copy_of(thread->process, descriptor).stand_in != NULL;
  keep_for_blocked_calls(thread->process, descriptor);
  forget_descriptor(thread->process, descriptor);
  if (!is_stand_in) return;
  answer(thread, finish_call(thread));
  sweep_stand_ins();
}

bool is_ready(struct pollfd *descriptors, size_t count) {
  int ready;
  while ((ready = poll(descriptors, count, 0)) < 0 && errno == EINTR) continue;
  return ready != 0;
}

bool wake_ready_threads(void) {
  bool has_woken = false;
  EACH(thread, program->threads) {
    if (thread->state != ON_DESCRIPTORS || !is_ready(thread->awaited, thread->awaited_count)) continue;
    retry(thread);
    has_woken = true;
  }
  return has_woken;
}

/* Parks the call until one of the copies is ready. Returns false instead if its time is over. */
bool await_copies(struct thread *thread, struct pollfd *copies, size_t count, int64_t timeout_ns, long interruption) {
  bool is_over = thread->retries ? thread->deadline <= now() : timeout_ns == 0 && !keeps_polling(thread);
  if (is_over && timeout_ns != NEVER) return false;
  // The deadline of a wait is kept when the call is handled again, but this call may not have waited before.
  if (timeout_ns == NEVER) thread->retries = false;
  thread->awaited = memcpy(resized(thread->awaited, count * sizeof *copies), copies, count * sizeof *copies);
  thread->awaited_count = count;
  park_interruptibly(thread, ON_DESCRIPTORS, deadline_after(timeout_ns), interruption);
  return true;
}
