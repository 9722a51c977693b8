/*
 * Emulates write, send, sendmmsg and their variants on UDP sockets. A send never blocks: the datagram goes to the
 * simulator's network model at once.
 */

#include "../sockets.h"
#include "../../disk/disk.h"

#define DATAGRAM_BYTES_MAX 65507
#define DNS_PORT 53
#define QUERY_BYTES_MAX 512

/* Returns 0 or an error. */
static int read_destination(const struct thread *thread, const struct msghdr *message, struct address *destination) {
  bool is_sendto = call_number(thread) == SYS_sendto;
  uint64_t name = is_sendto ? argument(thread, 4) : (uint64_t)message->msg_name;
  int length = is_sendto ? argument(thread, 5) : MIN(message->msg_namelen, sizeof(struct sockaddr_storage));
  if (name == 0 || (length == 0 && !is_sendto)) return destination->port == 0 ? -EDESTADDRREQ : 0;
  int family = read_address(thread, name, length, destination);
  return family < 0 ? family : destination->port == 0 ? -EINVAL : 0;
}

/* IP_PKTINFO may choose the source. Others, such as IP_TOS, have no effect here. Returns 0 or an error. */
static int read_control_messages(const struct thread *thread, const struct msghdr *message, struct address *source) {
  struct cmsghdr part;
  for (size_t offset = 0; offset + sizeof part <= message->msg_controllen; offset += CMSG_ALIGN(part.cmsg_len)) {
    uint64_t address = (uint64_t)message->msg_control + offset;
    if (!read_memory(thread, address, &part, sizeof part)) return -EFAULT;
    if (part.cmsg_len < sizeof part || part.cmsg_len > message->msg_controllen - offset) return -EINVAL;
    if (part.cmsg_level == IPPROTO_UDP) return note_refusal(thread, EIO, "with UDP_SEGMENT");
    if (part.cmsg_level != SOL_IP || part.cmsg_type != IP_PKTINFO) continue;
    struct in_pktinfo info;
    read_memory(thread, address + sizeof part, &info, sizeof info);
    if (info.ipi_spec_dst.s_addr != INADDR_ANY) source->host = ntohl(info.ipi_spec_dst.s_addr);
  }
  return 0;
}

/* Fills in the call's current datagram, apart from the source's port. Returns 0 or an error. */
static int load_datagram(const struct thread *thread, const struct socket *socket, struct datagram *datagram) {
  struct buffers buffers;
  struct msghdr message;
  read_memory(thread, find_msghdr(thread), &message, sizeof message);
  datagram->destination = socket->peer;
  int error = load_message_buffers(thread, &buffers);
  if (error == 0) error = read_destination(thread, &message, &datagram->destination);
  if (error == 0 && !has_route(socket, datagram->destination)) error = -EINVAL;
  datagram->source.host = choose_source(socket, datagram->destination);
  if (error == 0) error = read_control_messages(thread, &message, &datagram->source);
  if (error != 0) return error;
  if (buffers.length > DATAGRAM_BYTES_MAX) return -EMSGSIZE;
  if (datagram->destination.host == INADDR_ANY) datagram->destination.host = datagram->source.host;
  datagram->length = buffers.length;
  struct iovec local = {datagram->bytes, datagram->length};
  ssize_t copied = process_vm_readv(thread->tid, &local, 1, buffers.parts, buffers.count, 0);
  return copied == (ssize_t)datagram->length ? 0 : -EFAULT;
}

/* A query that was only dropped would keep the resolver waiting for its timeouts. */
static int refuse_dns_query(const struct socket *socket, const struct datagram *query) {
  size_t length = MIN(query->length, QUERY_BYTES_MAX);
  memcpy(report_call(SOCKET_CALL_UNSIMULATED, socket, UNSIMULATED_DNS, pack_address(query->destination), length),
         query->bytes, length);
  return -ENETUNREACH;
}

/* The node that has this address, as crash points number it. The sender's own number stands for nobody. */
static int find_receiving_node(struct address address) {
  EACH(other, sockets) {
    bool is_on_host = is_local(address) ? is_on_same_host(other->owner) : other->owner->host.address == address.host;
    bool has_address = other->local.host == address.host || other->local.host == INADDR_ANY;
    if (other->is_udp && is_on_host && has_address && other->local.port == address.port)
      return node_number_of(other->owner);
  }
  return program->machine;
}

static void emit_datagram(struct thread *thread, const struct socket *socket, const struct datagram *datagram) {
  int receiver = find_receiving_node(datagram->destination);
  if (check_crash_before_send(thread, receiver)) return;
  advance_time(SEND_NS);
  memcpy(report_call(SOCKET_CALL_SEND_DATAGRAM, socket, pack_address(datagram->source),
                     pack_address(datagram->destination), datagram->length),
         datagram->bytes, datagram->length);
  record_transfer(thread, IO_SEND, socket->id, datagram->bytes, datagram->length);
  reschedule_after_send(thread);
  check_crash_after_send(thread, receiver);
}

/* Sends the call's current message. Returns its length or an error. */
static long send_datagram(struct thread *thread, struct socket *socket) {
  static struct datagram *datagram;
  if (datagram == NULL) datagram = xrealloc(NULL, sizeof *datagram + DATAGRAM_BYTES_MAX);
  int error = load_datagram(thread, socket, datagram);
  if (error != 0 || (datagram->length == 0 && call_number(thread) == SYS_writev)) return error;
  if (datagram->destination.port == DNS_PORT) return refuse_dns_query(socket, datagram);
  if (socket->error != 0) return -take_error(socket);
  if (socket->is_write_shut) return -EPIPE;
  if (socket->local.port == 0) {
    if (!choose_port(socket)) return -EAGAIN;
    report_udp_binding(socket);
  }
  datagram->source.port = socket->local.port;
  if (is_in_trial(datagram->destination)) emit_datagram(thread, socket, datagram);
  else report_call(SOCKET_CALL_UNSIMULATED, socket, UNSIMULATED_ADDRESS, pack_address(datagram->destination), 0);
  return datagram->length;
}

void send_datagrams(struct thread *thread, struct socket *socket) {
  if (call_number(thread) == SYS_sendfile) return refuse_call(thread, EINVAL, "to a UDP socket");
  if (message_flags(thread) & MSG_MORE) return refuse_call(thread, EOPNOTSUPP, "with MSG_MORE on a UDP socket");
  if (message_flags(thread) & MSG_OOB) return answer_call(thread, -EOPNOTSUPP);
  if (count_messages(thread) == 0) return answer_call(thread, 0);
  long result;
  do result = send_datagram(thread, socket);
  while (!is_halted_at_crash_point() && finish_message(thread, result));
}
