/*
 * A stub of UDP. Runtimes connect UDP sockets to learn their own address, and that works. Nothing ever arrives. Each
 * send fails and is reported to the simulator, which can then tell the user what the program tried.
 */

#include "sockets.h"

#define DNS_PORT 53
#define QUERY_BYTES_MAX 512

void connect_udp(struct thread *thread, struct socket *socket) {
  struct address peer;
  int family = read_address(thread, argument(thread, 1), argument(thread, 2), &peer);
  if (family < 0) return answer_call(thread, family);
  if (family == AF_INET) return answer_call(thread, set_peer(socket, peer) ? 0 : -EAGAIN);
  socket->local = socket->bound;
  socket->peer = (struct address){0};
  answer_call(thread, 0);
}

/* The call's first buffer, and the address that it gives. */
static struct iovec read_first_buffer(const struct thread *thread, struct address *destination) {
  long number = call_number(thread);
  struct iovec part = {(void *)argument(thread, 1), argument(thread, 2)};
  struct msghdr message = {.msg_iov = number == SYS_writev ? part.iov_base : NULL};
  if (number == SYS_sendmsg || number == SYS_sendmmsg)
    read_memory(thread, argument(thread, 1), &message, sizeof message);
  if (number == SYS_sendto) read_address(thread, argument(thread, 4), argument(thread, 5), destination);
  else read_address(thread, (uint64_t)message.msg_name, message.msg_namelen, destination);
  if (message.msg_iov != NULL) read_memory(thread, (uint64_t)message.msg_iov, &part, sizeof part);
  return part;
}

void send_udp(struct thread *thread, struct socket *socket) {
  struct address destination = socket->peer;
  struct iovec part = read_first_buffer(thread, &destination);
  if (destination.port == 0) return answer_call(thread, -EDESTADDRREQ);
  bool is_for_peers = is_local(destination) || IN_MULTICAST(destination.host) || destination.host == INADDR_BROADCAST;
  enum unsimulated feature = destination.port == DNS_PORT ? UNSIMULATED_DNS
                             : is_for_peers               ? UNSIMULATED_UDP
                                                          : UNSIMULATED_ADDRESS;
  size_t length = feature == UNSIMULATED_DNS ? MIN(part.iov_len, QUERY_BYTES_MAX) : 0;
  read_memory(thread, (uint64_t)part.iov_base,
              report_call(SOCKET_CALL_UNSIMULATED, socket, feature, pack_address(destination), length), length);
  answer_call(thread, -ENETUNREACH);
}

/* For recvmmsg. */
void receive_datagrams(struct thread *thread, struct socket *socket) {
  if (socket->is_read_shut || (argument(thread, 3) & MSG_DONTWAIT)) answer_call(thread, -EAGAIN);
  else await_readable(thread, socket);
}
