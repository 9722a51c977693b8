/*
 * Handles a server's system calls on Unix sockets. These are real sockets: the tracer only translates between virtual
 * and real addresses (socket-names.c), and parks calls that would block. If a handler neither answers nor parks a call,
 * the kernel runs it.
 */

#include "../tracer.h"
#include "local.h"

/* Nothing tells us when a peer's full queue has room again. */
#define RETRY_DELAY_NS MS

static bool has_msghdr(const struct thread *thread) {
  return call_number(thread) == SYS_sendmsg || call_number(thread) == SYS_recvmsg;
}

/* The index of the argument with the address. The next one has its length, or points to it. */
static int address_argument(const struct thread *thread) {
  return call_number(thread) == SYS_sendto || call_number(thread) == SYS_recvfrom ? 4 : 1;
}

/* A call without a header gets one that holds its address. */
static struct msghdr read_msghdr(const struct thread *thread) {
  int arg_index = address_argument(thread);
  struct msghdr header = {.msg_name = (void *)argument(thread, arg_index),
                          .msg_namelen = argument(thread, arg_index + 1)};
  if (has_msghdr(thread)) read_memory(thread, argument(thread, 1), &header, sizeof header);
  return header;
}

static int read_address(const struct thread *thread, struct local_address *address) {
  struct msghdr header = read_msghdr(thread);
  *address = (struct local_address){.bytes = "", .length = header.msg_namelen};
  if (address->length < sizeof address->family || address->length > sizeof address->local) return -EINVAL;
  if (!read_memory(thread, (uint64_t)header.msg_name, address, address->length)) return -EFAULT;
  return address->family == AF_UNIX ? 0 : -EINVAL;
}

/* Runs sendmsg or recvmsg with our address in place of the program's. */
static long run_with_header(struct thread *thread, struct local_address *address) {
  struct msghdr original = read_msghdr(thread);
  struct {
    struct msghdr header;
    struct local_address address;
  } data = {original, *address};
  data.header.msg_name = (void *)(stack_scratch_address(thread, sizeof data) + sizeof data.header);
  data.header.msg_namelen = address->length;
  long result = run_with_data(thread, thread->call, 1, &data, sizeof data);
  *address = data.address;
  address->length = data.header.msg_namelen;
  original.msg_controllen = data.header.msg_controllen;
  original.msg_flags = data.header.msg_flags;
  write_memory(thread, argument(thread, 1), &original, sizeof original);
  return result;
}

/* `length` is the argument that follows the address. */
static long run_with_address(struct thread *thread, struct local_address *address, uint64_t length) {
  if (has_msghdr(thread)) return run_with_header(thread, address);
  struct call call = thread->call;
  call.arguments[address_argument(thread) + 1] = length;
  return run_with_data(thread, call, address_argument(thread), address, sizeof *address);
}

/* For a call that will not block, and may return an address. */
static void run_and_translate_address(struct thread *thread) {
  uint64_t address_pointer = (uint64_t)read_msghdr(thread).msg_name;
  uint64_t length_pointer = has_msghdr(thread) ? argument(thread, 1) + offsetof(struct msghdr, msg_namelen)
                                               : argument(thread, address_argument(thread) + 1);
  int capacity;
  if (address_pointer == 0 || !read_memory(thread, length_pointer, &capacity, sizeof capacity) || capacity < 0) return;
  struct local_address real = {.bytes = "", .length = sizeof real.local};
  uint64_t scratch_length_pointer = stack_scratch_address(thread, sizeof real) + offsetof(struct local_address, length);
  long result = run_with_address(thread, &real, scratch_length_pointer);
  if (result < 0) return answer_call(thread, result);
  struct local_address virtual_address = to_virtual_address(real);
  write_memory(thread, length_pointer, &virtual_address.length, sizeof virtual_address.length);
  bool is_written =
      write_memory(thread, address_pointer, &virtual_address, MIN((socklen_t)capacity, virtual_address.length));
  answer_call(thread, is_written ? result : -EFAULT);
}

static void on_bind(struct thread *thread, int socket) {
  struct local_address virtual_address;
  int error = read_address(thread, &virtual_address);
  answer_call(thread, error != 0 ? error : bind_local(thread, socket, virtual_address));
}

static void retry_after_delay(struct thread *thread, int64_t timeout_ns) {
  if (thread->backoff_ns >= timeout_ns) return answer_call(thread, -EAGAIN);
  reenter_call(thread);
  thread->is_retrying = false;
  thread->backoff_ns += RETRY_DELAY_NS;
  park_interruptibly(thread, ON_LOCK, deadline_after(RETRY_DELAY_NS), timeout_ns == NEVER ? RESTART_SYS : -EINTR);
}

