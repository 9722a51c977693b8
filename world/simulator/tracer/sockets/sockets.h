/*
 * A server's TCP and UDP sockets. The kernel never makes one, so nothing can reach a real network. We answer each call
 * from a socket's own state, and the simulator (servers/network) does all that lies between two sockets.
 */

#include "../supervisor.h"

#include <netinet/in.h>
#include <sys/socket.h>

/* The kinds of records. servers/network/records.ts has the same lists, and says what their values mean. */
enum emitted { LISTENS, CONNECTS, ACCEPTS, SENDS, HAS_READ, ENDS, CLOSES, SETS_OPTIONS, TRIES_UNSIMULATED };
enum told { BOOTED, INCOMING, ESTABLISHED, RECEIVED, ACKNOWLEDGED, PEER_ENDED, RESET, TIMED_OUT };
enum unsimulated { IPV6, OUTSIDE_ADDRESS, NAME_QUERY, DATAGRAM, FOREIGN_SOCKET, UNKNOWN_OPTION };

/* The simulator acknowledges no fewer bytes at once, because that takes a step. */
#define ACKNOWLEDGED_BYTES_MIN 16384
#define INERT_OPTIONS_MAX 48

/* In the host's byte order. */
struct address {
  uint32_t host;
  uint16_t port;
};

struct options {
  /* The simulator gets these as they lie here. */
  struct settings {
    int receive_bytes, low_water, user_timeout_ms, connect_retries, keeps_alive, idle_s, probe_interval_s, probes;
  } settings;
  int send_bytes, reuses_address, reuses_port, is_corked;
  bool has_fixed_send_bytes;
  struct linger linger;
  struct timeval receive_timeout, send_timeout;
  char congestion[16];
  /* Those that only read back. */
  int inert[INERT_OPTIONS_MAX];
};

/* What the program's descriptor shows at present (doorbell.c). */
struct doorbell {
  /* 0 until there is a descriptor. */
  ino_t inode;
  /* Our end, or -1. */
  int far;
  int64_t rung_at;
  int rings, hung_up_ends;
  bool is_wired, is_plugged, shows_read_end, shows_write_end, shows_error;
};

struct socket {
  struct socket *next;
  struct program *owner;
  /* We give out odd ids, and the simulator even ones. */
  int id;
  enum { UNCONNECTED, LISTENING, CONNECTING, CONNECTED, BROKEN } state;
  bool is_udp;
  struct address own, peer;
  /* What the program has asked for with bind. */
  struct address bound;
  /* Counted from 1. It is 0 for a client. */
  int peer_node;
  struct options options;
  struct doorbell bell;
  /* The listener, until the socket is accepted; and how many wait for this one. */
  struct socket *listener;
  int waiting;
  /* No call of connect has told yet how the attempt ended. */
  bool owes_result;
  bool is_read_shut, is_write_shut, has_peer_ended;
  int error;
  /* The program has read `received` up to `read_at`. */
  struct bytes received;
  size_t read_at;
  /* What a blocked read needs to go on, or 0. */
  size_t awaited_bytes;
  int64_t total_read, reported_read, unacknowledged;
};

static inline size_t unread_bytes(const struct socket *socket) { return socket->received.length - socket->read_at; }
static inline double packed(struct address address) { return (uint64_t)address.host << 16 | address.port; }
static inline struct address unpacked(uint64_t value) { return (struct address){value >> 16, value}; }

/* Handles a call whose first argument is the socket. It answers or parks the call, which must never run natively. */
typedef void socket_handler(struct thread *, struct socket *);

/* blocked-calls.c */
struct copy first_copy(struct thread *);
void release_kept_copies(void);

/* dispatch.c */
bool takes_socket(const struct thread *);
int64_t patience_of(struct thread *, const struct socket *, short event);
socket_handler await_room, await_arrival;

/* table.c */
/* Those of all programs, the newest first. */
extern struct socket *sockets;
struct socket *add_socket(int id, struct options);
int new_socket_id(void);
void remove_socket(struct socket *);
void hang_up(struct socket *, bool resets);
void break_socket(struct socket *, int error);
int take_error(struct socket *);
char *report(enum emitted, const struct socket *, double first, double second, size_t length);
void report_with_settings(enum emitted, const struct socket *, double first, double second);

/* doorbell.c */
long open_doorbell(struct thread *, struct socket *, int flags);
void ring(struct socket *);
void show_arrival(struct socket *);
void show_state(struct socket *, int near);
void look_for_hang_ups(void);
bool is_abandoned(const struct socket *);

/* addresses.c */
int read_address(const struct thread *, uint64_t place, int length, struct address *);
int write_address(const struct thread *, uint64_t place, uint64_t length_place, struct address);
bool is_local(struct address);
bool has_peer(const struct socket *);
socket_handler get_own_address, get_peer_address;

/* ports.c */
bool is_in_use(const struct socket *, struct address);
bool choose_port(struct socket *);
bool set_peer(struct socket *, struct address);
void hold_port(const struct socket *);
void free_held_ports(void);
socket_handler bind_socket;

/* connections.c */
socket_handler listen_on, connect_socket, accept_from, shut_down;

/* sending.c */
void choose_send_buffer(struct socket *, bool is_small);
bool has_room(const struct socket *);
void acknowledge(struct socket *, int64_t bytes);
socket_handler send_buffers, send_file;

/* receiving.c */
socket_handler receive_buffers;

/* options.c */
struct options default_options(void);
socket_handler set_option, get_option;

/* udp.c */
socket_handler connect_udp, send_udp, receive_datagrams;
