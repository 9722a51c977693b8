/* The calls that begin and end TCP connections. */

#include "sockets.h"

#define BACKLOG_MAX 4096u

static void disconnect(struct socket *socket) {
  hang_up(socket, true);
  socket->state = UNCONNECTED;
  socket->own = socket->bound;
  socket->read_at = socket->received.length = 0;
  socket->owes_result = socket->is_read_shut = socket->is_write_shut = socket->has_peer_ended = false;
}

/*
 * A program may try again with a socket that has failed to connect, but a doorbell cannot take back a hang-up. So the
 * descriptor gets a new socket, with which the call begins again.
 */
static void start_anew(struct thread *thread, struct socket *old) {
  int descriptor = argument(thread, 0), mode = fcntl(first_copy(thread).descriptor, F_GETFL);
  struct socket *socket = add_socket(new_socket_id(), old->options);
  long spare = open_doorbell(thread, socket, mode & O_NONBLOCK);
  if (spare < 0) {
    remove_socket(socket);
    return answer(thread, spare);
  }
  socket->own = old->own;
  socket->bound = old->bound;
  old->own = old->bound = (struct address){0};
  long flags = inject_call(thread, (struct call){SYS_fcntl, {descriptor, F_GETFD}});
  inject_call(thread, (struct call){SYS_dup3, {spare, descriptor, flags & FD_CLOEXEC ? O_CLOEXEC : 0}});
  inject_call(thread, (struct call){SYS_close, {spare}});
  forget_descriptor(thread->process, descriptor);
  forget_descriptor(thread->process, spare);
  reenter_call(thread);
  if (thread->state != DEAD) handle_socket_call(thread);
}

void listen_on(struct thread *thread, struct socket *socket) {
  if (socket->state == UNCONNECTED) {
    if (socket->bell.is_wired) return start_anew(thread, socket);
    if (!choose_port(socket) || is_in_use(socket, socket->own)) return answer(thread, -EADDRINUSE);
    socket->state = LISTENING;
  }
  if (socket->state != LISTENING) return answer(thread, -EINVAL);
  report_with_settings(LISTENS, socket, packed(socket->own), MIN((unsigned)argument(thread, 1), BACKLOG_MAX));
  answer(thread, 0);
}

/* `unfinished` is the result if the call may wait no longer. */
static void await_connection(struct thread *thread, struct socket *socket, long unfinished) {
  int64_t timeout_ns = patience_of(thread, socket, POLLOUT);
  long interruption = timeout_ns == 0 ? unfinished : timeout_ns == NEVER ? RESTARTS_IF_ASKED : -EINTR;
  struct pollfd awaited = {first_copy(thread).descriptor, POLLOUT, 0};
  if (!await_copies(thread, &awaited, 1, timeout_ns, interruption)) answer(thread, unfinished);
}

static void begin_connection(struct thread *thread, struct socket *socket, struct address peer) {
  if (!is_local(peer)) {
    report(TRIES_UNSIMULATED, socket, OUTSIDE_ADDRESS, packed(peer), 0);
    return answer(thread, -ENETUNREACH);
  }
  if (socket->bell.is_wired) return start_anew(thread, socket);
  if (!set_peer(socket, peer)) return answer(thread, -EADDRNOTAVAIL);
  socket->state = CONNECTING;
  socket->owes_result = true;
  report_with_settings(CONNECTS, socket, packed(socket->own), packed(socket->peer));
  await_connection(thread, socket, -EINPROGRESS);
}

void connect_socket(struct thread *thread, struct socket *socket) {
  struct address peer;
  int family = read_address(thread, argument(thread, 1), argument(thread, 2), &peer);
  if (family < 0) return answer(thread, family);
  if (family == AF_UNSPEC) {
    disconnect(socket);
    return answer(thread, 0);
  }
  if (socket->state == UNCONNECTED) return begin_connection(thread, socket, peer);
  if (socket->state == CONNECTING) return await_connection(thread, socket, thread->retries ? -EINPROGRESS : -EALREADY);
  if (!socket->owes_result) return answer(thread, -EISCONN);
  socket->owes_result = false;
  if (has_peer(socket)) return answer(thread, 0);
  disconnect(socket);
  answer(thread, socket->error != 0 ? -take_error(socket) : -ECONNABORTED);
}

void accept_from(struct thread *thread, struct socket *listener) {
  int flags = call_number(thread) == SYS_accept4 ? argument(thread, 3) : 0;
  if (listener->state != LISTENING || (flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC))) return answer(thread, -EINVAL);
  struct socket *oldest = NULL;
  EACH(socket, sockets) if (socket->listener == listener) oldest = socket;
  if (oldest == NULL) return await_arrival(thread, listener);
  uint64_t place = argument(thread, 1);
  long result = place == 0 ? 0 : write_address(thread, place, argument(thread, 2), oldest->peer);
  if (result == 0) result = open_doorbell(thread, oldest, flags);
  answer(thread, result);
  if (result < 0) return;
  oldest->listener = NULL;
  listener->waiting--;
  report(ACCEPTS, listener, oldest->id, 0, 0);
}

void shut_down(struct thread *thread, struct socket *socket) {
  unsigned how = argument(thread, 1);
  if (how > SHUT_RDWR) return answer(thread, -EINVAL);
  answer(thread, has_peer(socket) || socket->state == LISTENING || socket->state == CONNECTING ? 0 : -ENOTCONN);
  if (socket->state == CONNECTING) socket->error = ECONNRESET;
  if (socket->state == CONNECTING || (socket->state == LISTENING && how != SHUT_WR)) disconnect(socket);
  if (socket->state != CONNECTED && !socket->is_udp) return;
  if (socket->state == CONNECTED && how != SHUT_RD && !socket->is_write_shut) report(ENDS, socket, 0, 0, 0);
  socket->owes_result = false;
  socket->is_read_shut |= how != SHUT_WR;
  socket->is_write_shut |= how != SHUT_RD;
}
