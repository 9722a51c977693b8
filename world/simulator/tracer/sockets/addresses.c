/* Addresses as programs give and get them. */

#include "sockets.h"

bool is_local(struct address address) { return address.host == INADDR_ANY || address.host >> 24 == IN_LOOPBACKNET; }

/* Returns the family, which is AF_INET or AF_UNSPEC, or an error. */
int read_address(const struct thread *thread, uint64_t place, int length, struct address *address) {
  struct sockaddr_in given = {0};
  if (length < (int)sizeof given.sin_family || length > (int)sizeof(struct sockaddr_storage)) return -EINVAL;
  if (!read_memory(thread, place, &given, MIN((size_t)length, sizeof given))) return -EFAULT;
  *address = (struct address){ntohl(given.sin_addr.s_addr), ntohs(given.sin_port)};
  if (given.sin_family == AF_UNSPEC) return AF_UNSPEC;
  if (length < (int)sizeof given) return -EINVAL;
  return given.sin_family == AF_INET ? AF_INET : -EAFNOSUPPORT;
}

/* Returns 0 or an error. */
int write_address(const struct thread *thread, uint64_t place, uint64_t length_place, struct address address) {
  struct sockaddr_in shown = {AF_INET, htons(address.port), {htonl(address.host)}, {0}};
  int room, length = sizeof shown;
  if (!read_memory(thread, length_place, &room, sizeof room)) return -EFAULT;
  if (room < 0) return -EINVAL;
  if (room > 0 && !write_memory(thread, place, &shown, MIN(room, length))) return -EFAULT;
  return room == length || write_memory(thread, length_place, &length, sizeof length) ? 0 : -EFAULT;
}

/* A connection is over once both sides have ended it. */
bool has_peer(const struct socket *socket) {
  if (socket->is_udp) return socket->peer.port != 0;
  return socket->state == CONNECTED && !(socket->has_peer_ended && socket->is_write_shut);
}

void get_own_address(struct thread *thread, struct socket *socket) {
  answer(thread, write_address(thread, argument(thread, 1), argument(thread, 2), socket->own));
}

void get_peer_address(struct thread *thread, struct socket *socket) {
  if (!has_peer(socket)) return answer(thread, -ENOTCONN);
  answer(thread, write_address(thread, argument(thread, 1), argument(thread, 2), socket->peer));
}
