/* The calls that read from a socket. */

#include "sockets.h"

/* The simulator must know when the window opens. This is less than half of the smallest one. */
#define UNREPORTED_BYTES_MAX 1024

static void consume(struct socket *socket, size_t length) {
  socket->read_at += length;
  socket->total_read += length;
  if (socket->total_read - socket->reported_read <= UNREPORTED_BYTES_MAX) return;
  socket->reported_read = socket->total_read;
  report(HAS_READ, socket, socket->total_read, 0, 0);
}

/* TCP tells no sender, and has no control messages. */
static void clear_details(const struct thread *thread) {
  if (call_number(thread) == SYS_recvfrom && argument(thread, 4) != 0)
    write_memory(thread, argument(thread, 5), &(socklen_t){0}, sizeof(socklen_t));
  struct msghdr message;
  if (call_number(thread) != SYS_recvmsg || !read_memory(thread, argument(thread, 1), &message, sizeof message)) return;
  if (message.msg_name != NULL) message.msg_namelen = 0;
  message.msg_controllen = message.msg_flags = 0;
  write_memory(thread, argument(thread, 1), &message, sizeof message);
}

/* Returns how many bytes it has copied, or -1. */
static ssize_t copy_out(const struct thread *thread, const struct socket *socket, const struct buffers *buffers) {
  struct iovec ours = {socket->received.data + socket->read_at, MIN(unread_bytes(socket), buffers->length)};
  if (ours.iov_len == 0 || (message_flags(thread) & MSG_TRUNC)) return ours.iov_len;
  return process_vm_writev(thread->tid, &ours, 1, buffers->parts, buffers->count, 0);
}

/* The error of a read that finds no data, or 0. */
static int error_without_data(struct socket *socket) {
  if (socket->has_peer_ended || socket->is_udp) return 0;
  if (socket->error != 0) return take_error(socket);
  return socket->state == UNCONNECTED || socket->state == LISTENING ? ENOTCONN : 0;
}

void receive_buffers(struct thread *thread, struct socket *socket) {
  int flags = message_flags(thread);
  // A peek begins again after each wait.
  if (flags & MSG_PEEK) thread->transferred = 0;
  socket->awaited_bytes = 0;
  struct buffers buffers;
  int error = load_buffers(thread, thread->transferred, &buffers);
  if (error != 0 || (buffers.length == 0 && !needs_socket(thread))) return answer(thread, error);
  if (flags & (MSG_ERRQUEUE | MSG_OOB)) return answer(thread, flags & MSG_ERRQUEUE ? -EAGAIN : -EINVAL);
  bool has_data = thread->transferred > 0 || unread_bytes(socket) > 0;
  if (!has_data && (error = error_without_data(socket)) != 0) return answer(thread, -error);

  int64_t asked = thread->transferred + buffers.length;
  int64_t needed = flags & MSG_WAITALL ? asked : MIN(asked, socket->options.settings.low_water);
  ssize_t copied = copy_out(thread, socket, &buffers);
  if (copied < 0) return answer(thread, thread->transferred > 0 ? thread->transferred : -EFAULT);
  if (!(flags & MSG_PEEK)) consume(socket, copied);
  if (!(flags & MSG_PEEK) && copied > 0) thread->polls = 0;
  thread->transferred += copied;
  if (has_data || socket->is_read_shut) clear_details(thread);
  bool has_enough = has_data && (thread->transferred >= needed || socket->state != CONNECTED);
  if (has_enough || socket->is_read_shut) return answer(thread, thread->transferred);
  await_arrival(thread, socket);
  if (thread->state == ON_DESCRIPTORS) socket->awaited_bytes = unread_bytes(socket) + 1;
}
