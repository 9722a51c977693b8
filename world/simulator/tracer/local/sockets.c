/* Local sockets are the kernel's own. We only exchange their addresses (socket-names.c), and park calls that block. */

#include "../supervisor.h"
#include "local.h"

/* Nothing tells us when a peer's full queue has room again. */
#define PAUSE_NS MS

static bool has_header(const struct thread *thread) {
  return call_number(thread) == SYS_sendmsg || call_number(thread) == SYS_recvmsg;
}

/* The next argument is about the address's length. */
static int address_argument(const struct thread *thread) {
  return call_number(thread) == SYS_sendto || call_number(thread) == SYS_recvfrom ? 4 : 1;
}

/* A call without a header gets one that holds its address. */
static struct msghdr header_of(const struct thread *thread) {
  int which = address_argument(thread);
  struct msghdr header = {.msg_name = (void *)argument(thread, which), .msg_namelen = argument(thread, which + 1)};
  if (has_header(thread)) read_memory(thread, argument(thread, 1), &header, sizeof header);
  return header;
}

static int read_address(const struct thread *thread, struct local_address *address) {
  struct msghdr header = header_of(thread);
  *address = (struct local_address){.bytes = "", .length = header.msg_namelen};
  if (address->length < sizeof address->family || address->length > sizeof address->local) return -EINVAL;
  if (!read_memory(thread, (uint64_t)header.msg_name, address, address->length)) return -EFAULT;
  return address->family == AF_UNIX ? 0 : -EINVAL;
}

/* Runs sendmsg or recvmsg with our address in place of the program's. */
static long run_with_header(struct thread *thread, struct local_address *address) {
  struct msghdr own = header_of(thread);
  struct {
    struct msghdr header;
    struct local_address address;
  } data = {own, *address};
  data.header.msg_name = (void *)(place_for_data(thread, sizeof data) + sizeof data.header);
  data.header.msg_namelen = address->length;
  long result = run_with_data(thread, thread->call, 1, &data, sizeof data);
  *address = data.address;
  address->length = data.header.msg_namelen;
  own.msg_controllen = data.header.msg_controllen;
  own.msg_flags = data.header.msg_flags;
  write_memory(thread, argument(thread, 1), &own, sizeof own);
  return result;
}

/* `length` is the argument that follows the address. */
static long run_with_address(struct thread *thread, struct local_address *address, uint64_t length) {
  if (has_header(thread)) return run_with_header(thread, address);
  struct call call = thread->call;
  call.arguments[address_argument(thread) + 1] = length;
  return run_with_data(thread, call, address_argument(thread), address, sizeof *address);
}

/* For a call that will not block, and may return an address. */
static void show_address(struct thread *thread) {
  uint64_t to = (uint64_t)header_of(thread).msg_name;
  uint64_t length_at = has_header(thread) ? argument(thread, 1) + offsetof(struct msghdr, msg_namelen)
                                          : argument(thread, address_argument(thread) + 1);
  int room;
  if (to == 0 || !read_memory(thread, length_at, &room, sizeof room) || room < 0) return;
  struct local_address real = {.bytes = "", .length = sizeof real.local};
  uint64_t our_length_at = place_for_data(thread, sizeof real) + offsetof(struct local_address, length);
  long result = run_with_address(thread, &real, our_length_at);
  if (result < 0) return answer(thread, result);
  struct local_address shown = shown_address(real);
  write_memory(thread, length_at, &shown.length, sizeof shown.length);
  answer(thread, write_memory(thread, to, &shown, MIN((socklen_t)room, shown.length)) ? result : -EFAULT);
}

static void on_bind(struct thread *thread, int socket) {
  struct local_address shown;
  int error = read_address(thread, &shown);
  answer(thread, error != 0 ? error : bind_local(thread, socket, shown));
}

static void await_room(struct thread *thread, int64_t timeout_ns) {
  if (thread->pause_ns >= timeout_ns) return answer(thread, -EAGAIN);
  reenter_call(thread);
  thread->retries = false;
  thread->pause_ns += PAUSE_NS;
  park_interruptibly(thread, ON_LOCK, deadline_after(PAUSE_NS), timeout_ns == NEVER ? RESTARTS_IF_ASKED : -EINTR);
}

