/* How connections begin and end. */

#include "tcp.h"

CASE(unconnected_socket) {
  handle(SIGPIPE, 0);
  int sockets[] = {tcp_socket(0), bound_socket()};
  listen(sockets[1], 1);
  for (int *one = sockets; one < sockets + 2; one++) {
    SHOW(events_of(*one));
    SHOW(read(*one, bytes, 1));
    SHOW(write(*one, bytes, 1));
    SHOW(handled[SIGPIPE]);
    SHOW(port_of(*one) > 0);
    SHOW(peer_port_of(*one));
    SHOW(unread(*one));
    SHOW(get_number(*one, SOL_SOCKET, SO_ACCEPTCONN));
    SHOW(shutdown(*one, SHUT_WR));
  }
  SHOW(accept(sockets[0], NULL, NULL));
  SHOW(connect_to(sockets[1], port_of(sockets[1])));
}

CASE(bad_arguments) {
  open_pair();
  struct sockaddr_in address = loopback(0);
  SHOW(socket(AF_INET, SOCK_STREAM, IPPROTO_UDP));
  SHOW(tcp_socket(1 << 8));
  SHOW(bind(tcp_socket(0), (void *)&address, 4));
  SHOW(bind(tcp_socket(0), (void *)BAD_ADDRESS, sizeof address));
  SHOW(bind_to(client, 0));
  SHOW(listen(client, 1));
  SHOW(accept4(listener, NULL, NULL, 1));
  SHOW(shutdown(client, 3));
  SHOW(syscall(SYS_write, client, BAD_ADDRESS, 1));
  SHOW(syscall(SYS_writev, client, bytes, 5000));
  SHOW(write(client, "ab", 2));
  SHOW(syscall(SYS_read, server, BAD_ADDRESS, 1));
  SHOW(read(server, bytes, 9));
  SHOW(read(server, bytes, 0));
  SHOW(pwrite(server, bytes, 1, 0));
  SHOW(fsync(server));
}

CASE(refused_and_tried_again) {
  for (int flags = 0; flags <= SOCK_NONBLOCK; flags += SOCK_NONBLOCK) {
    listener = bound_socket();
    client = tcp_socket(flags | SOCK_CLOEXEC);
    set_number(client, SOL_TCP, TCP_KEEPCNT, 3);
    SHOW(connect_to(client, port_of(listener)));
    if (flags != 0) SHOW(events_of(client));
    SHOW(pending_error(client));
    if (flags != 0) SHOW(events_of(client));
    SHOW(connect_to(client, port_of(listener)));
    listen(listener, 1);
    SHOW(connect_to(client, port_of(listener)));
    SHOW(events_of(client));
    SHOW(connect_to(client, port_of(listener)));
    SHOW(connect_to(client, port_of(listener)));
    SHOW(fcntl(client, F_GETFD));
    SHOW(get_number(client, SOL_TCP, TCP_KEEPCNT));
    SHOW(peer_port_of(accept(listener, NULL, NULL)) == port_of(client));
  }
}

CASE(full_backlog) {
  listen(listener = bound_socket(), 1);
  for (int count = 0; count < 3; count++) {
    connect_to(client = tcp_socket(SOCK_NONBLOCK), port_of(listener));
    SHOW(events_of(client));
  }
  SHOW(connect_to(client, port_of(listener)));
  SHOW(write(client, bytes, 1));
  int impatient = tcp_socket(0);
  set_timeout(impatient, SO_SNDTIMEO, 5);
  SHOW(connect_to(impatient, port_of(listener)));
  close(impatient);
  for (int count = 0; count < 3; count++) SHOW(accept(listener, NULL, NULL) > 0);
  SHOW(events_of(client));
  SHOW(events_of(listener));
}

CASE(ends_before_accept) {
  listen(listener = bound_socket(), 8);
  for (int resets = 0; resets < 2; resets++) {
    connect_to(client = tcp_socket(0), port_of(listener));
    SHOW(write(client, "abc", 3));
    (resets ? abort_socket : close)(client);
    SHOW(events_of(listener));
    SHOW(events_of(server = accept4(listener, NULL, NULL, SOCK_NONBLOCK)));
    for (int reads = 0; reads < 3; reads++) SHOW(read(server, bytes, 9));
  }
  connect_to(client = tcp_socket(0), port_of(listener));
  deliver();
  close(listener);
  SHOW(read(client, bytes, 1));
}