/* Connects, or sends a datagram to an address. */
static void connect_or_send(struct thread *thread, struct fd_copy copy) {
  struct local_address virtual_address, real;
  int error = read_address(thread, &virtual_address);
  // This ends the association of a datagram socket.
  if (virtual_address.length >= sizeof virtual_address.family &&
      virtual_address.length <= sizeof virtual_address.local && virtual_address.family == AF_UNSPEC)
    return;
  if (error == 0) error = find_peer(thread, copy.descriptor, virtual_address, &real);
  if (error != 0) return answer_call(thread, error);
  int file_flags = fcntl(copy.descriptor, F_GETFL);
  fcntl(copy.descriptor, F_SETFL, file_flags | O_NONBLOCK);
  long result = run_with_address(thread, &real, real.length);
  if (thread->state == DEAD) return;
  fcntl(copy.descriptor, F_SETFL, file_flags);
  if (result == -EAGAIN && is_blocking_call(thread, file_flags))
    retry_after_delay(thread, get_socket_timeout(copy, POLLOUT));
  else answer_call(thread, result);
}

static void on_accept(struct thread *thread, struct fd_copy copy) {
  bool is_listening = get_int_option(copy.descriptor, SO_ACCEPTCONN) == 1;
  if (!is_listening || is_ready(&(struct pollfd){copy.descriptor, POLLIN, 0}, 1))
    return run_and_translate_address(thread);
  bool is_blocking = is_blocking_call(thread, fcntl(copy.descriptor, F_GETFL));
  await_event(thread, copy, POLLIN, is_blocking ? get_socket_timeout(copy, POLLIN) : 0);
}

static void on_receive(struct thread *thread) {
  on_read(thread);
  bool is_left_to_kernel = thread->state == RUNNABLE && call_number(thread) != NO_CALL;
  if (is_left_to_kernel) run_and_translate_address(thread);
}

static void on_send_to(struct thread *thread, struct fd_copy copy) {
  // Only datagrams can go to an address. The kernel refuses or ignores any other.
  if (read_msghdr(thread).msg_namelen > 0 && get_int_option(copy.descriptor, SO_TYPE) == SOCK_DGRAM)
    connect_or_send(thread, copy);
  else on_stream_write(thread);
}

static void on_socket(struct thread *thread) {
  if ((int)argument(thread, 0) == AF_NETLINK) open_netlink(thread);
  else if ((int)argument(thread, 0) != AF_UNIX) answer_call(thread, -EAFNOSUPPORT);
}

static bool is_socket_call(long number) {
  static const int CALLS[] = {SYS_bind,        SYS_listen,      SYS_connect,    SYS_accept,   SYS_accept4, SYS_shutdown,
                              SYS_getsockname, SYS_getpeername, SYS_setsockopt, SYS_recvfrom, SYS_recvmsg, SYS_sendto,
                              SYS_sendmsg,     SYS_write};
  for (size_t i = 0; i < COUNT_OF(CALLS); i++)
    if (CALLS[i] == number) return true;
  return false;
}

/* Returns false if the call is left to other handlers. Calls on TCP and UDP sockets never get here. */
bool handle_local_socket(struct thread *thread) {
  long number = call_number(thread);
  if (number == SYS_socket) on_socket(thread);
  if (!is_socket_call(number)) return number == SYS_socket;
  struct fd_copy copy = get_fd_copy(thread->process, argument(thread, 0));
  // The kernel fails a socket call on any other file with ENOTSOCK. A write goes on to its usual handler.
  if (copy.type != S_IFSOCK) return number != SYS_write;
  if (handle_netlink(thread, copy.descriptor)) return true;
  switch (number) {
  case SYS_listen:
  case SYS_shutdown: break;
  case SYS_bind: on_bind(thread, copy.descriptor); break;
  case SYS_connect: connect_or_send(thread, copy); break;
  case SYS_accept:
  case SYS_accept4: on_accept(thread, copy); break;
  case SYS_getsockname:
  case SYS_getpeername: run_and_translate_address(thread); break;
  case SYS_recvfrom:
  case SYS_recvmsg: on_receive(thread); break;
  case SYS_sendto:
  case SYS_sendmsg:
    if (read_msghdr(thread).msg_name == NULL) return false;
    on_send_to(thread, copy);
    break;
  default: return false;
  }
  return true;
}
