/*
 * Applies the events of the simulator's network model to a program's emulated sockets, at the start of a step. The
 * first value of each record is the socket's id; `encodeSocketEvent` in servers/network/records.ts writes the others.
 */

#include "sockets.h"

static int clients_machine;

/* The number of the program's node, from 1, or 0 for a client. */
int node_number_of(const struct program *other) { return other->machine == clients_machine ? 0 : other->machine; }

/* values[1] says whether it is the clients' machine. */
static void on_booted(const struct record *record) {
  if (record->values[1] != 0) clients_machine = program->machine;
  clear_time_waits();
}

/* The values are the address and the length of its prefix. The data are the name. */
static void on_host_assigned(const struct record *record, const char *name) {
  program->host = (struct host){.address = record->values[1], .prefix_length = record->values[2]};
  memcpy(program->host.name, name, MIN(record->length, sizeof program->host.name - 1));
}

static void on_port_unreachable(struct socket *socket) {
  socket->error = ECONNREFUSED;
  notify_readable(socket);
}

/* values[1] says whether the send buffer starts small. */
static void on_established(struct socket *socket, const struct record *record) {
  socket->state = CONNECTED;
  choose_send_buffer(socket, record->values[1] != 0);
  socket->peer_node = record->values[2];
}

/* Adds a connection to the accept queue. values[1] is the id of its new socket. */
static void on_incoming(struct socket *listener, const struct record *record) {
  struct socket *socket = add_socket(record->values[1], listener->options);
  socket->state = CONNECTING;
  socket->local = unpack_address(record->values[2]);
  socket->peer = unpack_address(record->values[3]);
  socket->listener = listener;
  listener->accept_queue_length++;
  notify_readable(listener);
}

static void on_received(struct socket *socket, const char *data, size_t length) {
  if (socket->is_read_shut && socket->is_write_shut) {
    report_close(socket, true);
    return break_socket(socket, ECONNRESET);
  }
  struct bytes *received = &socket->received;
  // Compact the buffer once more than half of it has been read.
  if (socket->read_offset > unread_bytes(socket)) {
    received->length = unread_bytes(socket);
    memmove(received->data, received->data + socket->read_offset, received->length);
    socket->read_offset = 0;
  }
  reserve_bytes(received, length);
  memcpy(received->data + received->length, data, length);
  received->length += length;
  notify_readable(socket);
}

static void on_peer_shutdown(struct socket *socket) {
  if (socket->is_write_shut) enter_time_wait(socket);
  socket->has_received_fin = socket->is_read_shut = true;
}

static int error_of_reset(const struct socket *socket) {
  if (socket->state == CONNECTING) return ECONNREFUSED;
  return socket->has_received_fin && !socket->is_write_shut ? EPIPE : ECONNRESET;
}

void on_socket_event(const struct record *record, const char *data) {
  if (record->kind == SOCKET_EVENT_BOOTED) return on_booted(record);
  if (record->kind == SOCKET_EVENT_HOST_ASSIGNED) return on_host_assigned(record, data);
  struct socket *socket = sockets;
  while (socket != NULL && (socket->owner != program || socket->id != record->values[0])) socket = socket->next;
  if (socket == NULL || (socket->state == UNCONNECTED && !socket->is_udp) || socket->state == BROKEN) return;
  switch (record->kind) {
  case SOCKET_EVENT_INCOMING: on_incoming(socket, record); break;
  case SOCKET_EVENT_ESTABLISHED: on_established(socket, record); break;
  case SOCKET_EVENT_RECEIVED: on_received(socket, data, record->length); break;
  case SOCKET_EVENT_ACKNOWLEDGED: acknowledge_bytes(socket, record->values[1]); break;
  case SOCKET_EVENT_PEER_SHUTDOWN: on_peer_shutdown(socket); break;
  case SOCKET_EVENT_RESET: break_socket(socket, error_of_reset(socket)); break;
  case SOCKET_EVENT_TIMED_OUT: break_socket(socket, ETIMEDOUT); break;
  case SOCKET_EVENT_DATAGRAM: queue_datagram(socket, record, data); break;
  case SOCKET_EVENT_PORT_UNREACHABLE: on_port_unreachable(socket); break;
  }
  raise_readiness(socket);
}
