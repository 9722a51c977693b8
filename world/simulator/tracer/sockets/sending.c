/*
 * Emulates write, send, sendfile and their variants on TCP sockets. The bytes go to the simulator's network model at
 * once, and count against the send buffer until it acknowledges them. As on Linux, a write is short only if that is
 * full.
 */

#include "sockets.h"
#include "../disk/disk.h"

/* Linux fills a whole packet even if the buffer is smaller. */
#define BUFFER_BYTES_MIN (2 * ACKNOWLEDGED_BYTES_MIN)
/* A buffer is large on loopback. On Ethernet it begins small and grows. The seed chooses for each connection. */
#define SMALL_BUFFER_BYTES 87040
#define LARGE_BUFFER_BYTES 2626560

static struct bytes outgoing;

void choose_send_buffer(struct socket *socket, bool is_small) {
  if (socket->options.has_fixed_send_bytes) return;
  socket->options.send_bytes = is_small ? SMALL_BUFFER_BYTES : LARGE_BUFFER_BYTES;
}

static int64_t send_space_of(const struct socket *socket) {
  return MAX(0, MAX(socket->options.send_bytes, BUFFER_BYTES_MIN) - socket->unacknowledged);
}

/* Whether poll calls the socket writable. */
bool has_send_space(const struct socket *socket) { return send_space_of(socket) >= socket->unacknowledged / 2; }

void acknowledge_bytes(struct socket *socket, int64_t bytes) {
  // A buffer that has filled up grows to the large size.
  if (!has_send_space(socket)) choose_send_buffer(socket, false);
  socket->unacknowledged -= bytes;
}

void raise_sigpipe(struct thread *thread) {
  syscall(SYS_tgkill, thread->process->pid, thread->tid, SIGPIPE);
  note_signal(thread->process);
}

/* Lets other threads run. Go programs switch only in a few seeds, because an added print then changes the schedule. */
void reschedule_after_send(const struct thread *thread) {
  if (!thread->process->is_go || is_race_seed()) force_reschedule();
}

static void fail_to_send(struct thread *thread, struct socket *socket) {
  if (thread->transferred > 0) return answer_call(thread, thread->transferred);
  int error = socket->error != 0 ? take_error(socket) : EPIPE;
  if (error == EPIPE && !(message_flags(thread) & MSG_NOSIGNAL)) raise_sigpipe(thread);
  answer_call(thread, -error);
}

/* Makes `outgoing` as long as what can be sent now. If that is nothing, it answers or parks the call instead. */
static bool begin_sending(struct thread *thread, struct socket *socket, size_t length) {
  if (socket->state == CONNECTING) await_writable(thread, socket);
  else if (socket->state != CONNECTED || socket->is_write_shut) fail_to_send(thread, socket);
  else if (length == 0) answer_call(thread, thread->transferred);
  else if (send_space_of(socket) == 0) await_writable(thread, socket);
  else {
    size_t sendable = MIN(length, (size_t)send_space_of(socket));
    outgoing.length = 0;
    reserve_bytes(&outgoing, sendable);
    outgoing.length = sendable;
    return true;
  }
  return false;
}

/* `outgoing` holds `copied` of the `length` bytes that the call has yet to send. A negative `copied` is an error. */
static void finish_sending(struct thread *thread, struct socket *socket, ssize_t copied, size_t length) {
  if (copied <= 0) return answer_call(thread, thread->transferred > 0 ? thread->transferred : copied);
  if (check_crash_before_send(thread, socket->peer_node)) return;
  bool has_more = socket->options.is_corked || (message_flags(thread) & MSG_MORE);
  advance_time(SEND_NS);
  record_transfer(thread, IO_SEND, socket->id, outgoing.data, copied);
  memcpy(report_call(SOCKET_CALL_SEND, socket, has_more, 0, copied), outgoing.data, copied);
  socket->unacknowledged += copied;
  thread->transferred += copied;
  if ((size_t)copied < length && send_space_of(socket) == 0) await_writable(thread, socket);
  else answer_call(thread, thread->transferred);
  reschedule_after_send(thread);
  check_crash_after_send(thread, socket->peer_node);
}

void send_buffers(struct thread *thread, struct socket *socket) {
  if (message_flags(thread) & MSG_OOB) return abort_unhandled_call(thread);
  if (message_flags(thread) & MSG_FASTOPEN) return refuse_call(thread, EOPNOTSUPP, "with MSG_FASTOPEN");
  struct buffers buffers;
  int error = load_buffers(thread, thread->transferred, &buffers);
  if (error != 0 || (buffers.length == 0 && call_number(thread) == SYS_writev)) return answer_call(thread, error);
  if (!begin_sending(thread, socket, buffers.length)) return;
  struct iovec local = {outgoing.data, outgoing.length};
  ssize_t copied = process_vm_readv(thread->tid, &local, 1, buffers.parts, buffers.count, 0);
  finish_sending(thread, socket, copied < 0 ? -EFAULT : copied, buffers.length);
}

/* For splice. Answers or parks the call, and returns how many of our bytes it has sent. */
size_t send_bytes(struct thread *thread, struct socket *socket, const char *data, size_t length) {
  int64_t sent_before = thread->transferred;
  if (!begin_sending(thread, socket, length)) return 0;
  memcpy(outgoing.data, data, outgoing.length);
  finish_sending(thread, socket, outgoing.length, length);
  return thread->transferred - sent_before;
}

void send_file(struct thread *thread, struct socket *socket) {
  int file = get_fd_copy(thread->process, argument(thread, 1)).descriptor;
  uint64_t offset_pointer = argument(thread, 2);
  off_t offset = lseek(file, 0, SEEK_CUR);
  struct stat status;
  if (offset_pointer != 0 && !read_memory(thread, offset_pointer, &offset, sizeof offset))
    return answer_call(thread, -EFAULT);
  if (fstat(file, &status) != 0) return answer_call(thread, -EBADF);
  if (!S_ISREG(status.st_mode) || offset < 0) return answer_call(thread, -EINVAL);
  size_t length = MIN(argument(thread, 3) - thread->transferred, (size_t)MAX(0, status.st_size - offset));
  if (length == 0) return answer_call(thread, thread->transferred);
  if (!begin_sending(thread, socket, length)) return;
  ssize_t copied = pread(file, outgoing.data, outgoing.length, offset);
  if (copied < 0) copied = -errno;
  else if (offset_pointer == 0) lseek(file, copied, SEEK_CUR);
  else write_memory(thread, offset_pointer, &(off_t){offset + copied}, sizeof offset);
  finish_sending(thread, socket, copied, length);
}
