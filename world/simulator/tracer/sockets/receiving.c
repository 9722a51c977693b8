/*
 * Emulates read, recv and their variants on TCP sockets. They copy from the buffer that the simulator's events
 * have filled (events.c), or park the thread until enough has arrived.
 */

#include "sockets.h"

/*
 * Reads are reported in batches, so that the simulator can reopen the window. This is under half the smallest window.
 */
#define UNREPORTED_BYTES_MAX 1024

void consume_bytes(struct thread *thread, struct socket *socket, size_t length) {
  if (length > 0) record_transfer(thread, IO_RECEIVE, socket->id, socket->received.data + socket->read_offset, length);
  socket->read_offset += length;
  socket->total_read += length;
  if (socket->total_read - socket->reported_read <= UNREPORTED_BYTES_MAX) return;
  socket->reported_read = socket->total_read;
  report_call(SOCKET_CALL_READ, socket, socket->total_read, 0, 0);
}

/* TCP returns no sender address and no control messages. */
static void clear_sender_and_control(const struct thread *thread) {
  if (call_number(thread) == SYS_recvfrom && argument(thread, 4) != 0)
    write_memory(thread, argument(thread, 5), &(socklen_t){0}, sizeof(socklen_t));
  struct msghdr message;
  if (call_number(thread) != SYS_recvmsg || !read_memory(thread, argument(thread, 1), &message, sizeof message)) return;
  if (message.msg_name != NULL) message.msg_namelen = 0;
  message.msg_controllen = message.msg_flags = 0;
  write_memory(thread, argument(thread, 1), &message, sizeof message);
}

/* Returns how many bytes it has copied, or -1. */
static ssize_t copy_to_tracee(const struct thread *thread, const struct socket *socket, const struct buffers *buffers) {
  struct iovec local = {socket->received.data + socket->read_offset, MIN(unread_bytes(socket), buffers->length)};
  if (local.iov_len == 0 || (message_flags(thread) & MSG_TRUNC)) return local.iov_len;
  return process_vm_writev(thread->tid, &local, 1, buffers->parts, buffers->count, 0);
}

/* The error of a read that finds no data, or 0. */
static int error_without_data(struct socket *socket) {
  if (socket->has_received_fin) return 0;
  if (socket->error != 0) return take_error(socket);
  return socket->state == UNCONNECTED || socket->state == LISTENING ? ENOTCONN : 0;
}

/* For splice. Returns how many bytes it has copied, 0 at the end of the stream, or an error such as -EAGAIN. */
long peek_received(struct socket *socket, char *data, size_t length) {
  length = MIN(length, unread_bytes(socket));
  if (length > 0) {
    memcpy(data, socket->received.data + socket->read_offset, length);
    return length;
  }
  int error = error_without_data(socket);
  return error != 0 || socket->is_read_shut ? -error : -EAGAIN;
}

void receive_buffers(struct thread *thread, struct socket *socket) {
  int flags = message_flags(thread);
  // A peek begins again after each wait.
  if (flags & MSG_PEEK) thread->transferred = 0;
  socket->awaited_bytes = 0;
  struct buffers buffers;
  int error = load_buffers(thread, thread->transferred, &buffers);
  if (error != 0 || (buffers.length == 0 && !is_socket_only_call(thread))) return answer_call(thread, error);
  if (flags & (MSG_ERRQUEUE | MSG_OOB)) return answer_call(thread, flags & MSG_ERRQUEUE ? -EAGAIN : -EINVAL);
  bool has_data = thread->transferred > 0 || unread_bytes(socket) > 0;
  if (!has_data && (error = error_without_data(socket)) != 0) return answer_call(thread, -error);

  int64_t requested = thread->transferred + buffers.length;
  int64_t needed = flags & MSG_WAITALL ? requested : MIN(requested, socket->options.settings.low_water);
  ssize_t copied = copy_to_tracee(thread, socket, &buffers);
  if (copied < 0) return answer_call(thread, thread->transferred > 0 ? thread->transferred : -EFAULT);
  if (!(flags & MSG_PEEK)) consume_bytes(thread, socket, copied);
  // A thread that gets data is not busy-polling, and must not be throttled.
  if (!(flags & MSG_PEEK) && copied > 0) thread->empty_polls = 0;
  thread->transferred += copied;
  if (has_data || socket->is_read_shut) clear_sender_and_control(thread);
  bool has_enough = has_data && (thread->transferred >= needed || socket->state != CONNECTED);
  if (has_enough || socket->is_read_shut) return answer_call(thread, thread->transferred);
  await_readable(thread, socket);
  // Wake the parked thread at the next new byte, whatever SO_RCVLOWAT is, and not for bytes that it has peeked at.
  if (thread->state == ON_DESCRIPTORS) socket->awaited_bytes = unread_bytes(socket) + 1;
}
