/*
 * Emulates bind and the allocation of ports, including SO_REUSEADDR, SO_REUSEPORT and TIME_WAIT. Each host has its own
 * ports. Unless the machines are hosts of their own, all programs share them, as they do on real processes.
 */

#include "sockets.h"

#define TIME_WAIT_NS (60 * SECOND)

struct binding {
  struct address address;
  bool reuses_address, reuses_port;
  /* The address of the host that has the port, as in `struct host`. */
  uint32_t host_address;
};

/* The side that ends a connection first keeps its port for a while: TIME_WAIT. */
static struct time_wait {
  struct time_wait *next;
  struct binding binding;
  int machine;
  int64_t until;
} *time_waits;

static struct binding binding_of(const struct socket *socket) {
  const struct options *options = &socket->options;
  // SO_REUSEADDR never allows sharing a port with a listener.
  bool reuses_address = options->reuses_address && socket->state != LISTENING;
  return (struct binding){socket->local, reuses_address, options->reuses_port, socket->owner->host.address};
}

static bool is_conflict(struct binding binding, struct binding other) {
  uint32_t host = binding.address.host, other_host = other.address.host;
  if (binding.address.port != other.address.port || binding.host_address != other.host_address) return false;
  if (host != other_host && host != INADDR_ANY && other_host != INADDR_ANY) return false;
  return !(binding.reuses_address && other.reuses_address) && !(binding.reuses_port && other.reuses_port);
}

/* A connection that is over gives up its port, unless the program has bound it by number. */
static bool is_using_port(const struct socket *socket) {
  bool is_connection_over = !has_peer(socket) && (socket->state == BROKEN || socket->state == CONNECTED);
  return socket->bound.port != 0 || !is_connection_over;
}

static bool has_conflict(const struct socket *socket, struct binding binding) {
  EACH(other, sockets)
    if (other != socket && other->is_udp == socket->is_udp && is_using_port(other) &&
        is_conflict(binding, binding_of(other)))
      return true;
  EACH(entry, time_waits)
    if (!socket->is_udp && entry->until > now() && is_conflict(binding, entry->binding)) return true;
  return false;
}

bool is_in_use(const struct socket *socket, struct address address) {
  const struct options *options = &socket->options;
  struct binding binding = {address, options->reuses_address, options->reuses_port, program->host.address};
  return has_conflict(socket, binding);
}

/* Gives the socket a port if it has none. Returns false if none is free. */
bool choose_port(struct socket *socket) {
  // Each program starts at a seeded port, and each further socket of it starts one port higher.
  uint32_t first = draw(DRAW_PORT, 0, 0) % EPHEMERAL_PORTS + creation_index_of(socket);
  for (int tries = 0; socket->local.port == 0 && tries < EPHEMERAL_PORTS; tries++) {
    uint16_t port = FIRST_EPHEMERAL_PORT + (first + tries) % EPHEMERAL_PORTS;
    struct binding binding = {.address.port = port, .host_address = program->host.address};
    if (!has_conflict(socket, binding)) socket->local.port = port;
  }
  return socket->local.port != 0;
}

/* Completes both addresses. Returns false if no port is free. */
bool set_peer(struct socket *socket, struct address peer) {
  socket->local.host = choose_source(socket, peer);
  socket->peer = (struct address){peer.host == INADDR_ANY ? socket->local.host : peer.host, peer.port};
  return choose_port(socket);
}

static bool is_same_binding(struct binding binding, struct binding other) {
  return pack_address(binding.address) == pack_address(other.address) && binding.host_address == other.host_address &&
         binding.reuses_address == other.reuses_address && binding.reuses_port == other.reuses_port;
}

/* Skips the ephemeral port of an outbound connection, which nobody will try to bind. */
void enter_time_wait(const struct socket *socket) {
  bool has_ephemeral_port = !is_incoming(socket) && socket->bound.port == 0;
  if (has_ephemeral_port) return;
  // Renew the binding's entry, or append one.
  struct time_wait **link = &time_waits;
  while (*link != NULL && !is_same_binding((*link)->binding, binding_of(socket))) link = &(*link)->next;
  struct time_wait entry = {*link == NULL ? NULL : (*link)->next, binding_of(socket), program->machine,
                            now() + TIME_WAIT_NS};
  *link = memcpy(xrealloc(*link, sizeof entry), &entry, sizeof entry);
}

void clear_time_waits(void) {
  EACH(entry, time_waits) if (entry->machine == program->machine) entry->until = 0;
}

void bind_socket(struct thread *thread, struct socket *socket) {
  struct address address;
  int family = read_address(thread, argument(thread, 1), argument(thread, 2), &address);
  if (family < 0) return answer_call(thread, family);
  if (family == AF_UNSPEC && address.host != INADDR_ANY) return answer_call(thread, -EAFNOSUPPORT);
  if (!is_local(address)) {
    report_call(SOCKET_CALL_UNSIMULATED, socket, UNSIMULATED_ADDRESS, pack_address(address), 0);
    return answer_call(thread, -EADDRNOTAVAIL);
  }
  if (socket->local.port != 0) return answer_call(thread, -EINVAL);
  if (address.port != 0 && is_in_use(socket, address)) return answer_call(thread, -EADDRINUSE);
  socket->local = socket->bound = address;
  answer_call(thread, choose_port(socket) ? 0 : -EADDRINUSE);
}
