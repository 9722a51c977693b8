/* The tools that tcp.h describes. */

#include "tcp.h"

#include <sched.h>

char bytes[MANY_BYTES];
int listener, client, server;

struct sockaddr_in loopback(int port) {
  return (struct sockaddr_in){AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {0}};
}

int tcp_socket(int flags) { return socket(AF_INET, SOCK_STREAM | flags, 0); }

int bind_to(int socket, int port) {
  struct sockaddr_in address = loopback(port);
  return bind(socket, (void *)&address, sizeof address);
}

int connect_to(int socket, int port) {
  struct sockaddr_in address = loopback(port);
  return connect(socket, (void *)&address, sizeof address);
}

int port_of(int socket) {
  struct sockaddr_in address;
  return getsockname(socket, (void *)&address, &(socklen_t){sizeof address}) < 0 ? -1 : ntohs(address.sin_port);
}

int peer_port_of(int socket) {
  struct sockaddr_in address;
  return getpeername(socket, (void *)&address, &(socklen_t){sizeof address}) < 0 ? -1 : ntohs(address.sin_port);
}

int bound_socket(void) {
  int socket = tcp_socket(0);
  if (bind_to(socket, 0) != 0) abort();
  return socket;
}

/* Returns the listener. Without TCP_NODELAY, a small write may wait for a timer. */
static int connect_ends(int *caller, int *callee) {
  int socket = bound_socket();
  listen(socket, 8);
  *caller = tcp_socket(0);
  if (connect_to(*caller, port_of(socket)) != 0 || (*callee = accept(socket, NULL, NULL)) < 0) abort();
  set_number(*caller, SOL_TCP, TCP_NODELAY, 1);
  set_number(*callee, SOL_TCP, TCP_NODELAY, 1);
  return socket;
}

void open_pair(void) { listener = connect_ends(&client, &server); }

int set_number(int socket, int level, int name, int value) {
  return setsockopt(socket, level, name, &value, sizeof value);
}

int get_number(int socket, int level, int name) {
  int value;
  return getsockopt(socket, level, name, &value, &(socklen_t){sizeof value}) < 0 ? -1 : value;
}

int set_timeout(int socket, int name, int ms) {
  return setsockopt(socket, SOL_SOCKET, name, &(struct timeval){ms / 1000, ms % 1000 * 1000}, sizeof(struct timeval));
}

int pending_error(int socket) { return (errno = get_number(socket, SOL_SOCKET, SO_ERROR)) == 0 ? 0 : -1; }

int unread(int socket) {
  int count;
  return ioctl(socket, FIONREAD, &count) < 0 ? -1 : count;
}

int abort_socket(int socket) {
  setsockopt(socket, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  return close(socket);
}

/* Loopback keeps the order of all packets from one processor, which `deliver` relies on. */
__attribute__((constructor)) static void keep_processor(void) {
  cpu_set_t set = {0};
  CPU_SET(sched_getcpu(), &set);
  sched_setaffinity(0, sizeof set, &set);
}

void deliver(void) {
  static int from, to;
  if (from == 0) close(connect_ends(&from, &to));
  for (int trip = 0; trip < 3; trip++)
    if (write(from, "", 1) != 1 || read(to, &(char){0}, 1) != 1) abort();
}

int events_of(int socket) {
  struct pollfd asked = {socket, EVENTS, 0};
  deliver();
  poll(&asked, 1, 0);
  return asked.revents;
}
