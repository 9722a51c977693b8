/* What the simulator tells a program's sockets. */

#include "sockets.h"

static void establish(struct socket *socket, const struct record *record) {
  socket->state = CONNECTED;
  choose_send_buffer(socket, record->values[1] != 0);
  socket->peer_node = record->values[2];
}

static void add_incoming(struct socket *listener, const struct record *record) {
  struct socket *socket = add_socket(record->values[1], listener->options);
  socket->state = CONNECTING;
  socket->own = unpacked(record->values[2]);
  socket->peer = unpacked(record->values[3]);
  socket->listener = listener;
  listener->waiting++;
  ring(listener);
}

static void add_received(struct socket *socket, const char *data, size_t length) {
  if (socket->is_read_shut && socket->is_write_shut) {
    hang_up(socket, true);
    return break_socket(socket, ECONNRESET);
  }
  struct bytes *received = &socket->received;
  if (socket->read_at > unread_bytes(socket)) {
    received->length = unread_bytes(socket);
    memmove(received->data, received->data + socket->read_at, received->length);
    socket->read_at = 0;
  }
  reserve(received, length);
  memcpy(received->data + received->length, data, length);
  received->length += length;
  ring(socket);
}

static void note_end(struct socket *socket) {
  if (socket->is_write_shut) hold_port(socket);
  socket->has_peer_ended = socket->is_read_shut = true;
}

static int error_of_reset(const struct socket *socket) {
  if (socket->state == CONNECTING) return ECONNREFUSED;
  return socket->has_peer_ended && !socket->is_write_shut ? EPIPE : ECONNRESET;
}

void take_network_record(const struct record *record, const char *data) {
  if (record->kind == BOOTED) return free_held_ports();
  struct socket *socket = sockets;
  while (socket != NULL && (socket->owner != program || socket->id != record->values[0])) socket = socket->next;
  if (socket == NULL || socket->state == UNCONNECTED || socket->state == BROKEN) return;
  switch (record->kind) {
  case INCOMING: add_incoming(socket, record); break;
  case ESTABLISHED: establish(socket, record); break;
  case RECEIVED: add_received(socket, data, record->length); break;
  case ACKNOWLEDGED: acknowledge(socket, record->values[1]); break;
  case PEER_ENDED: note_end(socket); break;
  case RESET: break_socket(socket, error_of_reset(socket)); break;
  case TIMED_OUT: break_socket(socket, ETIMEDOUT); break;
  }
  show_arrival(socket);
}
