/*
 * Emulates the ioctls and netlink requests by which a server lists network interfaces. There is only loopback, with
 * 127.0.0.1, and it never changes. A netlink socket is really a Unix datagram socket, to which the tracer sends the
 * replies.
 */

#include "../tracer.h"
#include "local.h"

#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

#include <linux/rtnetlink.h>

#define NAME "lo"
#define INDEX 1
#define FLAGS (IFF_UP | IFF_LOOPBACK | IFF_RUNNING)
/* IFF_LOWER_UP, which only netlink tells. */
#define HAS_CARRIER 0x10000
#define MTU 65536
#define QUEUE_LENGTH 1000
#define PREFIX_BITS 8

static void set_address(struct ifreq *request, uint32_t address) {
  struct sockaddr_in value = {.sin_family = AF_INET, .sin_addr = {htonl(address)}};
  memcpy(&request->ifr_addr, &value, sizeof value);
}

static void list_interfaces(struct thread *thread) {
  struct ifconf list;
  struct ifreq entry = {.ifr_name = NAME, .ifr_map = {0}};
  set_address(&entry, INADDR_LOOPBACK);
  read_memory(thread, argument(thread, 2), &list, sizeof list);
  list.ifc_len = list.ifc_buf == NULL || list.ifc_len >= (int)sizeof entry ? sizeof entry : 0;
  write_memory(thread, (uint64_t)list.ifc_buf, &entry, list.ifc_len);
  answer_with_data(thread, 2, &list, sizeof list);
}

static void answer_interface_query(struct thread *thread, unsigned command) {
  struct ifreq request;
  if (!read_memory(thread, argument(thread, 2), &request, sizeof request)) return answer_call(thread, -EFAULT);
  if (command == SIOCGIFNAME ? request.ifr_ifindex != INDEX : strcmp(request.ifr_name, NAME) != 0)
    return answer_call(thread, -ENODEV);
  switch (command) {
  case SIOCGIFNAME: strcpy(request.ifr_name, NAME); break;
  case SIOCGIFINDEX: request.ifr_ifindex = INDEX; break;
  case SIOCGIFFLAGS: request.ifr_flags = FLAGS; break;
  case SIOCGIFMTU: request.ifr_mtu = MTU; break;
  case SIOCGIFMETRIC: request.ifr_metric = 0; break;
  case SIOCGIFTXQLEN: request.ifr_qlen = QUEUE_LENGTH; break;
  case SIOCGIFHWADDR: request.ifr_hwaddr = (struct sockaddr){.sa_family = ARPHRD_LOOPBACK}; break;
  case SIOCGIFADDR:
  case SIOCGIFDSTADDR: set_address(&request, INADDR_LOOPBACK); break;
  case SIOCGIFBRDADDR: set_address(&request, INADDR_ANY); break;
  case SIOCGIFNETMASK: set_address(&request, ~0u << (32 - PREFIX_BITS)); break;
  default: return refuse_call(thread, EOPNOTSUPP, "on a network interface");
  }
  answer_with_data(thread, 2, &request, sizeof request);
}

bool handle_interface_ioctl(struct thread *thread) {
  unsigned command = argument(thread, 1);
  if (command < SIOCGIFNAME || command > SIOCDEVPRIVATE) return false;
  if (get_fd_copy(thread->process, argument(thread, 0)).type != S_IFSOCK) return true;
  if (command == SIOCGIFCONF) list_interfaces(thread);
  else answer_interface_query(thread, command);
  return true;
}

/* Answers come from this socket, whose address is shown as the kernel's. */
static int kernel_socket = -1;

static struct local_address netlink_address(uint32_t port) {
  return (struct local_address){.netlink = {.nl_family = AF_NETLINK, .nl_pid = port}, sizeof(struct sockaddr_nl)};
}

void open_netlink(struct thread *thread) {
  if ((int)argument(thread, 2) != NETLINK_ROUTE) return refuse_call(thread, EPROTONOSUPPORT, "with AF_NETLINK");
  if (kernel_socket < 0 &&
      bind_virtual_address(kernel_socket = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0), netlink_address(0)) != 0)
    die("netlink");
  int type = SOCK_DGRAM | (argument(thread, 1) & (SOCK_CLOEXEC | SOCK_NONBLOCK));
  long descriptor = run_substitute(thread, (struct call){SYS_socket, {AF_UNIX, type}});
  if (descriptor >= 0)
    bind_virtual_address(get_fd_copy(thread->process, descriptor).descriptor, netlink_address(thread->process->id));
  answer_call(thread, descriptor);
}

