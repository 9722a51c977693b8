/*
 * Handles reads and writes that may block, on pipes, Unix sockets and eventfds, and reads of /dev/urandom. If a call
 * can finish at once, even with an error, the handler just returns and the kernel runs it. Otherwise the thread is
 * parked until the descriptor is ready.
 */

#include "../tracer.h"

#include <limits.h>
#include <sys/socket.h>

#define RANDOM_BYTES_MAX (1024 * 1024)
/* RWF_NOWAIT, which older headers lack. */
#define NO_WAIT 8

static bool has_msghdr(const struct thread *thread) {
  return call_number(thread) == SYS_recvmsg || call_number(thread) == SYS_sendmsg;
}

bool is_batch_call(const struct thread *thread) {
  return call_number(thread) == SYS_recvmmsg || call_number(thread) == SYS_sendmmsg;
}

bool is_socket_only_call(const struct thread *thread) {
  long number = call_number(thread);
  return has_msghdr(thread) || is_batch_call(thread) || number == SYS_recvfrom || number == SYS_sendto;
}

static bool has_offset(const struct thread *thread) {
  return call_number(thread) == SYS_preadv2 || call_number(thread) == SYS_pwritev2;
}

int message_flags(const struct thread *thread) {
  if (has_offset(thread)) return argument(thread, 5) & NO_WAIT ? MSG_DONTWAIT : 0;
  return is_socket_only_call(thread) ? argument(thread, has_msghdr(thread) ? 2 : 3) : 0;
}

/* The buffers of a call that reads or writes, without their first `done` bytes. Returns 0 or an error. */
int load_buffers(const struct thread *thread, size_t done, struct buffers *buffers) {
  struct iovec *parts = buffers->parts;
  parts[0] = (struct iovec){(void *)argument(thread, 1), argument(thread, 2)};
  buffers->count = buffers->length = 0;
  size_t count = 1;
  long number = call_number(thread);
  if (has_msghdr(thread) || has_offset(thread) || number == SYS_readv || number == SYS_writev) {
    struct msghdr message = {.msg_iov = parts[0].iov_base, .msg_iovlen = parts[0].iov_len};
    if (has_msghdr(thread) && !read_memory(thread, argument(thread, 1), &message, sizeof message)) return -EFAULT;
    count = message.msg_iovlen;
    if (count > COUNT_OF(buffers->parts)) return has_msghdr(thread) ? -EMSGSIZE : -EINVAL;
    if (count > 0 && !read_memory(thread, (uint64_t)message.msg_iov, parts, count * sizeof *parts)) return -EFAULT;
  }
  for (const struct iovec *part = parts; part < parts + count; part++) {
    size_t skipped = MIN(done, part->iov_len), left = part->iov_len - skipped;
    done -= skipped;
    if (left > 0) parts[buffers->count++] = (struct iovec){(char *)part->iov_base + skipped, left};
    buffers->length += left;
  }
  return 0;
}

struct remainder find_remainder(const struct thread *thread, size_t done) {
  struct buffers buffers;
  load_buffers(thread, done, &buffers);
  return buffers.count == 0 ? (struct remainder){0} : (struct remainder){buffers.parts[0], buffers.length};
}

bool is_blocking_call(const struct thread *thread, int file_flags) {
  return !(file_flags & O_NONBLOCK) && !(message_flags(thread) & MSG_DONTWAIT);
}

int64_t get_socket_timeout(struct fd_copy copy, short event) {
  struct timeval time = {0};
  int option = event == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO;
  if (copy.type == S_IFSOCK) getsockopt(copy.descriptor, SOL_SOCKET, option, &time, &(socklen_t){sizeof time});
  int64_t ns = MIN(time.tv_sec, INT32_MAX) * SECOND + time.tv_usec * US;
  return ns == 0 ? NEVER : ns;
}

/* Parks the call until the descriptor is ready. A call that has transferred some bytes neither fails nor restarts. */
void await_event(struct thread *thread, struct fd_copy copy, short event, int64_t timeout_ns) {
  long done = thread->transferred;
  long interrupt_result = timeout_ns == 0 ? -EAGAIN : timeout_ns == NEVER ? RESTART_SYS : -EINTR;
  struct pollfd awaited = {copy.descriptor, event, 0};
  if (!park_until_ready(thread, &awaited, 1, timeout_ns, done > 0 ? done : interrupt_result))
    answer_call(thread, done > 0 ? done : -EAGAIN);
}

