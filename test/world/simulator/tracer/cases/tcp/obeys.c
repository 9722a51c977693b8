/* Makes the call that each line of its input names, so that a test can put faults between calls. */

#include "tcp.h"

#define IS(word) (strcmp(order, word) == 0)

static int current;
static long written, checked;

/* Each byte tells its place in the stream. */
static long write_next(int length, int flags) {
  for (int at = 0; at < length; at++) bytes[at] = (written + at) % 251;
  long sent = send(current, bytes, length, flags | MSG_NOSIGNAL);
  if (sent > 0) written += sent;
  return sent;
}

static long read_next(int length, int flags) {
  long got = recv(current, bytes, length, flags);
  for (int at = 0; at < got; at++)
    if ((unsigned char)bytes[at] != checked++ % 251) abort();
  return got;
}

static long keep_alive(int seconds) {
  set_number(current, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_number(current, SOL_TCP, TCP_KEEPIDLE, seconds);
  return set_number(current, SOL_TCP, TCP_KEEPINTVL, 1);
}

static long send_numbers(int count) {
  for (int number = 0; number < count; number++)
    if (write(current, &number, sizeof number) < 0) return -1;
  return count;
}

/* Prints the numbers of the datagrams that have arrived, each on a line, and sends them back. */
static long echo_numbers(void) {
  struct sockaddr_in from;
  socklen_t length = sizeof from;
  for (int number; recvfrom(current, &number, sizeof number, MSG_DONTWAIT, (void *)&from, &length) > 0;) {
    printf("%d\n", number);
    sendto(current, &number, sizeof number, 0, (void *)&from, sizeof from);
  }
  return -1;
}

static long obey(const char *order, int number, const char *host) {
  static const char QUERY[] = "header......\2db\4test";
  struct sockaddr_in to = {AF_INET, htons(number), {inet_addr(host)}, {0}};
  if (IS("listen")) return bind(listener = tcp_socket(0), (void *)&to, sizeof to) < 0 ? -1 : listen(listener, 8);
  if (IS("accept")) return (current = accept(listener, NULL, NULL)) < 0 ? -1 : 0;
  if (IS("connect")) return connect(current = tcp_socket(0), (void *)&to, sizeof to);
  if (IS("write") || IS("offer")) return write_next(number, IS("offer") ? MSG_DONTWAIT : 0);
  if (IS("read") || IS("gather")) return read_next(number, IS("gather") ? MSG_WAITALL : 0);
  if (IS("close")) return close(current);
  if (IS("keep-alive")) return keep_alive(number);
  if (IS("user-timeout")) return set_number(current, SOL_TCP, TCP_USER_TIMEOUT, 1000 * number);
  if (IS("ipv6")) return socket(AF_INET6, SOCK_STREAM, 0);
  if (IS("bind-udp")) return bind(current = socket(AF_INET, SOCK_DGRAM, 0), (void *)&to, sizeof to);
  if (IS("connect-udp")) return connect(current = socket(AF_INET, SOCK_DGRAM, 0), (void *)&to, sizeof to);
  if (IS("send-numbers")) return send_numbers(number);
  if (IS("echo-numbers")) return echo_numbers();
  if (IS("udp")) return sendto(socket(AF_INET, SOCK_DGRAM, 0), QUERY, sizeof QUERY, 0, (void *)&to, sizeof to);
  abort();
}

PROGRAM(obeys) {
  for (char line[64]; fgets(line, sizeof line, stdin) != NULL;) {
    char order[64], host[64] = "127.0.0.1";
    int number = 0;
    sscanf(line, "%s %d %s", order, &number, host);
    show(order, or_error(obey(order, number, host)));
  }
}
