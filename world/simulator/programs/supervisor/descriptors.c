/* Calls that wait for descriptors. We ask the kernel, through copies of them, whether the call would block. If not, it runs natively. */

#include "supervisor.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

#define DESCRIPTORS_MAX 65536
#define RANDOM_BYTES_MAX (1024 * 1024)
/* What the kernel turns into EINTR on the way out. */
#define ERESTARTNOHAND 514

/* A descriptor that is not open counts as a plain file: calls on it run natively, and fail. */
struct copy copy_of(struct process *process, int descriptor) {
  static const struct copy CLOSED = {-1, PLAIN_FILE};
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
  // Some kernels call an eventfd a regular file. It has no blocks, and an empty file is always ready, too.
  bool is_plain = S_ISDIR(status.st_mode) || S_ISCHR(status.st_mode) || (S_ISREG(status.st_mode) && status.st_blocks > 0);
  copy->kind = is_random ? RANDOM_DEVICE : is_plain ? PLAIN_FILE : STREAM;
  return *copy;
}

/* Our copy would keep a pipe open that the program has closed. */
static void forget_descriptor(struct process *process, size_t descriptor) {
  if (descriptor >= process->copies_count || process->copies[descriptor].kind == NOT_COPIED) return;
  struct copy *copy = &process->copies[descriptor];
  EACH(thread, program->threads)
    for (size_t at = 0; thread->state == ON_DESCRIPTORS && at < thread->awaited_count; at++)
      if (thread->awaited[at].fd == copy->descriptor) retry(thread);
  close(copy->descriptor);
  copy->kind = NOT_COPIED;
}

void forget_descriptors(struct process *process) {
  for (size_t descriptor = 0; descriptor < process->copies_count; descriptor++) forget_descriptor(process, descriptor);
  free(process->copies);
  process->copies = NULL;
  process->copies_count = 0;
}

/* dup2 and dup3 close their second argument. */
void on_close(struct thread *thread) {
  unsigned descriptor = argument(thread, call_number(thread) == SYS_close ? 0 : 1);
  forget_descriptor(thread->process, descriptor);
  close_timer(thread->process, descriptor);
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

/* Returns true if the call's time is over and nothing is ready. Otherwise the call is parked, or may run natively. */
static bool times_out(struct thread *thread, const struct pollfd *asked, size_t count, int64_t timeout_ns) {
  thread->awaited = resized(thread->awaited, count * sizeof *asked);
  thread->awaited_count = 0;
  for (size_t at = 0; at < count; at++) {
    if (asked[at].fd < 0) continue;
    int copy = copy_of(thread->process, asked[at].fd).descriptor;
    if (copy < 0) return false;
    thread->awaited[thread->awaited_count++] = (struct pollfd){copy, asked[at].events, 0};
  }
  if (is_ready(thread->awaited, thread->awaited_count)) return false;
  if (thread->retries ? thread->deadline <= now() : timeout_ns == 0 && !is_polling(thread)) return true;
  park(thread, ON_DESCRIPTORS, deadline_after(timeout_ns));
  return false;
}

static void read_random(struct thread *thread) {
  struct iovec part = {(void *)argument(thread, 1), argument(thread, 2)};
  if (call_number(thread) == SYS_readv) read_memory(thread, argument(thread, 1), &part, sizeof part);
  size_t length = part.iov_len < RANDOM_BYTES_MAX ? part.iov_len : RANDOM_BYTES_MAX;
  write_random(thread, (uint64_t)part.iov_base, length);
  answer(thread, length);
}

void on_read(struct thread *thread) {
  struct pollfd asked = {argument(thread, 0), POLLIN, 0};
  struct copy copy = copy_of(thread->process, asked.fd);
  if (copy.kind == RANDOM_DEVICE) return read_random(thread);
  if (copy.kind == PLAIN_FILE) return;
  long number = call_number(thread);
  uint64_t flags = number == SYS_recvfrom ? argument(thread, 3) : number == SYS_recvmsg ? argument(thread, 2) : 0;
  bool blocks = !(flags & MSG_DONTWAIT) && !(fcntl(copy.descriptor, F_GETFL) & O_NONBLOCK);
  if (times_out(thread, &asked, 1, blocks ? NEVER : 0)) answer(thread, -EAGAIN);
}

static int64_t milliseconds(int timeout) { return timeout < 0 ? NEVER : timeout * MS; }

void on_epoll_wait(struct thread *thread) {
  struct pollfd asked = {argument(thread, 0), POLLIN, 0};
  if (call_number(thread) == SYS_epoll_pwait) use_mask(thread, argument(thread, 4));
  if (times_out(thread, &asked, 1, milliseconds(argument(thread, 3)))) answer(thread, 0);
}

void on_poll(struct thread *thread) {
  size_t count = (unsigned)argument(thread, 1);
  if (count > DESCRIPTORS_MAX) return answer(thread, -EINVAL);
  struct pollfd asked[count + 1];
  read_memory(thread, argument(thread, 0), asked, count * sizeof *asked);
  bool is_ppoll = call_number(thread) == SYS_ppoll;
  if (is_ppoll) use_mask(thread, argument(thread, 3));
  int64_t timeout = is_ppoll ? read_duration(thread, argument(thread, 2), 1) : milliseconds(argument(thread, 2));
  if (!times_out(thread, asked, count, timeout)) return;
  for (size_t at = 0; at < count; at++) asked[at].revents = 0;
  write_memory(thread, argument(thread, 0), asked, count * sizeof *asked);
  answer(thread, 0);
}

/* select leaves the remaining time in its argument. Run natively, it would take the real time off. */
static void select_without_waiting(struct thread *thread, int64_t timeout_ns, int64_t unit_ns) {
  int64_t left = thread->retries ? thread->asked_deadline - now() : timeout_ns;
  write_duration(thread, argument(thread, 4), 0, unit_ns);
  long result = finish_call(thread);
  write_duration(thread, argument(thread, 4), left > 0 ? left : 0, unit_ns);
  answer(thread, result == -ERESTARTNOHAND ? -EINTR : result);
}

void on_select(struct thread *thread) {
  static const short EVENTS[] = {POLLIN, POLLOUT, POLLPRI};
  size_t limit = (unsigned)argument(thread, 0) < FD_SETSIZE ? (unsigned)argument(thread, 0) : FD_SETSIZE, count = 0;
  struct pollfd asked[COUNT_OF(EVENTS) * FD_SETSIZE];
  for (size_t set = 0; set < COUNT_OF(EVENTS); set++) {
    unsigned char bits[FD_SETSIZE / 8];
    read_memory(thread, argument(thread, 1 + set), bits, (limit + 7) / 8);
    for (size_t descriptor = 0; descriptor < limit; descriptor++)
      if (bits[descriptor / 8] >> descriptor % 8 & 1) asked[count++] = (struct pollfd){descriptor, EVENTS[set], 0};
  }
  uint64_t mask_address = 0;
  if (call_number(thread) == SYS_pselect6) read_memory(thread, argument(thread, 5), &mask_address, sizeof mask_address);
  use_mask(thread, mask_address);
  int64_t unit_ns = call_number(thread) == SYS_select ? US : 1, timeout = read_duration(thread, argument(thread, 4), unit_ns);
  times_out(thread, asked, count, timeout);
  if (thread->state == RUNNABLE && timeout != 0 && timeout != NEVER) select_without_waiting(thread, timeout, unit_ns);
}
