/*
 * The list of all emulated sockets. It creates them, notices when a program has closed the last descriptor of one, and
 * reports socket calls to the simulator's network model.
 */

#include "sockets.h"

struct socket *sockets;
static bool may_have_closed;

/*
 * `decodeSocketCall` in servers/network/records.ts names the two values. Returns where to write `length` bytes of data.
 */
char *report_call(enum socket_call kind, const struct socket *socket, double first, double second, size_t length) {
  return emit_record(
      (struct record){SUBJECT_NETWORK, kind, length, .values = {socket == NULL ? 0 : socket->id, first, second}});
}

void report_with_settings(enum socket_call kind, const struct socket *socket, double first, double second) {
  const struct socket_settings *settings = &socket->options.settings;
  memcpy(report_call(kind, socket, first, second, sizeof *settings), settings, sizeof *settings);
}

/* Returns odd ids, because the simulator gives the even ones to incoming connections. */
int allocate_socket_id(void) { return 2 * program->sockets_made++ + 1; }

struct socket *add_socket(int id, struct options options) {
  struct socket *socket = xrealloc(NULL, sizeof *socket);
  *socket = (struct socket){.next = sockets, .owner = program, .id = id, .options = options, .notifier.tracer_end = -1};
  return sockets = socket;
}

void remove_socket(struct socket *socket) {
  struct socket **link = &sockets;
  while (*link != socket) link = &(*link)->next;
  *link = socket->next;
  if (socket->notifier.tracer_end >= 0) close(socket->notifier.tracer_end);
  free(socket->received.data);
  free(socket);
}

struct socket *find_socket_by_inode(ino_t inode) {
  EACH(socket, sockets) {
    // The notifier is the real Unix socket behind the program's descriptor.
    if (socket->notifier.inode != inode) continue;
    if (socket->owner == program) return socket;
    report_call(SOCKET_CALL_UNSIMULATED, NULL, UNSIMULATED_PASSED_SOCKET, 0, 0);
  }
  return NULL;
}

int take_error(struct socket *socket) {
  int error = socket->error;
  socket->error = 0;
  return error;
}

/* Fails the connection. Data that has already arrived can still be read. */
void break_socket(struct socket *socket, int error) {
  socket->state = BROKEN;
  socket->error = error;
  socket->is_read_shut = socket->is_write_shut = true;
}

/* Ends the socket's part in the network. The simulator resets the connections that a listener has not accepted. */
void report_close(struct socket *socket, bool sends_reset) {
  for (struct socket *other = sockets, *next; socket->accept_queue_length > 0; other = next) {
    next = other->next;
    if (other->listener != socket) continue;
    remove_socket(other);
    socket->accept_queue_length--;
  }
  if (socket->state != UNCONNECTED) report_call(SOCKET_CALL_CLOSE, socket, socket->total_read, sends_reset, 0);
}

static void close_socket(struct socket *socket) {
  struct linger linger = socket->options.linger;
  bool sends_reset = unread_bytes(socket) > 0 || (linger.l_onoff && linger.l_linger == 0);
  if (socket->state == CONNECTED && !socket->has_received_fin && !sends_reset) enter_time_wait(socket);
  if (socket->is_udp) close_udp(socket);
  else report_close(socket, sends_reset);
  remove_socket(socket);
}

/* Closing a listener also frees its accept queue. Those sockets are newer, so the loop has already passed them. */
static void close_matching_sockets(bool (*must_close)(const struct socket *)) {
  for (struct socket *socket = sockets, *next; socket != NULL; socket = next) {
    next = socket->next;
    if (socket->owner == program && must_close(socket)) close_socket(socket);
  }
}

/* `listener` is set only while the socket waits in an accept queue. */
static bool has_descriptor(const struct socket *socket) { return socket->listener == NULL; }

/* For a program whose processes are gone. */
void close_sockets(void) {
  release_retained_fds();
  close_matching_sockets(has_descriptor);
}

/* A close runs natively. To save a stop, we look at its effect at the next call, or at the end of the step. */
void request_socket_sweep(void) { may_have_closed = true; }

bool is_socket_sweep_due(void) { return (may_have_closed && program->sockets_made > 0) || has_releasable_fd(); }

/* Closes the sockets whose last descriptor is gone. */
void sweep_sockets(void) {
  release_retained_fds();
  if (!may_have_closed || program->sockets_made == 0) return;
  may_have_closed = false;
  count_hang_ups();
  close_matching_sockets(is_closed_by_program);
}