struct message {
  struct nlmsghdr header;
  unsigned char body[256];
};

static void append_bytes(struct message *message, const void *data, size_t length) {
  memcpy(message->body + message->header.nlmsg_len - NLMSG_HDRLEN, data, length);
  message->header.nlmsg_len += NLMSG_ALIGN(length);
}

static struct message create_message(int type, const void *data, size_t length) {
  struct message message = {.header = {.nlmsg_len = NLMSG_HDRLEN, .nlmsg_type = type}};
  append_bytes(&message, data, length);
  return message;
}

static void add_attribute(struct message *message, int type, const void *data, size_t length) {
  append_bytes(message, &(struct rtattr){RTA_LENGTH(length), type}, sizeof(struct rtattr));
  append_bytes(message, data, length);
}

static struct message build_link_message(void) {
  static const char HARDWARE_ADDRESS[IFHWADDRLEN];
  struct ifinfomsg link = {.ifi_type = ARPHRD_LOOPBACK, .ifi_index = INDEX, .ifi_flags = FLAGS | HAS_CARRIER};
  struct message message = create_message(RTM_NEWLINK, &link, sizeof link);
  add_attribute(&message, IFLA_IFNAME, NAME, sizeof NAME);
  add_attribute(&message, IFLA_MTU, &(int){MTU}, sizeof(int));
  add_attribute(&message, IFLA_ADDRESS, HARDWARE_ADDRESS, sizeof HARDWARE_ADDRESS);
  add_attribute(&message, IFLA_BROADCAST, HARDWARE_ADDRESS, sizeof HARDWARE_ADDRESS);
  return message;
}

static struct message build_address_message(void) {
  struct ifaddrmsg header = {AF_INET, PREFIX_BITS, IFA_F_PERMANENT, RT_SCOPE_HOST, INDEX};
  struct message message = create_message(RTM_NEWADDR, &header, sizeof header);
  uint32_t address = htonl(INADDR_LOOPBACK);
  add_attribute(&message, IFA_ADDRESS, &address, sizeof address);
  add_attribute(&message, IFA_LOCAL, &address, sizeof address);
  add_attribute(&message, IFA_LABEL, NAME, sizeof NAME);
  return message;
}

static void send_reply(int socket, const struct message *request, struct message message) {
  struct local_address real = get_real_address(socket);
  message.header.nlmsg_flags = NLM_F_MULTI;
  message.header.nlmsg_seq = request->header.nlmsg_seq;
  message.header.nlmsg_pid = to_virtual_address(real).netlink.nl_pid;
  sendto(kernel_socket, &message, message.header.nlmsg_len, MSG_DONTWAIT, (struct sockaddr *)&real, real.length);
}

/* Answers dumps of links and addresses. All other dumps, such as that of routes, are empty. */
static void on_request(struct thread *thread, int socket) {
  struct message request = {0};
  struct remainder rest = find_remainder(thread, 0);
  read_memory(thread, (uint64_t)rest.next.iov_base, &request, MIN(rest.next.iov_len, sizeof request));
  int type = request.header.nlmsg_type, family = request.body[0];
  // Message types come in groups of four: NEW, DEL, GET and SET.
  bool is_dump_request = type % 4 == RTM_GETLINK % 4 && (request.header.nlmsg_flags & NLM_F_DUMP);
  if (!is_dump_request) return end_program_with(OUTCOME_LACKS_FEATURE, FEATURE_NETLINK);
  if (type == RTM_GETLINK) send_reply(socket, &request, build_link_message());
  if (type == RTM_GETADDR && family != AF_INET6) send_reply(socket, &request, build_address_message());
  send_reply(socket, &request, create_message(NLMSG_DONE, &(int){0}, sizeof(int)));
  answer_call(thread, rest.length);
}

/* Returns false if the call is the same as on any local socket. */
bool handle_netlink(struct thread *thread, int socket) {
  if (kernel_socket < 0 || to_virtual_address(get_real_address(socket)).family != AF_NETLINK) return false;
  long number = call_number(thread);
  bool sets_own_option = number == SYS_setsockopt && (int)argument(thread, 1) != SOL_SOCKET;
  if (number == SYS_write || number == SYS_sendto || number == SYS_sendmsg) on_request(thread, socket);
  else if (number == SYS_bind || number == SYS_connect || sets_own_option) answer_call(thread, 0);
  else return false;
  return true;
}
