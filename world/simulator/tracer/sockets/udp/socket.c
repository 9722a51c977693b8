/*
 * What sending and receiving on UDP sockets share. Their addresses are reported to the simulator's network model
 * (servers/network/datagrams.ts), which decides where and when each datagram arrives.
 */

#include "../sockets.h"

/* Call this whenever the socket's own address or its peer may have changed. */
void report_udp_binding(const struct socket *socket) {
  report_call(SOCKET_CALL_BIND_UDP, socket, pack_address(socket->local), pack_address(socket->peer), 0);
}

void bind_udp(struct thread *thread, struct socket *socket) {
  bind_socket(thread, socket);
  report_udp_binding(socket);
}

void connect_udp(struct thread *thread, struct socket *socket) {
  struct address peer;
  int family = read_address(thread, argument(thread, 1), argument(thread, 2), &peer);
  if (family < 0) return answer_call(thread, family);
  if (family != AF_UNSPEC && !has_route(socket, peer)) return answer_call(thread, -EINVAL);
  if (family == AF_UNSPEC) {
    socket->local = socket->bound;
    socket->peer = (struct address){0};
  }
  answer_call(thread, family == AF_UNSPEC || set_peer(socket, peer) ? 0 : -EAGAIN);
  report_udp_binding(socket);
}

void close_udp(struct socket *socket) {
  while (socket->datagrams != NULL) remove_first_datagram(socket);
  socket->local = (struct address){0};
  report_udp_binding(socket);
}

/* How many datagrams the call may transfer. */
int count_messages(const struct thread *thread) {
  return is_batch_call(thread) ? MIN((unsigned)argument(thread, 2), UIO_MAXIOV) : 1;
}

/* The address of the call's current msghdr, or 0 if it has none. A batch counts its messages in `transferred`. */
uint64_t find_msghdr(const struct thread *thread) {
  if (is_batch_call(thread)) return argument(thread, 1) + thread->transferred * sizeof(struct mmsghdr);
  return call_number(thread) == SYS_sendmsg || call_number(thread) == SYS_recvmsg ? argument(thread, 1) : 0;
}

/* Like `load_buffers`, for the call's current message. */
int load_message_buffers(const struct thread *thread, struct buffers *buffers) {
  struct thread single = *thread;
  if (is_batch_call(thread)) single.call = (struct call){SYS_sendmsg, {argument(thread, 0), find_msghdr(thread)}};
  return load_buffers(&single, 0, buffers);
}

/* Takes the current message's length or error. Answers the call, unless it returns true: a batch has more to do. */
bool finish_message(struct thread *thread, long result) {
  if (is_batch_call(thread) && result >= 0) {
    unsigned length = result;
    write_memory(thread, find_msghdr(thread) + offsetof(struct mmsghdr, msg_len), &length, sizeof length);
    if (++thread->transferred < count_messages(thread)) return true;
  }
  answer_call(thread, thread->transferred > 0 ? thread->transferred : result);
  return false;
}