static struct call build_next_call(const struct thread *thread, short event) {
  if (thread->transferred == 0) return thread->call;
  struct iovec next = find_remainder(thread, thread->transferred).next;
  long number = event == POLLIN ? SYS_recvfrom : is_socket_only_call(thread) ? SYS_sendto : SYS_write;
  return (struct call){number, {argument(thread, 0), (uint64_t)next.iov_base, next.iov_len, message_flags(thread)}};
}

/* Runs a call that would block until everything is transferred, as a series of non-blocking calls. */
static void transfer_all(struct thread *thread, struct fd_copy copy, short event, int file_flags) {
  for (;;) {
    fcntl(copy.descriptor, F_SETFL, file_flags | O_NONBLOCK);
    long result = run_substitute(thread, build_next_call(thread, event));
    if (thread->state == DEAD) return;
    fcntl(copy.descriptor, F_SETFL, file_flags);
    thread->transferred += MAX(result, 0);
    bool is_finished = result != -EAGAIN && (result <= 0 || find_remainder(thread, thread->transferred).length == 0);
    if (is_finished) return answer_call(thread, thread->transferred > 0 ? thread->transferred : result);
    reenter_call(thread);
    if (result == -EAGAIN) return await_event(thread, copy, event, get_socket_timeout(copy, event));
  }
}

void on_stream_write(struct thread *thread) {
  struct fd_copy copy = get_fd_copy(thread->process, argument(thread, 0));
  if (copy.kind != STREAM) return;
  // A proxy stands for a timerfd or a signalfd, and neither can be written.
  if (copy.proxy != NULL) return answer_call(thread, -EINVAL);
  int file_flags = fcntl(copy.descriptor, F_GETFL);
  if (!is_blocking_call(thread, file_flags)) return;
  // A writable descriptor takes a small write whole, so the kernel can run it without blocking.
  bool is_small = thread->transferred == 0 && find_remainder(thread, 0).length <= PIPE_BUF / 2;
  if (is_small && is_ready(&(struct pollfd){copy.descriptor, POLLOUT, 0}, 1)) return;
  transfer_all(thread, copy, POLLOUT, file_flags);
}

static void read_random(struct thread *thread) {
  size_t done = 0;
  for (struct iovec next; done < RANDOM_BYTES_MAX && (next = find_remainder(thread, done).next).iov_len > 0;) {
    size_t length = MIN(next.iov_len, RANDOM_BYTES_MAX);
    write_random(thread, (uint64_t)next.iov_base, length);
    done += length;
  }
  answer_call(thread, done);
}

static bool is_waitall_read(const struct thread *thread, struct fd_copy copy) {
  int type = 0;
  if (message_flags(thread) & MSG_WAITALL)
    getsockopt(copy.descriptor, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  return type == SOCK_STREAM && !(message_flags(thread) & MSG_PEEK);
}

/* Whether a read fails or returns nothing, even with no data there. */
static bool is_immediate_read(const struct thread *thread, struct fd_copy copy, int file_flags) {
  if (is_socket_only_call(thread)) return copy.type != S_IFSOCK || (message_flags(thread) & MSG_OOB);
  if ((file_flags & O_ACCMODE) == O_WRONLY || (has_offset(thread) && (int64_t)argument(thread, 3) != -1)) return true;
  // An eventfd rejects a buffer that is shorter than its counter.
  return find_remainder(thread, 0).length < (copy.type == ANON_INODE_TYPE ? sizeof(uint64_t) : 1);
}

void on_read(struct thread *thread) {
  struct fd_copy copy = get_fd_copy(thread->process, argument(thread, 0));
  if (copy.kind == RANDOM_DEVICE) return read_random(thread);
  if (copy.kind != STREAM) return;
  if (copy.proxy != NULL) {
    if (copy.proxy->timer == NULL) return read_signalfd(thread, copy.proxy, find_remainder(thread, 0).next);
    fire_timers();
    if (consume_clock_jump(copy.proxy->timer)) return answer_call(thread, -ECANCELED);
  }
  bool needs_all = is_waitall_read(thread, copy);
  if (!needs_all && is_ready(&(struct pollfd){copy.descriptor, POLLIN, 0}, 1)) return;
  int file_flags = fcntl(copy.descriptor, F_GETFL);
  if (needs_all && is_blocking_call(thread, file_flags)) return transfer_all(thread, copy, POLLIN, file_flags);
  if (needs_all || is_immediate_read(thread, copy, file_flags)) return;
  await_event(thread, copy, POLLIN, is_blocking_call(thread, file_flags) ? get_socket_timeout(copy, POLLIN) : 0);
}
