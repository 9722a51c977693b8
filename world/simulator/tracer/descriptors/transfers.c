/* Reads and writes that may block. Those that can end at once, also with an error, run natively. */

#include "../supervisor.h"

#include <limits.h>
#include <sys/socket.h>

#define RANDOM_BYTES_MAX (1024 * 1024)
/* RWF_NOWAIT, which older headers lack. */
#define NO_WAIT 8

static bool has_message(const struct thread *thread) {
  return call_number(thread) == SYS_recvmsg || call_number(thread) == SYS_sendmsg;
}

bool needs_socket(const struct thread *thread) {
  return has_message(thread) || call_number(thread) == SYS_recvfrom || call_number(thread) == SYS_sendto;
}

static bool has_offset(const struct thread *thread) {
  return call_number(thread) == SYS_preadv2 || call_number(thread) == SYS_pwritev2;
}

int message_flags(const struct thread *thread) {
  if (has_offset(thread)) return argument(thread, 5) & NO_WAIT ? MSG_DONTWAIT : 0;
  return needs_socket(thread) ? argument(thread, has_message(thread) ? 2 : 3) : 0;
}

/* The buffers of a call that reads or writes, without their first `done` bytes. Returns 0 or an error. */
int load_buffers(const struct thread *thread, size_t done, struct buffers *buffers) {
  struct iovec *parts = buffers->parts;
  parts[0] = (struct iovec){(void *)argument(thread, 1), argument(thread, 2)};
  buffers->count = buffers->length = 0;
  size_t count = 1;
  long number = call_number(thread);
  if (has_message(thread) || has_offset(thread) || number == SYS_readv || number == SYS_writev) {
    struct msghdr message = {.msg_iov = parts[0].iov_base, .msg_iovlen = parts[0].iov_len};
    if (has_message(thread) && !read_memory(thread, argument(thread, 1), &message, sizeof message)) return -EFAULT;
    count = message.msg_iovlen;
    if (count > COUNT_OF(buffers->parts)) return has_message(thread) ? -EMSGSIZE : -EINVAL;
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

struct rest rest_after(const struct thread *thread, size_t done) {
  struct buffers buffers;
  load_buffers(thread, done, &buffers);
  return buffers.count == 0 ? (struct rest){0} : (struct rest){buffers.parts[0], buffers.length};
}

bool call_blocks(const struct thread *thread, int mode) {
  return !(mode & O_NONBLOCK) && !(message_flags(thread) & MSG_DONTWAIT);
}

int64_t timeout_of(struct copy copy, short event) {
  struct timeval time = {0};
  int option = event == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO;
  if (copy.type == S_IFSOCK) getsockopt(copy.descriptor, SOL_SOCKET, option, &time, &(socklen_t){sizeof time});
  int64_t ns = MIN(time.tv_sec, INT32_MAX) * SECOND + time.tv_usec * US;
  return ns == 0 ? NEVER : ns;
}

/* For a descriptor that is not ready. A call that has moved some bytes neither fails nor restarts. */
void await_event(struct thread *thread, struct copy copy, short event, int64_t timeout_ns) {
  long done = thread->transferred;
  long interruption = timeout_ns == 0 ? -EAGAIN : timeout_ns == NEVER ? RESTARTS_IF_ASKED : -EINTR;
  struct pollfd awaited = {copy.descriptor, event, 0};
  if (!await_copies(thread, &awaited, 1, timeout_ns, done > 0 ? done : interruption))
    answer(thread, done > 0 ? done : -EAGAIN);
}

static struct call next_call(const struct thread *thread, short event) {
  if (thread->transferred == 0) return thread->call;
  struct iovec next = rest_after(thread, thread->transferred).next;
  long number = event == POLLIN ? SYS_recvfrom : needs_socket(thread) ? SYS_sendto : SYS_write;
  return (struct call){number, {argument(thread, 0), (uint64_t)next.iov_base, next.iov_len, message_flags(thread)}};
}

/* For a call that blocks until all is moved. It runs in pieces that do not block. */
static void transfer_all(struct thread *thread, struct copy copy, short event, int mode) {
  for (;;) {
    fcntl(copy.descriptor, F_SETFL, mode | O_NONBLOCK);
    long result = run_instead(thread, next_call(thread, event));
    if (thread->state == DEAD) return;
    fcntl(copy.descriptor, F_SETFL, mode);
    thread->transferred += MAX(result, 0);
    if (result != -EAGAIN && (result <= 0 || rest_after(thread, thread->transferred).length == 0))
      return answer(thread, thread->transferred > 0 ? thread->transferred : result);
    reenter_call(thread);
    if (result == -EAGAIN) return await_event(thread, copy, event, timeout_of(copy, event));
  }
}

void on_stream_write(struct thread *thread) {
  struct copy copy = copy_of(thread->process, argument(thread, 0));
  if (copy.kind != STREAM) return;
  if (copy.stand_in != NULL) return answer(thread, -EINVAL);
  int mode = fcntl(copy.descriptor, F_GETFL);
  if (!call_blocks(thread, mode)) return;
  bool is_small = thread->transferred == 0 && rest_after(thread, 0).length <= PIPE_BUF / 2;
  if (is_small && is_ready(&(struct pollfd){copy.descriptor, POLLOUT, 0}, 1)) return;
  transfer_all(thread, copy, POLLOUT, mode);
}

static void read_random(struct thread *thread) {
  size_t done = 0;
  for (struct iovec next; done < RANDOM_BYTES_MAX && (next = rest_after(thread, done).next).iov_len > 0;) {
    size_t length = MIN(next.iov_len, RANDOM_BYTES_MAX);
    write_random(thread, (uint64_t)next.iov_base, length);
    done += length;
  }
  answer(thread, done);
}

static bool waits_for_all(const struct thread *thread, struct copy copy) {
  int type = 0;
  if (message_flags(thread) & MSG_WAITALL)
    getsockopt(copy.descriptor, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  return type == SOCK_STREAM && !(message_flags(thread) & MSG_PEEK);
}

/* Whether a read fails or returns nothing, even with no data there. */
static bool ends_at_once(const struct thread *thread, struct copy copy, int mode) {
  if (needs_socket(thread)) return copy.type != S_IFSOCK || (message_flags(thread) & MSG_OOB);
  if ((mode & O_ACCMODE) == O_WRONLY || (has_offset(thread) && (int64_t)argument(thread, 3) != -1)) return true;
  return rest_after(thread, 0).length < (copy.type == 0 ? sizeof(uint64_t) : 1);
}

void on_read(struct thread *thread) {
  struct copy copy = copy_of(thread->process, argument(thread, 0));
  if (copy.kind == RANDOM_DEVICE) return read_random(thread);
  if (copy.kind != STREAM) return;
  if (copy.stand_in != NULL) {
    if (copy.stand_in->timer == NULL) return read_signalfd(thread, copy.stand_in, rest_after(thread, 0).next);
    fire_timers();
    if (take_jump(copy.stand_in->timer)) return answer(thread, -ECANCELED);
  }
  bool needs_all = waits_for_all(thread, copy);
  if (!needs_all && is_ready(&(struct pollfd){copy.descriptor, POLLIN, 0}, 1)) return;
  int mode = fcntl(copy.descriptor, F_GETFL);
  if (needs_all && call_blocks(thread, mode)) return transfer_all(thread, copy, POLLIN, mode);
  if (needs_all || ends_at_once(thread, copy, mode)) return;
  await_event(thread, copy, POLLIN, call_blocks(thread, mode) ? timeout_of(copy, POLLIN) : 0);
}
