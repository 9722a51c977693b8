/* Runtimes make UDP sockets to learn their own address. Nothing arrives at one, and each send fails and is reported. */

#include "sockets.h"

#define DNS_PORT 53
#define QUERY_BYTES_MAX 512

void connect_udp(struct thread *thread, struct socket *socket) {
  struct address peer;
  int family = read_address(thread, argument(thread, 1), argument(thread, 2), &peer);
  if (family < 0) return answer(thread, family);
  if (family == AF_INET) return answer(thread, set_peer(socket, peer) ? 0 : -EAGAIN);
  socket->own = socket->bound;
  socket->peer = (struct address){0};
  answer(thread, 0);
}

/* The call's first buffer, and the address that it gives. */
static struct iovec first_part(const struct thread *thread, struct address *to) {
  long number = call_number(thread);
  struct iovec part = {(void *)argument(thread, 1), argument(thread, 2)};
  struct msghdr message = {.msg_iov = number == SYS_writev ? part.iov_base : NULL};
  if (number == SYS_sendmsg || number == SYS_sendmmsg)
    read_memory(thread, argument(thread, 1), &message, sizeof message);
  if (number == SYS_sendto) read_address(thread, argument(thread, 4), argument(thread, 5), to);
  else read_address(thread, (uint64_t)message.msg_name, message.msg_namelen, to);
  if (message.msg_iov != NULL) read_memory(thread, (uint64_t)message.msg_iov, &part, sizeof part);
  return part;
}

void send_udp(struct thread *thread, struct socket *socket) {
  struct address to = socket->peer;
  struct iovec part = first_part(thread, &to);
  if (to.port == 0) return answer(thread, -EDESTADDRREQ);
  bool is_for_peers = is_local(to) || IN_MULTICAST(to.host) || to.host == INADDR_BROADCAST;
  enum unsimulated what = to.port == DNS_PORT ? NAME_QUERY : is_for_peers ? DATAGRAM : OUTSIDE_ADDRESS;
  size_t length = what == NAME_QUERY ? MIN(part.iov_len, QUERY_BYTES_MAX) : 0;
  read_memory(thread, (uint64_t)part.iov_base, report(TRIES_UNSIMULATED, socket, what, packed(to), length), length);
  answer(thread, -ENETUNREACH);
}

/* For recvmmsg. */
void receive_datagrams(struct thread *thread, struct socket *socket) {
  if (socket->is_read_shut || (argument(thread, 3) & MSG_DONTWAIT)) answer(thread, -EAGAIN);
  else await_arrival(thread, socket);
}
