/* The sockets of all programs, from their creation to their last close. */

#include "sockets.h"

struct socket *sockets;
static bool may_have_closed;

char *report(enum emitted kind, const struct socket *socket, double first, double second, size_t length) {
  return emit((struct record){NETWORK, kind, length, .values = {socket == NULL ? 0 : socket->id, first, second}});
}

void report_with_settings(enum emitted kind, const struct socket *socket, double first, double second) {
  const struct settings *settings = &socket->options.settings;
  memcpy(report(kind, socket, first, second, sizeof *settings), settings, sizeof *settings);
}

int new_socket_id(void) { return 2 * program->sockets_made++ + 1; }

struct socket *add_socket(int id, struct options options) {
  struct socket *socket = resized(NULL, sizeof *socket);
  *socket = (struct socket){.next = sockets, .owner = program, .id = id, .options = options, .bell.far = -1};
  return sockets = socket;
}

void remove_socket(struct socket *socket) {
  struct socket **link = &sockets;
  while (*link != socket) link = &(*link)->next;
  *link = socket->next;
  if (socket->bell.far >= 0) close(socket->bell.far);
  free(socket->received.data);
  free(socket);
}

struct socket *socket_with_inode(ino_t inode) {
  EACH(socket, sockets) {
    if (socket->bell.inode != inode) continue;
    if (socket->owner == program) return socket;
    report(TRIES_UNSIMULATED, NULL, FOREIGN_SOCKET, 0, 0);
  }
  return NULL;
}

int take_error(struct socket *socket) {
  int error = socket->error;
  socket->error = 0;
  return error;
}

/* What has arrived can still be read. */
void break_socket(struct socket *socket, int error) {
  socket->state = BROKEN;
  socket->error = error;
  socket->is_read_shut = socket->is_write_shut = true;
}

/* Ends the socket's part in the network. The simulator resets the connections that a listener has not accepted. */
void hang_up(struct socket *socket, bool resets) {
  for (struct socket *other = sockets, *next; socket->waiting > 0; other = next) {
    next = other->next;
    if (other->listener != socket) continue;
    remove_socket(other);
    socket->waiting--;
  }
  if (socket->state != UNCONNECTED) report(CLOSES, socket, socket->total_read, resets, 0);
}

static void close_socket(struct socket *socket) {
  struct linger linger = socket->options.linger;
  bool resets = unread_bytes(socket) > 0 || (linger.l_onoff && linger.l_linger == 0);
  if (socket->state == CONNECTED && !socket->has_peer_ended && !resets) hold_port(socket);
  hang_up(socket, resets);
  remove_socket(socket);
}

/* The sockets that a listener takes with it are newer, so the loop has passed them. */
static void close_those(bool (*must_close)(const struct socket *)) {
  for (struct socket *socket = sockets, *next; socket != NULL; socket = next) {
    next = socket->next;
    if (socket->owner == program && must_close(socket)) close_socket(socket);
  }
}

static bool has_descriptor(const struct socket *socket) { return socket->listener == NULL; }

/* For a program whose processes are gone. */
void close_sockets(void) {
  release_kept_copies();
  close_those(has_descriptor);
}

/* A close runs natively. To save a stop, we look at its effect at the next call, or at the end of the step. */
void note_closing(void) { may_have_closed = true; }

/* Closes those whose last descriptor is gone. */
void sweep_sockets(void) {
  release_kept_copies();
  if (!may_have_closed || program->sockets_made == 0) return;
  may_have_closed = false;
  look_for_hang_ups();
  close_those(is_abandoned);
}
