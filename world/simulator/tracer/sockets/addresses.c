/*
 * The IPv4 addresses of emulated sockets: which ones a program can use, and how they are copied from and to a tracee's
 * memory, with the errors that Linux gives. It also answers getsockname and getpeername.
 */

#include "sockets.h"

bool is_loopback(uint32_t host) { return host >> 24 == IN_LOOPBACKNET; }

/* Whether it means the program's own host. */
bool is_local(struct address address) {
  return address.host == INADDR_ANY || is_loopback(address.host) || address.host == program->host.address;
}

bool is_in_trial(struct address address) {
  const struct host *host = &program->host;
  return is_local(address) || (has_own_host() && ((address.host ^ host->address) & netmask_of(host->prefix_length)) == 0);
}

/* A packet from a loopback address cannot leave its host. */
bool has_route(const struct socket *socket, struct address destination) {
  return !has_own_host() || !is_loopback(socket->local.host) || is_local(destination);
}

uint32_t choose_source(const struct socket *socket, struct address destination) {
  if (socket->local.host != INADDR_ANY) return socket->local.host;
  bool uses_loopback = !has_own_host() || destination.host == INADDR_ANY || is_loopback(destination.host);
  return uses_loopback ? INADDR_LOOPBACK : program->host.address;
}

/* Returns the family, which is AF_INET or AF_UNSPEC, or an error. */
int read_address(const struct thread *thread, uint64_t pointer, int length, struct address *address) {
  struct sockaddr_in sockaddr = {0};
  if (length < (int)sizeof sockaddr.sin_family || length > (int)sizeof(struct sockaddr_storage)) return -EINVAL;
  if (!read_memory(thread, pointer, &sockaddr, MIN((size_t)length, sizeof sockaddr))) return -EFAULT;
  *address = (struct address){ntohl(sockaddr.sin_addr.s_addr), ntohs(sockaddr.sin_port)};
  if (sockaddr.sin_family == AF_UNSPEC) return AF_UNSPEC;
  if (length < (int)sizeof sockaddr) return -EINVAL;
  return sockaddr.sin_family == AF_INET ? AF_INET : -EAFNOSUPPORT;
}

/* Returns 0 or an error. */
int write_address(const struct thread *thread, uint64_t pointer, uint64_t length_pointer, struct address address) {
  struct sockaddr_in sockaddr = {AF_INET, htons(address.port), {htonl(address.host)}, {0}};
  int capacity, length = sizeof sockaddr;
  if (!read_memory(thread, length_pointer, &capacity, sizeof capacity)) return -EFAULT;
  if (capacity < 0) return -EINVAL;
  if (capacity > 0 && !write_memory(thread, pointer, &sockaddr, MIN(capacity, length))) return -EFAULT;
  return capacity == length || write_memory(thread, length_pointer, &length, sizeof length) ? 0 : -EFAULT;
}

/* A connection is over once both sides have ended it. */
bool has_peer(const struct socket *socket) {
  if (socket->is_udp) return socket->peer.port != 0;
  return socket->state == CONNECTED && !(socket->has_received_fin && socket->is_write_shut);
}

void on_getsockname(struct thread *thread, struct socket *socket) {
  answer_call(thread, write_address(thread, argument(thread, 1), argument(thread, 2), socket->local));
}

void on_getpeername(struct thread *thread, struct socket *socket) {
  if (!has_peer(socket)) return answer_call(thread, -ENOTCONN);
  answer_call(thread, write_address(thread, argument(thread, 1), argument(thread, 2), socket->peer));
}
