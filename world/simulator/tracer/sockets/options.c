/*
 * Emulates getsockopt and setsockopt on TCP and UDP sockets, with the defaults of Linux. An option that is not listed
 * here fails with ENOPROTOOPT, as on an older kernel.
 */

#include "sockets.h"

#include <limits.h>
#include <netinet/tcp.h>

#define BUFFER_BYTES_MAX 212992
#define SEGMENT_BYTES 32768
#define FIELD(name) offsetof(struct options, name)
/* Marks an option that is stored only for getsockopt and `is_option_set`. */
#define INERT FIELD(inert)

/* An option whose value is an int. */
static const struct int_option {
  int level, name;
  size_t offset;
  /* A flag is 0 or 1. Out of bounds, a number is refused or clamped. The size of a buffer is also doubled. */
  enum { FLAG, CHECKED, CLAMPED, DOUBLED } rule;
  int initial, min, max;
} INT_OPTIONS[] = {
    {SOL_SOCKET, SO_REUSEADDR, FIELD(reuses_address), .rule = FLAG},
    {SOL_SOCKET, SO_REUSEPORT, FIELD(reuses_port), .rule = FLAG},
    {SOL_SOCKET, SO_KEEPALIVE, FIELD(settings.keeps_alive), .rule = FLAG},
    {SOL_SOCKET, SO_SNDBUF, FIELD(send_bytes), DOUBLED, 16384, 2304, BUFFER_BYTES_MAX},
    {SOL_SOCKET, SO_RCVBUF, FIELD(settings.receive_bytes), DOUBLED, 131072, 1152, BUFFER_BYTES_MAX},
    {SOL_SOCKET, SO_RCVLOWAT, FIELD(settings.low_water), CLAMPED, 1, 1, 3 << 20},
    {SOL_TCP, TCP_CORK, FIELD(is_corked), .rule = FLAG},
    {SOL_TCP, TCP_KEEPIDLE, FIELD(settings.idle_s), CHECKED, 7200, 1, 32767},
    {SOL_TCP, TCP_KEEPINTVL, FIELD(settings.probe_interval_s), CHECKED, 75, 1, 32767},
    {SOL_TCP, TCP_KEEPCNT, FIELD(settings.probes), CHECKED, 9, 1, 127},
    {SOL_TCP, TCP_SYNCNT, FIELD(settings.connect_retries), CHECKED, 6, 1, 127},
    {SOL_TCP, TCP_USER_TIMEOUT, FIELD(settings.user_timeout_ms), CHECKED, 0, 0, INT_MAX},

    {SOL_SOCKET, SO_BROADCAST, INERT, .rule = FLAG},
    {SOL_SOCKET, SO_DEBUG, INERT, .rule = FLAG},
    {SOL_SOCKET, SO_DONTROUTE, INERT, .rule = FLAG},
    {SOL_SOCKET, SO_OOBINLINE, INERT, .rule = FLAG},
    {SOL_SOCKET, SO_TIMESTAMP, INERT, .rule = FLAG},
    {SOL_SOCKET, SO_PRIORITY, INERT, CLAMPED, 0, 0, INT_MAX},
    {SOL_SOCKET, SO_MARK, INERT, CLAMPED, 0, 0, INT_MAX},
    {SOL_SOCKET, SO_BUSY_POLL, INERT, CHECKED, 0, 0, INT_MAX},
    {SOL_SOCKET, SO_INCOMING_CPU, INERT, CLAMPED, 0, 0, INT_MAX},
    {SOL_TCP, TCP_NODELAY, INERT, .rule = FLAG},
    {SOL_TCP, TCP_QUICKACK, INERT, FLAG, .initial = 1},
    {SOL_TCP, TCP_THIN_LINEAR_TIMEOUTS, INERT, .rule = FLAG},
    {SOL_TCP, TCP_FASTOPEN_CONNECT, INERT, .rule = FLAG},
    {SOL_TCP, TCP_FASTOPEN, INERT, CHECKED, 0, 0, INT_MAX},
    {SOL_TCP, TCP_MAXSEG, INERT, CHECKED, SEGMENT_BYTES, 0, 32767},
    {SOL_TCP, TCP_DEFER_ACCEPT, INERT, CLAMPED, 0, 0, INT_MAX},
    {SOL_TCP, TCP_LINGER2, INERT, CLAMPED, 60, 0, 120},
    {SOL_TCP, TCP_WINDOW_CLAMP, INERT, CLAMPED, 0, 0, INT_MAX},
    {SOL_TCP, TCP_NOTSENT_LOWAT, INERT, CLAMPED, 0, 0, INT_MAX},
    {SOL_IP, IP_TOS, INERT, CLAMPED, 0, 0, 255},
    {SOL_IP, IP_TTL, INERT, CHECKED, 64, -1, 255},
    {SOL_IP, IP_MTU_DISCOVER, INERT, CHECKED, 1, 0, 5},
    {SOL_IP, IP_RECVERR, INERT, .rule = FLAG},
    {SOL_IP, IP_RECVTOS, INERT, .rule = FLAG},
    {SOL_IP, IP_RECVTTL, INERT, .rule = FLAG},
    {SOL_IP, IP_PKTINFO, INERT, .rule = FLAG},
    {SOL_IP, IP_FREEBIND, INERT, .rule = FLAG},
    {SOL_IP, IP_BIND_ADDRESS_NO_PORT, INERT, .rule = FLAG},
    {SOL_IP, IP_MULTICAST_ALL, INERT, FLAG, .initial = 1},
    {SOL_IP, IP_MULTICAST_LOOP, INERT, FLAG, .initial = 1},
    {SOL_IP, IP_MULTICAST_TTL, INERT, CHECKED, 1, -1, 255},
};