/* Connects, or sends a datagram to an address. */
static void reach_peer(struct thread *thread, struct copy copy) {
  struct local_address shown, real;
  int error = read_address(thread, &shown);
  // This ends the association of a datagram socket.
  if (shown.length >= sizeof shown.family && shown.length <= sizeof shown.local && shown.family == AF_UNSPEC) return;
  if (error == 0) error = find_peer(thread, copy.descriptor, shown, &real);
  if (error != 0) return answer(thread, error);
  int mode = fcntl(copy.descriptor, F_GETFL);
  fcntl(copy.descriptor, F_SETFL, mode | O_NONBLOCK);
  long result = run_with_address(thread, &real, real.length);
  if (thread->state == DEAD) return;
  fcntl(copy.descriptor, F_SETFL, mode);
  if (result == -EAGAIN && call_blocks(thread, mode)) await_room(thread, timeout_of(copy, POLLOUT));
  else answer(thread, result);
}

static void on_accept(struct thread *thread, struct copy copy) {
  bool listens = option_of(copy.descriptor, SO_ACCEPTCONN) == 1;
  if (!listens || is_ready(&(struct pollfd){copy.descriptor, POLLIN, 0}, 1)) return show_address(thread);
  bool blocks = call_blocks(thread, fcntl(copy.descriptor, F_GETFL));
  await_event(thread, copy, POLLIN, blocks ? timeout_of(copy, POLLIN) : 0);
}

static void on_receive(struct thread *thread) {
  on_read(thread);
  if (thread->state == RUNNABLE && call_number(thread) != NO_CALL) show_address(thread);
}

static void on_send_to(struct thread *thread, struct copy copy) {
  // Only datagrams can go to an address. The kernel refuses or ignores any other.
  if (header_of(thread).msg_namelen > 0 && option_of(copy.descriptor, SO_TYPE) == SOCK_DGRAM) reach_peer(thread, copy);
  else on_stream_write(thread);
}

static void on_socket(struct thread *thread) {
  if ((int)argument(thread, 0) == AF_NETLINK) open_netlink(thread);
  else if ((int)argument(thread, 0) != AF_UNIX) answer(thread, -EAFNOSUPPORT);
}

static bool takes_socket(long number) {
  static const int CALLS[] = {SYS_bind,        SYS_listen,      SYS_connect,    SYS_accept,   SYS_accept4, SYS_shutdown,
                              SYS_getsockname, SYS_getpeername, SYS_setsockopt, SYS_recvfrom, SYS_recvmsg, SYS_sendto,
                              SYS_sendmsg,     SYS_write};
  for (size_t at = 0; at < COUNT_OF(CALLS); at++)
    if (CALLS[at] == number) return true;
  return false;
}

/* The network has already taken the calls on its own sockets. */
bool handle_local_socket(struct thread *thread) {
  long number = call_number(thread);
  if (number == SYS_socket) on_socket(thread);
  if (!takes_socket(number)) return number == SYS_socket;
  struct copy copy = copy_of(thread->process, argument(thread, 0));
  // The kernel gives the error.
  if (copy.type != S_IFSOCK) return number != SYS_write;
  if (handle_netlink(thread, copy.descriptor)) return true;
  switch (number) {
  case SYS_listen:
  case SYS_shutdown: break;
  case SYS_bind: on_bind(thread, copy.descriptor); break;
  case SYS_connect: reach_peer(thread, copy); break;
  case SYS_accept:
  case SYS_accept4: on_accept(thread, copy); break;
  case SYS_getsockname:
  case SYS_getpeername: show_address(thread); break;
  case SYS_recvfrom:
  case SYS_recvmsg: on_receive(thread); break;
  case SYS_sendto:
  case SYS_sendmsg:
    if (header_of(thread).msg_name == NULL) return false;
    on_send_to(thread, copy);
    break;
  default: return false;
  }
  return true;
}
