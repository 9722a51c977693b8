/* Local sockets. */

#include "local.h"

static struct sockaddr_un address;
static socklen_t length;
static int listener;
#define ADDRESS ((struct sockaddr *)&address)

static socklen_t set_address(const char *name) {
  address = (struct sockaddr_un){AF_UNIX, ""};
  strcpy(address.sun_path, name);
  if (name[0] != '@') return sizeof address;
  address.sun_path[0] = 0;
  return offsetof(struct sockaddr_un, sun_path) + strlen(name);
}

int new_stream(void) { return socket(AF_UNIX, SOCK_STREAM, 0); }
int bind_to(int socket, const char *name) { return bind(socket, ADDRESS, set_address(name)); }
int connect_to(int socket, const char *name) { return connect(socket, ADDRESS, set_address(name)); }

int listen_at(const char *name, int backlog) {
  int socket = new_stream();
  return bind_to(socket, name) == 0 && listen(socket, backlog) == 0 ? socket : -1;
}

static socklen_t *room(socklen_t bytes) {
  memset(&address, 0, sizeof address);
  length = bytes;
  return &length;
}

#define SHOW_ADDRESS(...) SHOW((__VA_ARGS__) >= 0), printf("%d bytes: %s\n", length, address.sun_path)

CASE(local_sockets_keep_their_names) {
  listener = listen_at("server", 5);
  int client = new_stream(), accepted;
  SHOW_ADDRESS(getsockname(listener, ADDRESS, room(sizeof address)));
  SHOW_ADDRESS(getsockname(listener, ADDRESS, room(5)));
  SHOW_ADDRESS(getsockname(client, ADDRESS, room(sizeof address)));
  SHOW(getpeername(client, ADDRESS, room(sizeof address)));
  SHOW(bind_to(client, "./client"));
  SHOW(connect_to(client, "./server"));
  SHOW(connect_to(client, "server"));
  SHOW_ADDRESS(accepted = accept4(listener, ADDRESS, room(sizeof address), SOCK_CLOEXEC));
  SHOW_ADDRESS(getpeername(client, ADDRESS, room(sizeof address)));
  SHOW(write(client, "a", 1));
  SHOW_ADDRESS(recvfrom(accepted, &(char){0}, 1, 0, ADDRESS, room(sizeof address)));
  struct ucred peer;
  SHOW(getsockopt(accepted, SOL_SOCKET, SO_PEERCRED, &peer, room(sizeof peer)));
  SHOW(peer.pid == getpid() && peer.uid == getuid() && peer.gid == getgid());
  SHOW(shutdown(client, SHUT_WR));
  SHOW(read(accepted, &(char){0}, 1));
}

CASE(the_file_of_a_local_socket_outlasts_it) {
  umask(027);
  SHOW(connect_to(new_stream(), "server"));
  SHOW(bind_to(new_stream(), "missing/server"));
  SHOW(connect_to(new_stream(), "."));
  SHOW(bind_to(-1, "server"));
  listener = listen_at("server", 5);
  struct stat status;
  SHOW(stat("server", &status) == 0 ? (int)status.st_mode : -1);
  SHOW(bind_to(listener, "second"));
  SHOW(access("second", F_OK));
  SHOW(connect_to(socket(AF_UNIX, SOCK_DGRAM, 0), "server"));
  SHOW(rename("server", "moved") + symlink("moved", "link"));
  SHOW(connect_to(new_stream(), "link"));
  close(listener);
  SHOW(connect_to(new_stream(), "moved"));
  SHOW(bind_to(new_stream(), "moved"));
  unlink("moved");
  SHOW(listen_at("moved", 5) > 0);
  SHOW(connect_to(new_stream(), "moved"));
}

CASE(an_abstract_name_ends_with_its_socket) {
  char name[64];
  sprintf(name, "@ordeal-case-%010d", getpid());
  listener = listen_at(name, 5);
  SHOW(bind_to(new_stream(), name));
  SHOW(bind_to(socket(AF_UNIX, SOCK_DGRAM, 0), name));
  SHOW(connect_to(new_stream(), name));
  SHOW_ADDRESS(getsockname(accept(listener, NULL, NULL), ADDRESS, room(sizeof address)));
  SHOW(strcmp(address.sun_path + 1, name + 1));
  close(listener);
  SHOW(connect_to(new_stream(), name));
  SHOW(bind_to(new_stream(), name));
  SHOW(bind(listener = new_stream(), ADDRESS, sizeof address.sun_family));
  listen(listener, 1);
  SHOW_ADDRESS(getsockname(listener, ADDRESS, room(sizeof address)));
  SHOW(connect(new_stream(), ADDRESS, length));
}

static long accept_one(void) { return accept(listener, NULL, NULL) < 0 ? -1 : 0; }
static long connect_one(void) { return connect_to(new_stream(), "server"); }

CASE(accept_and_connect_wait_for_each_other) {
  SHOW(accept(new_stream(), NULL, NULL));
  listener = listen_at("server", 0);
  pthread_t waiter = start_thread(accept_one);
  settle();
  SHOW(connect_one());
  SHOW(join(waiter));
  SHOW(connect_one());
  SHOW(connect_to(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0), "server"));
  waiter = start_thread(connect_one);
  settle();
  SHOW(accept_one());
  SHOW(join(waiter));
  SHOW(accept_one());
  handle(SIGUSR1, 0);
  waiter = start_thread(accept_one);
  settle();
  pthread_kill(waiter, SIGUSR1);
  SHOW(join(waiter));
  setsockopt(listener, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval));
  SHOW(accept_one());
}

CASE(datagrams_name_their_senders) {
  int one = socket(AF_UNIX, SOCK_DGRAM, 0), other = socket(AF_UNIX, SOCK_DGRAM, 0);
  char text[] = "abc";
  bind_to(one, "one");
  SHOW(sendto(other, text, 3, 0, ADDRESS, set_address("nobody")));
  SHOW(sendto(other, text, 3, 0, ADDRESS, set_address("one")));
  SHOW_ADDRESS(recvfrom(one, text, 3, 0, ADDRESS, room(sizeof address)));
  bind_to(other, "other");
  struct iovec part = {text, 3};
  struct msghdr message = {.msg_name = &address, .msg_namelen = set_address("one"), .msg_iov = &part, .msg_iovlen = 1};
  SHOW(sendmsg(other, &message, 0));
  part.iov_len = 2;
  SHOW(recvmsg(one, &message, 0));
  printf("%d bytes: %s, flags %d\n", message.msg_namelen, address.sun_path, message.msg_flags);
}
