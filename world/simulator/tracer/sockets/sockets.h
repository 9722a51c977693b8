/*
 * A server's emulated TCP and UDP sockets. The kernel never creates one, so nothing can reach a real network. The
 * tracer answers each system call from the state declared here, and reports it to the simulator's network model
 * (servers/network/), which carries data between sockets and sends events back.
 */

#include "../tracer.h"

#include <netinet/in.h>
#include <sys/socket.h>

#define INERT_OPTIONS_MAX 48
#define SEND_NS (3 * US)

/* In the host's byte order. */
struct address {
  uint32_t host;
  uint16_t port;
};

struct options {
  /* The options that the network model needs. options.c relies on their coming first. */
  struct socket_settings settings;
  int send_bytes, reuses_address, reuses_port, is_corked;
  bool has_fixed_send_bytes;
  struct linger linger;
  struct timeval receive_timeout, send_timeout;
  char congestion[16];
  /* Options that are stored only for getsockopt and `is_option_set`. */
  int inert[INERT_OPTIONS_MAX];
};

/* The Unix connection behind the program's descriptor, and the readiness that it shows at present (notifier.c). */
struct notifier {
  /* 0 until there is a descriptor. */
  ino_t inode;
  /* Our end, or -1. */
  int tracer_end;
  int64_t notified_at;
  int tokens, hung_up_ends;
  bool is_connected, is_buffer_filled, shows_read_shutdown, shows_write_shutdown, shows_error;
};

struct datagram {
  struct datagram *next;
  struct address source, destination;
  /* The simulator's number for it. */
  int64_t number;
  size_t length;
  char bytes[];
};

struct socket {
  struct socket *next;
  struct program *owner;
  /*
   * Unique within its program. The tracer numbers the sockets that the program creates 1, 3, 5 and so on. The simulator
   * gives even ids to incoming connections, so the two never collide.
   */
  int id;
  enum { UNCONNECTED, LISTENING, CONNECTING, CONNECTED, BROKEN } state;
  bool is_udp;
  struct address local, peer;
  /* What the program has asked for with bind. */
  struct address bound;
  /* The number of the peer's node, from 1, or 0 if the peer is a client. */
  int peer_node;
  struct options options;
  struct notifier notifier;
  /* The listener in whose accept queue this socket waits, or null. */
  struct socket *listener;
  int accept_queue_length;
  /* The result of the connection attempt has not been returned by connect yet. */
  bool has_unreported_connect;
  bool is_read_shut, is_write_shut, has_received_fin;
  int error;
  /* What a UDP socket has yet to read, oldest first. */
  struct datagram *datagrams;
  /* The program has read `received` up to `read_offset`. */
  struct bytes received;
  size_t read_offset;
  /* How many unread bytes a blocked read needs to continue, or 0. */
  size_t awaited_bytes;
  int64_t total_read, reported_read, unacknowledged;
};

static inline bool is_incoming(const struct socket *socket) { return socket->id % 2 == 0; }
/* For a socket that the program has created: how many it had created before. */
static inline int creation_index_of(const struct socket *socket) { return socket->id / 2; }
static inline size_t unread_bytes(const struct socket *socket) { return socket->received.length - socket->read_offset; }
static inline double pack_address(struct address address) { return (uint64_t)address.host << 16 | address.port; }
static inline struct address unpack_address(uint64_t value) { return (struct address){value >> 16, value}; }

/* Handles a call whose first argument is the socket. It answers or parks the call, which must never run natively. */
typedef void socket_handler(struct thread *, struct socket *);

/* blocked-calls.c */
struct fd_copy get_call_fd(struct thread *);
bool has_releasable_fd(void);
void release_retained_fds(void);

/* dispatch.c */
bool is_socket_call(const struct thread *);
int64_t get_call_timeout(struct thread *, const struct socket *, short event);
socket_handler await_writable, await_readable;

/* table.c */
/* The sockets of all programs, newest first. */
extern struct socket *sockets;
struct socket *add_socket(int id, struct options);
int allocate_socket_id(void);
void remove_socket(struct socket *);
void report_close(struct socket *, bool sends_reset);
void break_socket(struct socket *, int error);
int take_error(struct socket *);
char *report_call(enum socket_call, const struct socket *, double first, double second, size_t length);
void report_with_settings(enum socket_call, const struct socket *, double first, double second);

/* notifier.c */
long open_notifier(struct thread *, struct socket *, int flags);
void notify_readable(struct socket *);
void raise_readiness(struct socket *);
void sync_readiness(struct socket *, int tracee_end);
void count_hang_ups(void);
bool is_closed_by_program(const struct socket *);

/* addresses.c */
int read_address(const struct thread *, uint64_t pointer, int length, struct address *);
int write_address(const struct thread *, uint64_t pointer, uint64_t length_pointer, struct address);
bool is_loopback(uint32_t host);
bool is_local(struct address);
bool is_in_trial(struct address);
bool has_route(const struct socket *, struct address destination);
uint32_t choose_source(const struct socket *, struct address destination);
bool has_peer(const struct socket *);
socket_handler on_getsockname, on_getpeername;

/* ports.c */
bool is_in_use(const struct socket *, struct address);
bool choose_port(struct socket *);
bool set_peer(struct socket *, struct address);
void enter_time_wait(const struct socket *);
void clear_time_waits(void);
socket_handler bind_socket;

/* connections.c */
socket_handler listen_socket, connect_socket, accept_connection, shutdown_socket;

/* sending.c */
void choose_send_buffer(struct socket *, bool is_small);
bool has_send_space(const struct socket *);
void reschedule_after_send(const struct thread *);
void acknowledge_bytes(struct socket *, int64_t bytes);
size_t send_bytes(struct thread *, struct socket *, const char *data, size_t length);
handler raise_sigpipe;
socket_handler send_buffers, send_file;

/* receiving.c */
long peek_received(struct socket *, char *data, size_t length);
void consume_bytes(struct thread *, struct socket *, size_t length);
socket_handler receive_buffers;

/* options.c */
struct options default_options(bool is_udp);
bool is_option_set(struct socket *, int level, int name);
socket_handler set_option, get_option;

/* events.c */
int node_number_of(const struct program *);

/* udp/socket.c */
void report_udp_binding(const struct socket *);
void close_udp(struct socket *);
int count_messages(const struct thread *);
uint64_t find_msghdr(const struct thread *);
int load_message_buffers(const struct thread *, struct buffers *);
bool finish_message(struct thread *, long result);
socket_handler bind_udp, connect_udp;

/* udp/sending.c */
socket_handler send_datagrams;

/* udp/receiving.c */
void queue_datagram(struct socket *, const struct record *, const char *data);
void remove_first_datagram(struct socket *);
socket_handler receive_datagrams;