static long accept_one(void) { return accept(listener, NULL, NULL); }
static long read_one(void) { return read(server, bytes, 1); }

CASE(shutdown_wakes_threads) {
  open_pair();
  pthread_t accepter = start_thread(accept_one), reader = start_thread(read_one);
  usleep(1000);
  SHOW(shutdown(listener, SHUT_RDWR));
  SHOW(shutdown(server, SHUT_RD));
  SHOW(join(accepter));
  SHOW(join(reader));
}

static int reusing(int bits) {
  int socket = tcp_socket(0);
  set_number(socket, SOL_SOCKET, SO_REUSEADDR, bits & 1);
  set_number(socket, SOL_SOCKET, SO_REUSEPORT, bits & 2);
  return socket;
}

CASE(address_in_use) {
  enum { BOUND, LISTENING, ACCEPTED, TIME_WAIT };
  for (int choice = 0; choice < 64; choice++) {
    int stage = choice / 16, first = reusing(choice), second = reusing(choice / 4);
    bind_to(first, 0);
    int port = port_of(first);
    if (stage >= LISTENING) listen(first, 1);
    if (stage >= ACCEPTED) {
      connect_to(client = tcp_socket(0), port);
      server = accept(first, NULL, NULL);
      close(first);
    }
    if (stage == TIME_WAIT) {
      close(server);
      deliver();
      close(client);
    }
    SHOW(choice);
    SHOW(bind_to(second, port));
    if (port_of(second) != 0) SHOW(listen(second, 1));
    if (stage == BOUND) SHOW(listen(first, 1));
  }
}

static long write_until_signal(void) {
  while (send(client, bytes, 1, 0) > 0) deliver();
  return 0;
}

CASE(broken_pipe) {
  open_pair();
  close(server);
  SHOW(reap(start_child(write_until_signal)));
  SHOW(send(client, bytes, 1, MSG_NOSIGNAL));
  signal(SIGPIPE, SIG_IGN);
  SHOW(write(client, bytes, 1));
}

CASE(closes_with_its_last_holder) {
  for (int length = 0; length < 2; length++) {
    open_pair();
    int copy = dup(server);
    close(server);
    SHOW(events_of(client));
    pid_t child = start_child(wait_forever);
    dup2(listener, copy);
    SHOW(write(client, bytes, length));
    SHOW(events_of(client));
    kill(child, SIGKILL);
    SHOW(read(client, bytes, 1));
  }
}

CASE(passed_in_a_message) {
  int ends[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  open_pair();
  struct cmsghdr control[2] = {{.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS}};
  struct msghdr message = {.msg_iov = &(struct iovec){bytes, 1}, .msg_iovlen = 1, .msg_control = control,
                           .msg_controllen = CMSG_SPACE(sizeof(int))};
  memcpy(&control[1], &server, sizeof server);
  SHOW(sendmsg(ends[0], &message, 0));
  close(server);
  SHOW(events_of(client));
  if (fork() == 0) {
    recvmsg(ends[1], &message, 0);
    memcpy(&server, &control[1], sizeof server);
    _exit(write(server, "abc", 3));
  }
  SHOW(recv(client, bytes, 9, MSG_WAITALL));
}

static long read_two(void) { return recv(server, bytes, 2, MSG_WAITALL); }

CASE(blocked_call_keeps_its_socket) {
  open_pair();
  SHOW(write(client, "a", 1));
  deliver();
  pthread_t reader = start_thread(read_two);
  while (unread(server) > 0) usleep(200);
  close(server);
  SHOW(tcp_socket(0) == server);
  SHOW(events_of(client));
  SHOW(send(client, "b", 1, MSG_NOSIGNAL));
  SHOW(join(reader));
  SHOW(read(client, bytes, 1));
}
