/*
 * The program's descriptor is the near end of a local connection, whose far end we hold. No data crosses it. It only
 * shows the socket's state, so that poll, epoll, dup, fork and SCM_RIGHTS stay native:
 *
 *   unconnected   it is not connected either
 *   readable      we have sent it a byte
 *   not writable  a plug fills its small send buffer
 *   shut down     we have shut down the far end
 *   error         we have closed the far end, where one byte always lies unread
 */

#include "sockets.h"

#include <sys/epoll.h>
#include <sys/un.h>

/* The kernel doubles the buffer, and calls a socket writable until a quarter of that is used. */
#define PLUG_BYTES 4096
#define BUFFER_BYTES (2 * PLUG_BYTES)
/* So many fit into the far end's send buffer on any machine. */
#define RINGS_MAX 128

/* It lies in our own folder. */
static const struct sockaddr_un DOOR = {AF_UNIX, "door"};
static int door = -1, hang_ups;
static char junk[PLUG_BYTES + 1];

static void open_door(void) {
  hang_ups = epoll_create1(EPOLL_CLOEXEC);
  door = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (hang_ups < 0 || bind(door, (const void *)&DOOR, sizeof DOOR) != 0 || listen(door, 1) != 0) fail("local socket");
}

static void watch(const struct doorbell *bell, int end) {
  struct epoll_event event = {.data.u64 = bell->inode};
  if (epoll_ctl(hang_ups, EPOLL_CTL_ADD, end, &event) != 0) fail("epoll_ctl");
}

/* Runs in place of the thread's call. Returns the program's new descriptor, or an error. */
long open_doorbell(struct thread *thread, struct socket *socket, int flags) {
  if (door < 0) open_door();
  long descriptor = run_instead(thread, (struct call){SYS_socket, {AF_UNIX, SOCK_STREAM | flags}});
  if (descriptor < 0) return descriptor;
  struct copy near = copy_of(thread->process, descriptor);
  if (near.descriptor < 0) return -EMFILE;
  thread->process->copies[descriptor].socket = socket;
  socket->bell.inode = near.inode;
  watch(&socket->bell, near.descriptor);
  show_state(socket, near.descriptor);
  return descriptor;
}

static void wire(struct doorbell *bell, int near) {
  setsockopt(near, SOL_SOCKET, SO_SNDBUF, &(int){BUFFER_BYTES}, sizeof(int));
  if (connect(near, (const void *)&DOOR, sizeof DOOR) != 0) fail("connect");
  if ((bell->far = accept4(door, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK)) < 0) fail("accept");
  send(near, junk, 1, MSG_DONTWAIT);
  watch(bell, bell->far);
  bell->is_wired = true;
}

static bool is_readable(const struct socket *socket) {
  size_t needed = socket->awaited_bytes > 0 ? socket->awaited_bytes : (size_t)socket->options.settings.low_water;
  return socket->waiting > 0 || unread_bytes(socket) >= needed;
}

static bool is_writable(const struct socket *socket) {
  return socket->state != LISTENING && socket->state != CONNECTING && (socket->is_write_shut || has_room(socket));
}

/* Each arrival is a new edge for epoll, even if the socket was readable. */
void ring(struct socket *socket) {
  struct doorbell *bell = &socket->bell;
  if (bell->far < 0 || !is_readable(socket) || bell->rings == RINGS_MAX) return;
  if (bell->shows_read_end) shutdown(bell->far, SHUT_WR);
  else if (bell->rings == 0 || bell->rung_at != now()) bell->rings += send(bell->far, junk, 1, 0) == 1;
  bell->rung_at = now();
}

/* Shows the events that the socket has gained. That needs only the far end. */
void show_arrival(struct socket *socket) {
  struct doorbell *bell = &socket->bell;
  if (bell->far < 0) return;
  if (bell->rings == 0 && !bell->shows_read_end) ring(socket);
  if (bell->is_plugged && is_writable(socket)) {
    recv(bell->far, junk, 1 + PLUG_BYTES, 0);
    bell->is_plugged = false;
  }
  // A listener that was shut down must wake those who wait for it.
  bool is_spent = socket->state == UNCONNECTED && !socket->is_udp;
  bool ends_reads = socket->is_read_shut || is_spent, ends_writes = socket->is_write_shut || is_spent;
  if (ends_reads && !bell->shows_read_end) shutdown(bell->far, SHUT_WR);
  if (ends_writes && !bell->shows_write_end) shutdown(bell->far, SHUT_RD);
  bell->shows_read_end = ends_reads;
  bell->shows_write_end = ends_writes;
  if (socket->error == 0) return;
  close(bell->far);
  bell->far = -1;
  bell->shows_error = true;
}

/* Also takes back the events that a call has used up. */
void show_state(struct socket *socket, int near) {
  struct doorbell *bell = &socket->bell;
  if (!bell->is_wired && (socket->state != UNCONNECTED || socket->is_udp)) wire(bell, near);
  int spare_rings = bell->shows_read_end ? 0 : bell->rings - is_readable(socket);
  if (spare_rings > 0) {
    recv(near, junk, spare_rings, MSG_DONTWAIT);
    bell->rings -= spare_rings;
  }
  if (!bell->is_plugged && !is_writable(socket)) {
    send(near, junk, PLUG_BYTES, MSG_DONTWAIT);
    send(near, junk, 1, MSG_DONTWAIT);
    bell->is_plugged = true;
  }
  if (bell->shows_error && socket->error == 0) {
    getsockopt(near, SOL_SOCKET, SO_ERROR, &(int){0}, &(socklen_t){sizeof(int)});
    bell->shows_error = false;
  }
  show_arrival(socket);
}

void look_for_hang_ups(void) {
  size_t ends = 1;
  EACH(socket, sockets) {
    socket->bell.hung_up_ends = socket->bell.far < 0;
    ends += 2;
  }
  struct epoll_event events[ends];
  for (int count = epoll_wait(hang_ups, events, ends, 0); count-- > 0;)
    EACH(socket, sockets) socket->bell.hung_up_ends += socket->bell.inode == events[count].data.u64;
}

/* Both ends hang up together, but epoll forgets a file with its last descriptor. So the kernel counts those for us. */
bool is_abandoned(const struct socket *socket) { return socket->bell.inode != 0 && socket->bell.hung_up_ends == 1; }