union option_value {
  int number;
  struct linger linger;
  struct timeval time;
  struct ucred credentials;
  struct tcp_info info;
  char name[16];
};

static int *find_storage(struct options *options, const struct int_option *option) {
  _Static_assert(COUNT_OF(INT_OPTIONS) <= COUNT_OF(options->inert), "make room for the option");
  return option->offset == INERT ? &options->inert[option - INT_OPTIONS] : (int *)((char *)options + option->offset);
}

static const struct int_option *find_int_option(int level, int name) {
  for (const struct int_option *option = INT_OPTIONS; option < INT_OPTIONS + COUNT_OF(INT_OPTIONS); option++)
    if (option->level == level && option->name == name) return option;
  return NULL;
}

struct options default_options(bool is_udp) {
  struct options options = {.congestion = "cubic"};
  for (size_t i = 0; i < COUNT_OF(INT_OPTIONS); i++) *find_storage(&options, &INT_OPTIONS[i]) = INT_OPTIONS[i].initial;
  if (is_udp) options.send_bytes = options.settings.receive_bytes = BUFFER_BYTES_MAX;
  return options;
}

/* The option must be one of INT_OPTIONS. */
bool is_option_set(struct socket *socket, int level, int name) {
  return *find_storage(&socket->options, find_int_option(level, name)) != 0;
}

static int set_int_option(struct socket *socket, const struct int_option *option, int value) {
  if (option->rule == FLAG) value = value != 0;
  else if (option->rule != CHECKED) value = value < 0 ? option->max : MAX(option->min, MIN(value, option->max));
  else if (value < option->min || value > option->max) return -EINVAL;
  *find_storage(&socket->options, option) = option->rule == DOUBLED ? 2 * value : value;
  socket->options.has_fixed_send_bytes |= option->offset == FIELD(send_bytes);
  // `settings`, the first member of `struct options`, holds the options that the simulator's network model needs.
  bool is_setting = option->offset < sizeof(struct socket_settings);
  if (is_setting && socket->state != UNCONNECTED) report_with_settings(SOCKET_CALL_SET_OPTIONS, socket, 0, 0);
  return 0;
}

static int set_timeout(struct timeval *timeout, struct timeval time, size_t length) {
  if (length < sizeof time) return -EINVAL;
  if (time.tv_usec < 0 || time.tv_usec >= SECOND / US) return -EDOM;
  *timeout = time;
  return 0;
}

#define OPTION(level, name) ((uint64_t)(level) << 32 | (uint32_t)(name))

static int set_value(struct socket *socket, int level, int name, const union option_value *value, size_t length) {
  struct options *options = &socket->options;
  const struct int_option *option = find_int_option(level, name);
  bool is_short = length < sizeof(int) && level != SOL_IP;
  if (option != NULL) return is_short ? -EINVAL : set_int_option(socket, option, value->number);
  switch (OPTION(level, name)) {
  case OPTION(SOL_SOCKET, SO_RCVTIMEO): return set_timeout(&options->receive_timeout, value->time, length);
  case OPTION(SOL_SOCKET, SO_SNDTIMEO): return set_timeout(&options->send_timeout, value->time, length);
  case OPTION(SOL_SOCKET, SO_LINGER):
    if (length < sizeof value->linger) return -EINVAL;
    options->linger.l_onoff = value->linger.l_onoff != 0;
    if (options->linger.l_onoff) options->linger.l_linger = value->linger.l_linger;
    return 0;
  case OPTION(SOL_TCP, TCP_CONGESTION): memcpy(options->congestion, value->name, sizeof value->name - 1); return 0;
  case OPTION(SOL_SOCKET, SO_SNDBUFFORCE):
  case OPTION(SOL_SOCKET, SO_RCVBUFFORCE): return -EPERM;
  case OPTION(SOL_SOCKET, SO_BINDTODEVICE):
  case OPTION(SOL_IP, IP_MULTICAST_IF):
  case OPTION(SOL_IP, IP_ADD_MEMBERSHIP):
  case OPTION(SOL_IP, IP_DROP_MEMBERSHIP): return 0;
  }
  // The report carries the level and the option in place of a host and a port.
  if (level != SOL_IPV6)
    report_call(SOCKET_CALL_UNSIMULATED, socket, UNSIMULATED_SOCKET_OPTION, pack_address((struct address){level, name}),
                0);
  return -ENOPROTOOPT;
}

