/*
 * Keeps the tracer's duplicates of a tracee's file descriptors, which it gets from pidfd_getfd on first use. By polling
 * a duplicate we learn whether the tracee's call would block, and when a parked call can continue.
 */

#include "../tracer.h"
#include "../disk/disk.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>

/* Some kernels call an eventfd a regular file. */
static mode_t type_of(int descriptor, const struct stat *status) {
  struct statfs file_system;
  bool may_be_anonymous = S_ISREG(status->st_mode) && status->st_blocks == 0 && fstatfs(descriptor, &file_system) == 0;
  return may_be_anonymous && file_system.f_type == ANON_INODE_FS_MAGIC ? ANON_INODE_TYPE : status->st_mode & S_IFMT;
}

/* A descriptor that is not open counts as a plain file: calls on it run natively, and fail. */
struct fd_copy get_fd_copy(struct process *process, int descriptor) {
  static const struct fd_copy CLOSED = {.descriptor = -1, .kind = PLAIN_FILE};
  if (descriptor < 0 || descriptor >= DESCRIPTORS_MAX) return CLOSED;
  if ((size_t)descriptor >= process->fd_copy_count) {
    process->fd_copies = xrealloc(process->fd_copies, (descriptor + 1) * sizeof *process->fd_copies);
    while (process->fd_copy_count <= (size_t)descriptor) process->fd_copies[process->fd_copy_count++].kind = NOT_COPIED;
  }
  struct fd_copy *copy = &process->fd_copies[descriptor];
  if (copy->kind != NOT_COPIED) return *copy;
  struct stat status;
  copy->descriptor = syscall(SYS_pidfd_getfd, process->pidfd, descriptor, 0);
  if (copy->descriptor < 0 && errno != EBADF && errno != ESRCH) die("pidfd_getfd");
  if (copy->descriptor < 0 || fstat(copy->descriptor, &status) != 0) return CLOSED;
  // These are the device numbers of /dev/random and /dev/urandom.
  bool is_random = S_ISCHR(status.st_mode) && (status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9));
  copy->type = type_of(copy->descriptor, &status);
  copy->inode = status.st_ino;
  bool is_stream = copy->type == ANON_INODE_TYPE || copy->type == S_IFIFO || copy->type == S_IFSOCK;
  copy->kind = is_random ? RANDOM_DEVICE : is_stream ? STREAM : PLAIN_FILE;
  if (copy->type == S_IFREG && status.st_dev == memfd_device) copy->kind = MEMORY_FILE;
  // A proxy is an eventfd that the program got in place of a timerfd or a signalfd.
  copy->proxy = copy->type == ANON_INODE_TYPE ? find_proxy(process, descriptor) : NULL;
  copy->socket = copy->type == S_IFSOCK ? find_socket_by_inode(copy->inode) : NULL;
  return *copy;
}

/* Our copy would keep a pipe open that the program has closed. */
void drop_fd_copy(struct process *process, size_t descriptor) {
  request_socket_sweep();
  if (descriptor >= process->fd_copy_count || process->fd_copies[descriptor].kind == NOT_COPIED) return;
  struct fd_copy *copy = &process->fd_copies[descriptor];
  EACH(thread, program->threads)
    for (size_t i = 0; thread->state == ON_DESCRIPTORS && i < thread->awaited_count; i++)
      if (thread->awaited[i].fd == copy->descriptor) retry_call(thread);
  note_closed(*copy);
  close(copy->descriptor);
  copy->kind = NOT_COPIED;
}

void drop_fd_copies(struct process *process) {
  for (size_t descriptor = 0; descriptor < process->fd_copy_count; descriptor++) drop_fd_copy(process, descriptor);
  free(process->fd_copies);
  process->fd_copies = NULL;
  process->fd_copy_count = 0;
  request_socket_sweep();
  free_closed_proxies();
}

/* dup2 and dup3 close their second argument. */
void on_close(struct thread *thread) {
  unsigned descriptor = argument(thread, call_number(thread) == SYS_close ? 0 : 1);
  bool is_proxy = program->proxies != NULL && get_fd_copy(thread->process, descriptor).proxy != NULL;
  keep_for_blocked_calls(thread->process, descriptor);
  drop_fd_copy(thread->process, descriptor);
  if (!is_proxy) return;
  answer_call(thread, run_to_syscall_stop(thread));
  free_closed_proxies();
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
    retry_call(thread);
    has_woken = true;
  }
  return has_woken;
}

/* Parks the call until one of the duplicates is ready. Returns false instead if it has timed out. */
bool park_until_ready(struct thread *thread, struct pollfd *copies, size_t count, int64_t timeout_ns,
                      long interrupt_result) {
  /*
   * A zero timeout expires at once, unless the thread is busy-polling: then it is parked, so that virtual time passes.
   */
  bool has_timed_out = thread->is_retrying ? thread->deadline <= now() : timeout_ns == 0 && !count_empty_poll(thread);
  if (has_timed_out && timeout_ns != NEVER) return false;
  // The deadline of a wait is kept when the call is handled again, but this call may not have waited before.
  if (timeout_ns == NEVER) thread->is_retrying = false;
  thread->awaited = memcpy(xrealloc(thread->awaited, count * sizeof *copies), copies, count * sizeof *copies);
  thread->awaited_count = count;
  park_interruptibly(thread, ON_DESCRIPTORS, deadline_after(timeout_ns), interrupt_result);
  return true;
}
