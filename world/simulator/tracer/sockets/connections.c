/*
 * Emulates listen, connect, accept and shutdown on TCP sockets. Each updates the socket's state and is reported to the
 * simulator's network model, which performs the handshake and sends the result back (events.c).
 */

#include "sockets.h"

static void disconnect_socket(struct socket *socket) {
  report_close(socket, true);
  socket->state = UNCONNECTED;
  socket->local = socket->bound;
  socket->read_offset = socket->received.length = 0;
  socket->has_unreported_connect = socket->is_read_shut = socket->is_write_shut = socket->has_received_fin = false;
}

/*
 * A program may reuse a socket that has failed to connect, but the Unix socket behind its descriptor (notifier.c)
 * cannot undo a hang-up. So the descriptor gets a new socket, and the call is handled again.
 */
static void replace_socket(struct thread *thread, struct socket *old) {
  int descriptor = argument(thread, 0), mode = fcntl(get_call_fd(thread).descriptor, F_GETFL);
  struct socket *socket = add_socket(allocate_socket_id(), old->options);
  long temporary = open_notifier(thread, socket, mode & O_NONBLOCK);
  if (temporary < 0) {
    remove_socket(socket);
    return answer_call(thread, temporary);
  }
  socket->local = old->local;
  socket->bound = old->bound;
  old->local = old->bound = (struct address){0};
  long flags = inject_call(thread, (struct call){SYS_fcntl, {descriptor, F_GETFD}});
  inject_call(thread, (struct call){SYS_dup3, {temporary, descriptor, flags & FD_CLOEXEC ? O_CLOEXEC : 0}});
  inject_call(thread, (struct call){SYS_close, {temporary}});
  drop_fd_copy(thread->process, descriptor);
  drop_fd_copy(thread->process, temporary);
  reenter_call(thread);
  if (thread->state != DEAD) handle_socket_call(thread);
}

void listen_socket(struct thread *thread, struct socket *socket) {
  if (socket->state == UNCONNECTED) {
    if (socket->notifier.is_connected) return replace_socket(thread, socket);
    if (!choose_port(socket) || is_in_use(socket, socket->local)) return answer_call(thread, -EADDRINUSE);
    socket->state = LISTENING;
  }
  if (socket->state != LISTENING) return answer_call(thread, -EINVAL);
  report_with_settings(SOCKET_CALL_LISTEN, socket, pack_address(socket->local),
                       MIN((unsigned)argument(thread, 1), BACKLOG_MAX));
  answer_call(thread, 0);
}

/* `timeout_result` is the result if the call may wait no longer. */
static void await_connection(struct thread *thread, struct socket *socket, long timeout_result) {
  int64_t timeout_ns = get_call_timeout(thread, socket, POLLOUT);
  long interrupt_result = timeout_ns == 0 ? timeout_result : timeout_ns == NEVER ? RESTART_SYS : -EINTR;
  struct pollfd awaited = {get_call_fd(thread).descriptor, POLLOUT, 0};
  if (!park_until_ready(thread, &awaited, 1, timeout_ns, interrupt_result)) answer_call(thread, timeout_result);
}

static void begin_connection(struct thread *thread, struct socket *socket, struct address peer) {
  if (!is_in_trial(peer)) {
    report_call(SOCKET_CALL_UNSIMULATED, socket, UNSIMULATED_ADDRESS, pack_address(peer), 0);
    return answer_call(thread, -ENETUNREACH);
  }
  if (!has_route(socket, peer)) return answer_call(thread, -EINVAL);
  if (socket->notifier.is_connected) return replace_socket(thread, socket);
  if (!set_peer(socket, peer)) return answer_call(thread, -EADDRNOTAVAIL);
  socket->state = CONNECTING;
  socket->has_unreported_connect = true;
  report_with_settings(SOCKET_CALL_CONNECT, socket, pack_address(socket->local), pack_address(socket->peer));
  await_connection(thread, socket, -EINPROGRESS);
}

void connect_socket(struct thread *thread, struct socket *socket) {
  struct address peer;
  int family = read_address(thread, argument(thread, 1), argument(thread, 2), &peer);
  if (family < 0) return answer_call(thread, family);
  if (family == AF_UNSPEC) {
    disconnect_socket(socket);
    return answer_call(thread, 0);
  }
  if (socket->state == UNCONNECTED) return begin_connection(thread, socket, peer);
  if (socket->state == CONNECTING)
    return await_connection(thread, socket, thread->is_retrying ? -EINPROGRESS : -EALREADY);
  // The handshake is over. The first connect after it returns its result, and later ones fail.
  if (!socket->has_unreported_connect) return answer_call(thread, -EISCONN);
  socket->has_unreported_connect = false;
  if (has_peer(socket)) return answer_call(thread, 0);
  disconnect_socket(socket);
  answer_call(thread, socket->error != 0 ? -take_error(socket) : -ECONNABORTED);
}

void accept_connection(struct thread *thread, struct socket *listener) {
  int flags = call_number(thread) == SYS_accept4 ? argument(thread, 3) : 0;
  if (listener->state != LISTENING || (flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC))) return answer_call(thread, -EINVAL);
  struct socket *oldest = NULL;
  // The list is ordered newest first, so the last match is the oldest.
  EACH(socket, sockets) if (socket->listener == listener) oldest = socket;
  if (oldest == NULL) return await_readable(thread, listener);
  uint64_t pointer = argument(thread, 1);
  long result = pointer == 0 ? 0 : write_address(thread, pointer, argument(thread, 2), oldest->peer);
  if (result == 0) result = open_notifier(thread, oldest, flags);
  answer_call(thread, result);
  if (result < 0) return;
  oldest->listener = NULL;
  listener->accept_queue_length--;
  report_call(SOCKET_CALL_ACCEPT, listener, oldest->id, 0, 0);
}

void shutdown_socket(struct thread *thread, struct socket *socket) {
  unsigned how = argument(thread, 1);
  if (how > SHUT_RDWR) return answer_call(thread, -EINVAL);
  answer_call(thread, has_peer(socket) || socket->state == LISTENING || socket->state == CONNECTING ? 0 : -ENOTCONN);
  if (socket->state == CONNECTING) socket->error = ECONNRESET;
  if (socket->state == CONNECTING || (socket->state == LISTENING && how != SHUT_WR)) disconnect_socket(socket);
  if (socket->state != CONNECTED && !socket->is_udp) return;
  if (socket->state == CONNECTED && how != SHUT_RD && !socket->is_write_shut)
    report_call(SOCKET_CALL_SHUTDOWN, socket, 0, 0, 0);
  socket->has_unreported_connect = false;
  socket->is_read_shut |= how != SHUT_WR;
  socket->is_write_shut |= how != SHUT_RD;
}
