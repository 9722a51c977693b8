/*
 * Picks out a server's system calls that concern emulated TCP and UDP sockets, and passes each to its handler.
 * Afterwards it updates what poll and epoll report for the socket.
 */

#include "sockets.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

#define TYPE_BITS 0xf

/* How long the call may wait for the event. */
int64_t get_call_timeout(struct thread *thread, const struct socket *socket, short event) {
  struct timeval time = event == POLLIN ? socket->options.receive_timeout : socket->options.send_timeout;
  if (time.tv_sec < 0 || (message_flags(thread) & MSG_DONTWAIT)) return 0;
  if (fcntl(get_call_fd(thread).descriptor, F_GETFL) & O_NONBLOCK) return 0;
  int64_t ns = MIN(time.tv_sec, INT32_MAX) * SECOND + time.tv_usec * US;
  return ns == 0 ? NEVER : ns;
}

void await_writable(struct thread *thread, struct socket *socket) {
  await_event(thread, get_call_fd(thread), POLLOUT, get_call_timeout(thread, socket, POLLOUT));
}

void await_readable(struct thread *thread, struct socket *socket) {
  await_event(thread, get_call_fd(thread), POLLIN, get_call_timeout(thread, socket, POLLIN));
}

static long create_socket(struct thread *thread, int family, int type, int protocol) {
  if (family == AF_INET6) report_call(SOCKET_CALL_UNSIMULATED, NULL, UNSIMULATED_IPV6, 0, 0);
  else if (family != AF_INET) note_refusal(thread, EAFNOSUPPORT, "with a family other than IP");
  if (family != AF_INET) return -EAFNOSUPPORT;
  int kind = type & TYPE_BITS;
  if (kind != SOCK_STREAM && kind != SOCK_DGRAM)
    return note_refusal(thread, kind == SOCK_RAW ? EPERM : ESOCKTNOSUPPORT, "for neither a stream nor datagrams");
  if (protocol != 0 && protocol != (kind == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP))
    return note_refusal(thread, EPROTONOSUPPORT, "for neither TCP nor UDP");
  struct socket *socket = add_socket(allocate_socket_id(), default_options(kind == SOCK_DGRAM));
  socket->is_udp = kind == SOCK_DGRAM;
  long descriptor = open_notifier(thread, socket, type & ~TYPE_BITS);
  if (descriptor < 0) remove_socket(socket);
  return descriptor;
}

static bool is_queue_ioctl(const struct thread *thread) {
  unsigned request = argument(thread, 1);
  return request == SIOCINQ || request == SIOCOUTQ || request == SIOCOUTQNSD || request == SIOCATMARK;
}

static void on_queue_ioctl(struct thread *thread, struct socket *socket) {
  unsigned request = argument(thread, 1);
  if (request == SIOCATMARK) return answer_with_data(thread, 2, &(int){0}, sizeof(int));
  if (socket->state == LISTENING) return answer_call(thread, -EINVAL);
  // The simulator acknowledges in batches, so a smaller rest would seem to stay unsent forever.
  int unsent = socket->unacknowledged < ACKNOWLEDGED_BYTES_MIN ? 0 : socket->unacknowledged;
  int unread = socket->datagrams != NULL ? socket->datagrams->length : unread_bytes(socket);
  answer_with_data(thread, 2, &(int){request == SIOCINQ ? unread : unsent}, sizeof(int));
}

static void reject_call(struct thread *thread, struct socket *socket) {
  if (socket->is_udp) answer_call(thread, -EOPNOTSUPP);
  else abort_unhandled_call(thread);
}

static const struct {
  socket_handler *tcp, *udp;
} HANDLERS[] = {
    [SYS_bind] = {bind_socket, bind_udp},
    [SYS_listen] = {listen_socket, reject_call},
    [SYS_accept] = {accept_connection, reject_call},
    [SYS_accept4] = {accept_connection, reject_call},
    [SYS_connect] = {connect_socket, connect_udp},
    [SYS_shutdown] = {shutdown_socket, shutdown_socket},
    [SYS_getsockname] = {on_getsockname, on_getsockname},
    [SYS_getpeername] = {on_getpeername, on_getpeername},
    [SYS_getsockopt] = {get_option, get_option},
    [SYS_setsockopt] = {set_option, set_option},
    [SYS_ioctl] = {on_queue_ioctl, on_queue_ioctl},

    [SYS_read] = {receive_buffers, receive_datagrams},
    [SYS_readv] = {receive_buffers, receive_datagrams},
    [SYS_preadv2] = {receive_buffers, receive_datagrams},
    [SYS_recvfrom] = {receive_buffers, receive_datagrams},
    [SYS_recvmsg] = {receive_buffers, receive_datagrams},
    [SYS_recvmmsg] = {reject_call, receive_datagrams},

    [SYS_write] = {send_buffers, send_datagrams},
    [SYS_writev] = {send_buffers, send_datagrams},
    [SYS_pwritev2] = {send_buffers, send_datagrams},
    [SYS_sendto] = {send_buffers, send_datagrams},
    [SYS_sendmsg] = {send_buffers, send_datagrams},
    [SYS_sendmmsg] = {reject_call, send_datagrams},
    [SYS_sendfile] = {send_file, send_datagrams},
};

/* Whether HANDLERS covers the call, provided that its first argument is an emulated socket. */
bool is_socket_call(const struct thread *thread) {
  unsigned long number = call_number(thread);
  return number < COUNT_OF(HANDLERS) && HANDLERS[number].tcp != NULL && (number != SYS_ioctl || is_queue_ioctl(thread));
}

/* For each call of a server. Returns false if it is about something else. */
bool handle_socket_call(struct thread *thread) {
  sweep_sockets();
  unsigned long number = call_number(thread);
  int family = argument(thread, 0);
  if (number == SYS_socket && family != AF_UNIX && family != AF_NETLINK) {
    answer_call(thread, create_socket(thread, family, argument(thread, 1), argument(thread, 2)));
    return true;
  }
  if (!is_socket_call(thread)) return false;
  struct socket *socket = get_call_fd(thread).socket;
  // On other descriptors the ioctl runs natively.
  if (socket == NULL) return number == SYS_ioctl;
  (socket->is_udp ? HANDLERS[number].udp : HANDLERS[number].tcp)(thread, socket);
  if (thread->state == DEAD) return true;
  // The descriptor may have a new socket by now.
  struct fd_copy copy = get_call_fd(thread);
  if (copy.socket != NULL) sync_readiness(copy.socket, copy.descriptor);
  return true;
}