void set_option(struct thread *thread, struct socket *socket) {
  union option_value value;
  memset(&value, 0, sizeof value);
  int length = MIN((int)argument(thread, 4), (int)sizeof value);
  if (length < 0) return answer_call(thread, -EINVAL);
  if (length > 0 && !read_memory(thread, argument(thread, 3), &value, length)) return answer_call(thread, -EFAULT);
  answer_call(thread, set_value(socket, argument(thread, 1), argument(thread, 2), &value, length));
}

static int tcp_state_of(const struct socket *socket) {
  if (socket->state == LISTENING) return TCP_LISTEN;
  if (socket->state == CONNECTING) return TCP_SYN_SENT;
  if (!has_peer(socket)) return TCP_CLOSE;
  return socket->has_received_fin ? TCP_CLOSE_WAIT : socket->is_write_shut ? TCP_FIN_WAIT2 : TCP_ESTABLISHED;
}

static int copy_value(union option_value *value, const void *data, size_t length) {
  memcpy(value, data, length);
  return length;
}

static int copy_int(union option_value *value, int number) { return copy_value(value, &number, sizeof number); }

/* Returns the value's length, or an error. */
static int get_value(struct socket *socket, int level, int name, union option_value *value) {
  struct options *options = &socket->options;
  const struct int_option *option = find_int_option(level, name);
  if (option != NULL) return copy_int(value, *find_storage(options, option));
  switch (OPTION(level, name)) {
  case OPTION(SOL_SOCKET, SO_ERROR): return copy_int(value, take_error(socket));
  case OPTION(SOL_SOCKET, SO_DOMAIN): return copy_int(value, AF_INET);
  case OPTION(SOL_SOCKET, SO_TYPE): return copy_int(value, socket->is_udp ? SOCK_DGRAM : SOCK_STREAM);
  case OPTION(SOL_SOCKET, SO_PROTOCOL): return copy_int(value, socket->is_udp ? IPPROTO_UDP : IPPROTO_TCP);
  case OPTION(SOL_SOCKET, SO_ACCEPTCONN): return copy_int(value, socket->state == LISTENING);
  case OPTION(SOL_SOCKET, SO_SNDLOWAT): return copy_int(value, 1);
  case OPTION(SOL_SOCKET, SO_LINGER): return copy_value(value, &options->linger, sizeof value->linger);
  case OPTION(SOL_SOCKET, SO_RCVTIMEO): return copy_value(value, &options->receive_timeout, sizeof value->time);
  case OPTION(SOL_SOCKET, SO_SNDTIMEO): return copy_value(value, &options->send_timeout, sizeof value->time);
  case OPTION(SOL_SOCKET, SO_PEERCRED): return copy_value(value, &(struct ucred){0, -1, -1}, sizeof value->credentials);
  case OPTION(SOL_TCP, TCP_CONGESTION): return copy_value(value, options->congestion, sizeof value->name);
  case OPTION(SOL_TCP, TCP_INFO):
    memset(value, 0, sizeof *value);
    value->info.tcpi_state = tcp_state_of(socket);
    value->info.tcpi_snd_mss = value->info.tcpi_rcv_mss = SEGMENT_BYTES;
    return sizeof value->info;
  case OPTION(SOL_SOCKET, SO_BINDTODEVICE):
  case OPTION(SOL_IP, IP_OPTIONS): return 0;
  }
  return level == SOL_SOCKET || level == SOL_TCP || level == SOL_IP ? -ENOPROTOOPT : -EOPNOTSUPP;
}

void get_option(struct thread *thread, struct socket *socket) {
  union option_value value;
  int capacity;
  if (!read_memory(thread, argument(thread, 4), &capacity, sizeof capacity)) return answer_call(thread, -EFAULT);
  int length = capacity < 0 ? -EINVAL : get_value(socket, argument(thread, 1), argument(thread, 2), &value);
  if (length == -ENOPROTOOPT) return refuse_call(thread, ENOPROTOOPT, "with an unknown option");
  if (length < 0) return answer_call(thread, length);
  if (length < capacity) write_memory(thread, argument(thread, 4), &length, sizeof length);
  if (MIN(length, capacity) == 0) answer_call(thread, 0);
  else answer_with_data(thread, 3, &value, MIN(length, capacity));
}
