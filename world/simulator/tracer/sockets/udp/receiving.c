/* Queues the datagrams that arrive at a UDP socket, and emulates read, recv, recvmmsg and their variants on it. */

#include "../sockets.h"

/* Roughly what Linux charges to the receive buffer for a datagram, besides its bytes. */
#define OVERHEAD_BYTES 768
#define TIME_TO_LIVE 64

/* A full buffer drops the datagram. */
void queue_datagram(struct socket *socket, const struct record *record, const char *data) {
  size_t used = 0;
  struct datagram **end = &socket->datagrams;
  for (; *end != NULL; end = &(*end)->next) used += OVERHEAD_BYTES + (*end)->length;
  if (used > (size_t)socket->options.settings.receive_bytes) return;
  *end = xrealloc(NULL, sizeof **end + record->length);
  **end = (struct datagram){.source = unpack_address(record->values[1]),
                            .destination = unpack_address(record->values[2]),
                            .number = record->values[3],
                            .length = record->length};
  memcpy((*end)->bytes, data, record->length);
  notify_readable(socket);
}

void remove_first_datagram(struct socket *socket) {
  struct datagram *first = socket->datagrams;
  socket->datagrams = first->next;
  free(first);
}

/* Writes the control messages that the socket's options ask for, and updates `message`. */
static void write_control_messages(const struct thread *thread, struct socket *socket, struct msghdr *message) {
  struct in_addr host = {htonl(socket->datagrams->destination.host)};
  int interface = is_loopback(socket->datagrams->destination.host) ? LOOPBACK_INDEX : ETHERNET_INDEX;
  const struct {
    int option, type;
    const void *data;
    size_t length;
  } parts[] = {{IP_PKTINFO, IP_PKTINFO, &(struct in_pktinfo){interface, host, host}, sizeof(struct in_pktinfo)},
               {IP_RECVTTL, IP_TTL, &(int){TIME_TO_LIVE}, sizeof(int)},
               {IP_RECVTOS, IP_TOS, &(char){0}, 1}};
  size_t used = 0;
  for (size_t i = 0; i < COUNT_OF(parts); i++) {
    if (!is_option_set(socket, SOL_IP, parts[i].option)) continue;
    size_t room = message->msg_control == NULL ? 0 : message->msg_controllen - used, length = CMSG_LEN(parts[i].length);
    if (room < length) message->msg_flags |= MSG_CTRUNC;
    if (room < sizeof(struct cmsghdr)) break;
    struct cmsghdr header = {.cmsg_len = MIN(room, length), .cmsg_level = SOL_IP, .cmsg_type = parts[i].type};
    uint64_t address = (uint64_t)message->msg_control + used;
    write_memory(thread, address, &header, sizeof header);
    write_memory(thread, address + sizeof header, parts[i].data, header.cmsg_len - sizeof header);
    used += MIN(room, CMSG_ALIGN(length));
  }
  message->msg_controllen = used;
  if (is_option_set(socket, SOL_SOCKET, SO_TIMESTAMP)) note_refusal(thread, ENOPROTOOPT, "with SO_TIMESTAMP");
}

/* Returns 0 or an error. */
static int write_sender_and_control(const struct thread *thread, struct socket *socket, bool is_truncated) {
  struct address source = socket->datagrams->source;
  if (call_number(thread) == SYS_recvfrom && argument(thread, 4) != 0)
    return write_address(thread, argument(thread, 4), argument(thread, 5), source);
  struct msghdr message;
  uint64_t address = find_msghdr(thread);
  if (!read_memory(thread, address, &message, sizeof message)) return 0;
  message.msg_flags = is_truncated ? MSG_TRUNC : 0;
  write_control_messages(thread, socket, &message);
  write_memory(thread, address, &message, sizeof message);
  if (message.msg_name == NULL) return 0;
  return write_address(thread, (uint64_t)message.msg_name, address + offsetof(struct msghdr, msg_namelen), source);
}

/* Fills the call's current message. Returns its length or an error, which is -EAGAIN if nothing has arrived. */
static long receive_datagram(struct thread *thread, struct socket *socket) {
  struct buffers buffers;
  int error = load_message_buffers(thread, &buffers);
  if (error != 0 || (buffers.length == 0 && !is_socket_only_call(thread))) return error;
  // A batch that has received something leaves the error to the next call.
  if (socket->error != 0) return thread->transferred > 0 ? -socket->error : -take_error(socket);
  struct datagram *datagram = socket->datagrams;
  if (datagram == NULL) return socket->is_read_shut && get_call_timeout(thread, socket, POLLIN) != 0 ? 0 : -EAGAIN;
  size_t length = MIN(datagram->length, buffers.length);
  struct iovec local = {datagram->bytes, length};
  bool is_copied = process_vm_writev(thread->tid, &local, 1, buffers.parts, buffers.count, 0) == (ssize_t)length;
  long result = is_copied ? write_sender_and_control(thread, socket, length < datagram->length) : -EFAULT;
  if (result == 0) result = message_flags(thread) & MSG_TRUNC ? datagram->length : length;
  if (message_flags(thread) & MSG_PEEK) return result;
  // A thread that gets data is not busy-polling, and must not be throttled.
  thread->empty_polls = 0;
  report_call(SOCKET_CALL_READ_DATAGRAM, socket, datagram->number, 0, 0);
  record_transfer(thread, IO_RECEIVE, socket->id, datagram->bytes, length);
  remove_first_datagram(socket);
  return result;
}

void receive_datagrams(struct thread *thread, struct socket *socket) {
  int flags = message_flags(thread);
  uint64_t timeout_address = is_batch_call(thread) ? argument(thread, 4) : 0;
  int64_t timeout_ns = read_duration(thread, timeout_address, NS);
  if (timeout_ns < 0) return answer_call(thread, timeout_ns);
  if (!thread->is_retrying) thread->batch_deadline = deadline_after(timeout_ns);
  if (flags & MSG_ERRQUEUE) return answer_call(thread, -EAGAIN);
  if (count_messages(thread) == 0) return answer_call(thread, 0);
  for (long result; (result = receive_datagram(thread, socket)) != -EAGAIN;) {
    // As on Linux, the timeout of recvmmsg counts only when a datagram has arrived.
    int64_t left_ns = MAX(0, thread->batch_deadline - now());
    if (result >= 0) write_duration(thread, timeout_address, left_ns, NS);
    if (!finish_message(thread, result)) return;
    if (left_ns == 0) return answer_call(thread, thread->transferred);
  }
  if (thread->transferred > 0 && (flags & MSG_WAITFORONE)) answer_call(thread, thread->transferred);
  else await_readable(thread, socket);
}
