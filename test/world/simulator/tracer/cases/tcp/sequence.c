/* Seeded calls on both ends of one connection after another. After each call, it prints what both ends show. */

#include "tcp.h"

#define CONNECTIONS 25
#define CALLS 12

static struct end {
  int socket, epoll, events, unread;
} ends[2];

static uint64_t seed;

static int below(int limit) {
  seed = seed * 6364136223846793005 + 1442695040888963407;
  return (seed >> 33) % limit;
}

static void make_call(struct end *end) {
  static const int FLAGS[] = {0, 0, MSG_PEEK, MSG_WAITALL, MSG_TRUNC};
  int socket = end->socket, length = below(9), how = below(3), flags = FLAGS[below(COUNT_OF(FLAGS))];
  char got[9] = {0};
  printf("end %d, length %d, how %d, flags %d: ", end == ends, length, how, flags);
  switch (below(13)) {
  case 0 ... 2: return SHOW(write(socket, "abcdefgh", length));
  case 3: return SHOW(send(socket, "12345678", length, MSG_NOSIGNAL));
  case 4 ... 6:
    SHOW(recv(socket, got, length, flags | MSG_DONTWAIT));
    return (void)puts(got);
  case 7 ... 8: return SHOW(shutdown(socket, how));
  case 9: return SHOW(pending_error(socket));
  case 10: return SHOW(peer_port_of(socket) < 0);
  case 11:
    end->socket = dup(socket);
    return SHOW(close(socket));
  default:
    end->socket = -1;
    SHOW(how == 0 ? abort_socket(socket) : close(socket));
  }
}

/* Linux also has edges that bring no news. Only the others must be there. */
static void show_end(struct end *end) {
  struct epoll_event edge = {0};
  int events = events_of(end->socket), count = unread(end->socket);
  epoll_wait(end->epoll, &edge, 1, 0);
  bool has_news = (events & ~end->events) || count > end->unread;
  printf("  events %x, edge %x, unread %d, signals %d\n", events, has_news ? edge.events : 0, count, handled[SIGPIPE]);
  end->events = events;
  end->unread = count;
}

PROGRAM(sequence) {
  seed = parameter;
  handle(SIGPIPE, 0);
  for (int connection = 0; connection < CONNECTIONS; connection++) {
    puts("new connection");
    open_pair();
    close(listener);
    for (struct end *end = ends; end < ends + 2; end++) {
      *end = (struct end){.socket = end == ends ? client : server, .epoll = epoll_create1(0)};
      epoll_ctl(end->epoll, EPOLL_CTL_ADD, end->socket, &(struct epoll_event){.events = EVENTS | EPOLLET});
    }
    for (int call = 0; call < CALLS; call++) {
      struct end *caller = &ends[below(2)];
      if (caller->socket < 0) continue;
      make_call(caller);
      for (struct end *end = ends; end < ends + 2; end++)
        if (end->socket >= 0) show_end(end);
    }
  }
}
