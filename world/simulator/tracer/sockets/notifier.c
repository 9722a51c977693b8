/*
 * Makes the readiness of an emulated socket visible to the kernel. The program's descriptor is one end of a Unix
 * connection, the notifier, whose other end the tracer holds. No payload crosses it. It only mirrors the socket's
 * state, so that poll, epoll, dup, fork and SCM_RIGHTS need no emulation:
 *
 *   unconnected   the notifier is not connected either
 *   readable      we have sent it a token of one byte
 *   not writable  we have filled its small send buffer
 *   shut down     we have shut down our end
 *   error         we have closed our end, where one byte always lies unread
 *
 * The last cannot be undone. A UDP socket outlives its errors, so it shows them as readable instead.
 */

#include "sockets.h"

#include <sys/epoll.h>
#include <sys/un.h>

/* The kernel doubles the buffer, and calls a socket writable until a quarter of that is used. */
#define FILLER_BYTES 4096
#define BUFFER_BYTES (2 * FILLER_BYTES)
/* This many tokens fit into our end's send buffer on any machine. */
#define TOKENS_MAX 128

/* All notifiers connect to this path in the tracer's working directory. */
static const struct sockaddr_un LISTENER_ADDRESS = {AF_UNIX, "door"};
static int listener = -1, hang_up_epoll;
static char filler[FILLER_BYTES + 1];

static void open_listener(void) {
  hang_up_epoll = epoll_create1(EPOLL_CLOEXEC);
  listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (hang_up_epoll < 0 || bind(listener, (const void *)&LISTENER_ADDRESS, sizeof LISTENER_ADDRESS) != 0 ||
      listen(listener, 1) != 0)
    die("local socket");
}

static void watch_for_hang_up(const struct notifier *notifier, int end) {
  struct epoll_event event = {.data.u64 = notifier->inode};
  if (epoll_ctl(hang_up_epoll, EPOLL_CTL_ADD, end, &event) != 0) die("epoll_ctl");
}

/* Runs in place of the thread's call. Returns the program's new descriptor, or an error. */
long open_notifier(struct thread *thread, struct socket *socket, int flags) {
  if (listener < 0) open_listener();
  long descriptor = run_substitute(thread, (struct call){SYS_socket, {AF_UNIX, SOCK_STREAM | flags}});
  if (descriptor < 0) return descriptor;
  struct fd_copy tracee_end = get_fd_copy(thread->process, descriptor);
  if (tracee_end.descriptor < 0) return -EMFILE;
  thread->process->fd_copies[descriptor].socket = socket;
  socket->notifier.inode = tracee_end.inode;
  watch_for_hang_up(&socket->notifier, tracee_end.descriptor);
  sync_readiness(socket, tracee_end.descriptor);
  return descriptor;
}

static void connect_notifier(struct notifier *notifier, int tracee_end) {
  setsockopt(tracee_end, SOL_SOCKET, SO_SNDBUF, &(int){BUFFER_BYTES}, sizeof(int));
  if (connect(tracee_end, (const void *)&LISTENER_ADDRESS, sizeof LISTENER_ADDRESS) != 0) die("connect");
  if ((notifier->tracer_end = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK)) < 0) die("accept");
  send(tracee_end, filler, 1, MSG_DONTWAIT);
  watch_for_hang_up(notifier, notifier->tracer_end);
  notifier->is_connected = true;
}

static bool is_readable(const struct socket *socket) {
  if (socket->is_udp) return socket->datagrams != NULL || socket->error != 0;
  size_t needed = socket->awaited_bytes > 0 ? socket->awaited_bytes : (size_t)socket->options.settings.low_water;
  return socket->accept_queue_length > 0 || unread_bytes(socket) >= needed;
}

static bool is_writable(const struct socket *socket) {
  return socket->state != LISTENING && socket->state != CONNECTING && (socket->is_write_shut || has_send_space(socket));
}

/* Returns our copy of one of the program's descriptors for the notifier, or -1. */
static int find_tracee_end(const struct notifier *notifier) {
  EACH(thread, program->threads) {
    int limit = thread->state == DEAD ? 0 : read_proc_number(thread->tid, "status", "\nFDSize:");
    for (int descriptor = 0; descriptor < limit; descriptor++) {
      char path[64];
      struct stat status;
      snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->tid, descriptor);
      if (stat(path, &status) == 0 && S_ISSOCK(status.st_mode) && status.st_ino == notifier->inode)
        return get_fd_copy(thread->process, descriptor).descriptor;
    }
  }
  return -1;
}

