/* Reads, writes and options. */

#include "tcp.h"

#include <sys/sendfile.h>

static long write_many(void) {
  return writev(client, (struct iovec[]){{bytes, 7}, {NULL, 0}, {bytes + 7, MANY_BYTES - 7}}, 3);
}

CASE(large_transfer) {
  static char got[MANY_BYTES];
  for (int at = 0; at < MANY_BYTES; at += 101) bytes[at] = at;
  open_pair();
  pthread_t writer = start_thread(write_many);
  SHOW(recv(server, got, MANY_BYTES, MSG_WAITALL));
  SHOW(join(writer));
  SHOW(memcmp(bytes, got, MANY_BYTES));
}

CASE(full_window) {
  open_pair();
  set_number(client, SOL_SOCKET, SO_SNDBUF, 65536);
  int epoll = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLOUT | EPOLLET};
  long total = send(client, bytes, MANY_BYTES, MSG_DONTWAIT), sent;
  SHOW(total > 0 && total < MANY_BYTES);
  set_timeout(client, SO_SNDTIMEO, 5);
  while ((sent = write(client, bytes, MANY_BYTES)) > 0) total += sent;
  SHOW(sent);
  epoll_ctl(epoll, EPOLL_CTL_ADD, client, &event);
  SHOW(recv(server, bytes, total, MSG_WAITALL) == total);
  SHOW(epoll_wait(epoll, &event, 1, -1));
  total = send(client, bytes, MANY_BYTES, MSG_DONTWAIT);
  close(client);
  SHOW(recv(server, bytes, MANY_BYTES, MSG_WAITALL) == total);
}

CASE(reset_ends_a_blocked_write) {
  open_pair();
  set_number(client, SOL_SOCKET, SO_SNDBUF, 65536);
  pthread_t writer = start_thread(write_many);
  SHOW(read(server, &(char){0}, 1));
  close(server);
  long sent = join(writer);
  SHOW(sent > 0 && sent < MANY_BYTES);
  SHOW(write(client, bytes, 1));
}

static long write_slowly(void) {
  for (int count = 0; count < 9; count++, usleep(200)) send(client, "x", 1, 0);
  return 0;
}

CASE(waits_for_enough) {
  open_pair();
  start_thread(write_slowly);
  SHOW(recv(server, bytes, 3, MSG_PEEK | MSG_WAITALL));
  SHOW(recv(server, bytes, 5, MSG_WAITALL));
  set_number(server, SOL_SOCKET, SO_RCVLOWAT, 4);
  SHOW(poll(&(struct pollfd){server, POLLIN, 0}, 1, -1));
  SHOW(unread(server));
  SHOW(recv(server, bytes, 1, MSG_TRUNC));
  SHOW(events_of(server));
  set_timeout(server, SO_RCVTIMEO, 5);
  SHOW(recv(server, bytes, 9, MSG_WAITALL));
  SHOW(recv(server, bytes, 9, 0));
  set_timeout(listener, SO_RCVTIMEO, 5);
  SHOW(accept(listener, NULL, NULL));
}

CASE(interrupted_by_signals) {
  open_pair();
  SHOW(write(client, "ab", 2));
  deliver();
  handle(SIGALRM, 0);
  ualarm(300, 300);
  long results[] = {recv(server, bytes, 9, MSG_WAITALL), or_error(read(server, bytes, 9)),
                    or_error(accept(listener, NULL, NULL))};
  handle(SIGALRM, SA_RESTART);
  for (int at = 0; at < COUNT_OF(results); at++) show("result", results[at]);
  start_child(write_slowly);
  for (int count = 0; count < 9; count++) SHOW(read(server, bytes, 1));
  set_timeout(server, SO_RCVTIMEO, LONG_MS);
  SHOW(read(server, bytes, 1));
}

