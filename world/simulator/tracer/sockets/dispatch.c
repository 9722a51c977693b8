/* Finds the calls that concern TCP and UDP sockets, and hands each to its handler. */

#include "sockets.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

#define TYPE_BITS 0xf

/* How long the call may wait for the event. */
int64_t patience_of(struct thread *thread, const struct socket *socket, short event) {
  struct timeval time = event == POLLIN ? socket->options.receive_timeout : socket->options.send_timeout;
  if (time.tv_sec < 0 || (message_flags(thread) & MSG_DONTWAIT)) return 0;
  if (fcntl(first_copy(thread).descriptor, F_GETFL) & O_NONBLOCK) return 0;
  int64_t ns = MIN(time.tv_sec, INT32_MAX) * SECOND + time.tv_usec * US;
  return ns == 0 ? NEVER : ns;
}

void await_room(struct thread *thread, struct socket *socket) {
  await_event(thread, first_copy(thread), POLLOUT, patience_of(thread, socket, POLLOUT));
}

void await_arrival(struct thread *thread, struct socket *socket) {
  await_event(thread, first_copy(thread), POLLIN, patience_of(thread, socket, POLLIN));
}

static long create_socket(struct thread *thread, int family, int type, int protocol) {
  if (family == AF_INET6) report(TRIES_UNSIMULATED, NULL, IPV6, 0, 0);
  if (family != AF_INET) return -EAFNOSUPPORT;
  int kind = type & TYPE_BITS;
  if (kind != SOCK_STREAM && kind != SOCK_DGRAM) return kind == SOCK_RAW ? -EPERM : -ESOCKTNOSUPPORT;
  if (protocol != 0 && protocol != (kind == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP)) return -EPROTONOSUPPORT;
  struct socket *socket = add_socket(new_socket_id(), default_options());
  socket->is_udp = kind == SOCK_DGRAM;
  long descriptor = open_doorbell(thread, socket, type & ~TYPE_BITS);
  if (descriptor < 0) remove_socket(socket);
  return descriptor;
}

static bool asks_for_count(const struct thread *thread) {
  unsigned request = argument(thread, 1);
  return request == SIOCINQ || request == SIOCOUTQ || request == SIOCOUTQNSD || request == SIOCATMARK;
}

static void tell_count(struct thread *thread, struct socket *socket) {
  unsigned request = argument(thread, 1);
  if (request == SIOCATMARK) return answer_with(thread, 2, &(int){0}, sizeof(int));
  if (socket->state == LISTENING) return answer(thread, -EINVAL);
  int unsent = socket->unacknowledged < ACKNOWLEDGED_BYTES_MIN ? 0 : socket->unacknowledged;
  answer_with(thread, 2, &(int){request == SIOCINQ ? (int)unread_bytes(socket) : unsent}, sizeof(int));
}

static void refuse(struct thread *thread, struct socket *socket) {
  if (socket->is_udp) answer(thread, -EOPNOTSUPP);
  else refuse_call(thread);
}

static const struct {
  socket_handler *tcp, *udp;
} HANDLERS[] = {
    [SYS_bind] = {bind_socket, bind_socket},
    [SYS_listen] = {listen_on, refuse},
    [SYS_accept] = {accept_from, refuse},
    [SYS_accept4] = {accept_from, refuse},
    [SYS_connect] = {connect_socket, connect_udp},
    [SYS_shutdown] = {shut_down, shut_down},
    [SYS_getsockname] = {get_own_address, get_own_address},
    [SYS_getpeername] = {get_peer_address, get_peer_address},
    [SYS_getsockopt] = {get_option, get_option},
    [SYS_setsockopt] = {set_option, set_option},
    [SYS_ioctl] = {tell_count, tell_count},

    [SYS_read] = {receive_buffers, receive_buffers},
    [SYS_readv] = {receive_buffers, receive_buffers},
    [SYS_preadv2] = {receive_buffers, receive_buffers},
    [SYS_recvfrom] = {receive_buffers, receive_buffers},
    [SYS_recvmsg] = {receive_buffers, receive_buffers},
    [SYS_recvmmsg] = {refuse, receive_datagrams},

    [SYS_write] = {send_buffers, send_udp},
    [SYS_writev] = {send_buffers, send_udp},
    [SYS_pwritev2] = {send_buffers, send_udp},
    [SYS_sendto] = {send_buffers, send_udp},
    [SYS_sendmsg] = {send_buffers, send_udp},
    [SYS_sendmmsg] = {refuse, send_udp},
    [SYS_sendfile] = {send_file, send_udp},
};

/* Whether the call is ours if its first argument is one of our sockets. */
bool takes_socket(const struct thread *thread) {
  unsigned long number = call_number(thread);
  return number < COUNT_OF(HANDLERS) && HANDLERS[number].tcp != NULL && (number != SYS_ioctl || asks_for_count(thread));
}

/* For each call of a server. Returns false if it is about something else. */
bool handle_socket_call(struct thread *thread) {
  sweep_sockets();
  unsigned long number = call_number(thread);
  int first = argument(thread, 0);
  if (number == SYS_socket && first != AF_UNIX && first != AF_NETLINK) {
    answer(thread, create_socket(thread, first, argument(thread, 1), argument(thread, 2)));
    return true;
  }
  if (!takes_socket(thread)) return false;
  struct socket *socket = first_copy(thread).socket;
  // Other descriptors tell their counts natively. They do not support sendfile, so programs copy by themselves.
  if (socket == NULL && number == SYS_sendfile) answer(thread, -EINVAL);
  if (socket == NULL) return number == SYS_ioctl || number == SYS_sendfile;
  (socket->is_udp ? HANDLERS[number].udp : HANDLERS[number].tcp)(thread, socket);
  if (thread->state == DEAD) return true;
  // The descriptor may have a new socket by now.
  struct copy copy = first_copy(thread);
  if (copy.socket != NULL) show_state(copy.socket, copy.descriptor);
  return true;
}
