/* Who may use which port. All programs share one space of ports, as they do on real processes. */

#include "sockets.h"

#define FIRST_FREE_PORT 32768
#define FREE_PORTS 28232
#define TIME_WAIT_NS (60 * SECOND)

struct claim {
  struct address address;
  bool reuses_address, reuses_port;
};

/* The side that ends a connection first keeps its port for a while: TIME_WAIT. */
static struct held_port {
  struct held_port *next;
  struct claim claim;
  int machine;
  int64_t until;
} *held_ports;

static struct claim claim_of(const struct socket *socket) {
  const struct options *options = &socket->options;
  return (struct claim){socket->own, options->reuses_address && socket->state != LISTENING, options->reuses_port};
}

static bool conflict(struct claim one, struct claim other) {
  uint32_t host = one.address.host, other_host = other.address.host;
  if (one.address.port != other.address.port) return false;
  if (host != other_host && host != INADDR_ANY && other_host != INADDR_ANY) return false;
  return !(one.reuses_address && other.reuses_address) && !(one.reuses_port && other.reuses_port);
}

/* A connection that is over gives up its port, unless the program has bound it by number. */
static bool keeps_port(const struct socket *socket) {
  return socket->bound.port != 0 || has_peer(socket) || (socket->state != BROKEN && socket->state != CONNECTED);
}

static bool is_contested(const struct socket *socket, struct claim claim) {
  EACH(other, sockets)
    if (other != socket && other->is_udp == socket->is_udp && keeps_port(other) && conflict(claim, claim_of(other)))
      return true;
  EACH(held, held_ports) if (!socket->is_udp && held->until > now() && conflict(claim, held->claim)) return true;
  return false;
}

bool is_in_use(const struct socket *socket, struct address address) {
  return is_contested(socket, (struct claim){address, socket->options.reuses_address, socket->options.reuses_port});
}

/* Gives the socket a port if it has none. Returns false if none is free. */
bool choose_port(struct socket *socket) {
  uint32_t first = draw(PORT, 0, 0) % FREE_PORTS + socket->id / 2;
  for (int tries = 0; socket->own.port == 0 && tries < FREE_PORTS; tries++) {
    uint16_t port = FIRST_FREE_PORT + (first + tries) % FREE_PORTS;
    if (!is_contested(socket, (struct claim){.address.port = port})) socket->own.port = port;
  }
  return socket->own.port != 0;
}

/* Completes both addresses. Returns false if no port is free. */
bool set_peer(struct socket *socket, struct address peer) {
  if (socket->own.host == INADDR_ANY) socket->own.host = INADDR_LOOPBACK;
  socket->peer = (struct address){peer.host == INADDR_ANY ? socket->own.host : peer.host, peer.port};
  return choose_port(socket);
}

static bool is_same(struct claim one, struct claim other) {
  return packed(one.address) == packed(other.address) && one.reuses_address == other.reuses_address &&
         one.reuses_port == other.reuses_port;
}

/* Nobody asks for the port that a caller got by chance, so that one is not held. */
void hold_port(const struct socket *socket) {
  bool is_caller = socket->id % 2 == 1;
  if (is_caller && socket->bound.port == 0) return;
  struct held_port **link = &held_ports;
  while (*link != NULL && !is_same((*link)->claim, claim_of(socket))) link = &(*link)->next;
  struct held_port held = {*link == NULL ? NULL : (*link)->next, claim_of(socket), program->machine,
                           now() + TIME_WAIT_NS};
  *link = memcpy(resized(*link, sizeof held), &held, sizeof held);
}

void free_held_ports(void) {
  EACH(held, held_ports) if (held->machine == program->machine) held->until = 0;
}

void bind_socket(struct thread *thread, struct socket *socket) {
  struct address address;
  int family = read_address(thread, argument(thread, 1), argument(thread, 2), &address);
  if (family < 0) return answer(thread, family);
  if (family == AF_UNSPEC && address.host != INADDR_ANY) return answer(thread, -EAFNOSUPPORT);
  if (!is_local(address)) {
    report(TRIES_UNSIMULATED, socket, OUTSIDE_ADDRESS, packed(address), 0);
    return answer(thread, -EADDRNOTAVAIL);
  }
  if (socket->own.port != 0) return answer(thread, -EINVAL);
  if (address.port != 0 && is_in_use(socket, address)) return answer(thread, -EADDRINUSE);
  socket->own = socket->bound = address;
  answer(thread, choose_port(socket) ? 0 : -EADDRINUSE);
}