CASE(message_details) {
  open_pair();
  struct sockaddr_in address = loopback(port_of(listener));
  socklen_t length = sizeof address;
  struct msghdr message = {.msg_name = &address, .msg_namelen = length, .msg_iov = &(struct iovec){bytes, 2},
                           .msg_iovlen = 1, .msg_control = bytes + 8, .msg_controllen = 64, .msg_flags = MSG_EOR};
  SHOW(sendto(client, "abc", 3, 0, (void *)&address, length));
  SHOW(recvmsg(server, &message, 0));
  SHOW(message.msg_namelen + message.msg_controllen + message.msg_flags);
  SHOW(recvfrom(server, bytes, 9, 0, (void *)&address, &length));
  SHOW(length);
  SHOW(recv(server, bytes, 1, MSG_OOB));
  SHOW(recv(server, bytes, 1, MSG_ERRQUEUE));
}

static long read_all(void) { return recv(server, bytes, MANY_BYTES, MSG_WAITALL); }

CASE(sends_a_file) {
  open_pair();
  set_number(client, SOL_SOCKET, SO_SNDBUF, 65536);
  int file = memfd_create("sent", 0);
  SHOW(pwrite(file, "abcdef", 6, 500000));
  pthread_t reader = start_thread(read_all);
  off_t offset = 500004;
  SHOW(sendfile(client, file, NULL, 500002));
  SHOW(sendfile(client, file, &offset, 9));
  SHOW(sendfile(client, file, &offset, 9));
  SHOW(lseek(file, 0, SEEK_CUR));
  SHOW(sendfile(client, -1, NULL, 1));
  close(client);
  SHOW(join(reader));
  puts(bytes + 500000);
}

CASE(options_read_back) {
  static const int OPTIONS[][2] = {
      {SOL_SOCKET, SO_REUSEADDR}, {SOL_SOCKET, SO_KEEPALIVE}, {SOL_SOCKET, SO_OOBINLINE}, {SOL_SOCKET, SO_SNDBUF},
      {SOL_SOCKET, SO_RCVBUF},    {SOL_SOCKET, SO_TYPE},      {SOL_SOCKET, SO_DOMAIN},    {SOL_SOCKET, SO_PROTOCOL},
      {SOL_TCP, TCP_NODELAY},     {SOL_TCP, TCP_KEEPIDLE},    {SOL_TCP, TCP_KEEPINTVL},   {SOL_TCP, TCP_KEEPCNT},
      {SOL_TCP, TCP_USER_TIMEOUT}, {SOL_IP, IP_TTL},          {SOL_TCP, 999},             {SOL_IPV6, IPV6_V6ONLY}};
  for (int at = 0; at < COUNT_OF(OPTIONS); at++) {
    int level = OPTIONS[at][0], name = OPTIONS[at][1];
    listener = bound_socket();
    SHOW(at);
    SHOW(set_number(listener, level, name, 64));
    SHOW(set_number(listener, level, name, 40000));
    listen(listener, 1);
    connect_to(tcp_socket(0), port_of(listener));
    SHOW(get_number(server = accept(listener, NULL, NULL), level, name));
  }
  struct timeval time;
  SHOW(set_timeout(server, SO_RCVTIMEO, 2500));
  SHOW(getsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &time, &(socklen_t){sizeof time}));
  SHOW(time.tv_sec * 1000000 + time.tv_usec);
  SHOW(set_number(server, SOL_SOCKET, SO_LINGER, 1));
}

/* The descriptor that epoll watches is closed, so only a duplicate that was never used keeps the socket. */
CASE(each_unread_arrival_is_an_edge) {
  open_pair();
  int epoll = epoll_create1(0), duplicate = dup(server), edges = 0;
  struct epoll_event event = {EPOLLIN | EPOLLET, {0}};
  epoll_ctl(epoll, EPOLL_CTL_ADD, server, &event);
  close(server);
  for (int arrival = 0; arrival < 300; arrival++) {
    if (write(client, "x", 1) != 1) abort();
    edges += epoll_wait(epoll, &event, 1, LONG_MS);
    edges += epoll_wait(epoll, &event, 1, 0);
  }
  SHOW(edges);
  SHOW(read(duplicate, bytes, 1000));
  SHOW(events_of(duplicate));
}