static void take_back_tokens(struct notifier *notifier, int tracee_end, int count) {
  if (count <= 0 || tracee_end < 0) return;
  recv(tracee_end, filler, count, MSG_DONTWAIT);
  notifier->tokens -= count;
}

/* Each arrival is a new edge for epoll, even if the socket was readable. */
void notify_readable(struct socket *socket) {
  struct notifier *notifier = &socket->notifier;
  if (notifier->tracer_end < 0 || !is_readable(socket)) return;
  // Tokens pile up while the program makes no call on the socket.
  if (notifier->tokens == TOKENS_MAX) take_back_tokens(notifier, find_tracee_end(notifier), TOKENS_MAX - 1);
  if (notifier->tokens == TOKENS_MAX) return;
  // After a shutdown no token can be sent, but repeating the shutdown wakes epoll too.
  if (notifier->shows_read_shutdown) shutdown(notifier->tracer_end, SHUT_WR);
  else if (notifier->tokens == 0 || notifier->notified_at != now())
    notifier->tokens += send(notifier->tracer_end, filler, 1, 0) == 1;
  notifier->notified_at = now();
}

/* Raises the poll events that the socket has gained. That needs only our end. */
void raise_readiness(struct socket *socket) {
  struct notifier *notifier = &socket->notifier;
  if (notifier->tracer_end < 0) return;
  if (notifier->tokens == 0 && !notifier->shows_read_shutdown) notify_readable(socket);
  if (notifier->is_buffer_filled && is_writable(socket)) {
    recv(notifier->tracer_end, filler, 1 + FILLER_BYTES, 0);
    notifier->is_buffer_filled = false;
  }
  // A listener that was shut down must wake those who wait for it.
  bool is_disconnected = socket->state == UNCONNECTED && !socket->is_udp;
  bool is_read_shut = socket->is_read_shut || is_disconnected, is_write_shut = socket->is_write_shut || is_disconnected;
  if (is_read_shut && !notifier->shows_read_shutdown) shutdown(notifier->tracer_end, SHUT_WR);
  if (is_write_shut && !notifier->shows_write_shutdown) shutdown(notifier->tracer_end, SHUT_RD);
  notifier->shows_read_shutdown = is_read_shut;
  notifier->shows_write_shutdown = is_write_shut;
  if (socket->error == 0 || socket->is_udp) return;
  close(notifier->tracer_end);
  notifier->tracer_end = -1;
  notifier->shows_error = true;
}

/* Clears the poll events that a call has consumed, and raises new ones. */
void sync_readiness(struct socket *socket, int tracee_end) {
  struct notifier *notifier = &socket->notifier;
  if (!notifier->is_connected && (socket->state != UNCONNECTED || socket->is_udp))
    connect_notifier(notifier, tracee_end);
  // A readable socket keeps one token, and any other none.
  if (!notifier->shows_read_shutdown) take_back_tokens(notifier, tracee_end, notifier->tokens - is_readable(socket));
  if (!notifier->is_buffer_filled && !is_writable(socket)) {
    send(tracee_end, filler, FILLER_BYTES, MSG_DONTWAIT);
    send(tracee_end, filler, 1, MSG_DONTWAIT);
    notifier->is_buffer_filled = true;
  }
  if (notifier->shows_error && socket->error == 0) {
    getsockopt(tracee_end, SOL_SOCKET, SO_ERROR, &(int){0}, &(socklen_t){sizeof(int)});
    notifier->shows_error = false;
  }
  raise_readiness(socket);
}

/* Counts for each notifier how many of its ends report a hang-up. If our end does not exist, it counts as one. */
void count_hang_ups(void) {
  size_t ends = 1;
  EACH(socket, sockets) {
    socket->notifier.hung_up_ends = socket->notifier.tracer_end < 0;
    ends += 2;
  }
  struct epoll_event events[ends];
  for (int count = epoll_wait(hang_up_epoll, events, ends, 0); count-- > 0;)
    EACH(socket, sockets) socket->notifier.hung_up_ends += socket->notifier.inode == events[count].data.u64;
}

/*
 * Valid after `count_hang_ups`. Both ends hang up together, but epoll forgets a file when its last descriptor is
 * closed. So a count of one means that the program has closed all its descriptors of the socket.
 */
bool is_closed_by_program(const struct socket *socket) {
  return socket->notifier.inode != 0 && socket->notifier.hung_up_ends == 1;
}
