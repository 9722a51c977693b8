/* UDP. A case sends only to sockets that it has bound itself. */

#include "tcp.h"

static int udp_socket(void) { return socket(AF_INET, SOCK_DGRAM, 0); }

static void open_udp_pair(void) {
  if (bind_to(server = udp_socket(), 0) != 0 || connect_to(client = udp_socket(), port_of(server)) != 0) abort();
}

static long send_to(int socket, int port, size_t length) {
  struct sockaddr_in address = loopback(port);
  return sendto(socket, bytes, length, 0, (void *)&address, sizeof address);
}

CASE(idle_udp_socket) {
  int one = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0), other = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(bind_to(one, 0));
  SHOW(bind_to(other, port_of(one)));
  SHOW(connect_to(other, port_of(one)));
  SHOW(peer_port_of(other) == port_of(one) && port_of(other) > 0);
  SHOW(events_of(one));
  SHOW(read(one, bytes, 1));
  SHOW(write(one, bytes, 1));
  SHOW(listen(one, 1));
}

CASE(datagrams_keep_their_bounds) {
  open_udp_pair();
  SHOW(write(client, "first", 5));
  SHOW(write(client, "", 0));
  SHOW(writev(client, NULL, 0));
  SHOW(writev(client, (struct iovec[]){{"th", 2}, {"ird", 3}}, 2));
  SHOW(write(client, bytes, 65508));
  SHOW(write(client, bytes, 65507));
  SHOW(syscall(SYS_write, client, BAD_ADDRESS, 1L));
  SHOW(events_of(server));
  SHOW(unread(server));
  SHOW(read(server, bytes, 0));
  SHOW(recv(server, bytes, 1, MSG_PEEK | MSG_TRUNC));
  SHOW(read(server, bytes, 2));
  SHOW(unread(server));
  SHOW(read(server, bytes, 9));
  SHOW(recv(server, bytes + 2, 9, MSG_WAITALL));
  puts(bytes);
  SHOW(recv(server, bytes, 0, MSG_TRUNC));
  SHOW(recv(server, bytes, 9, MSG_DONTWAIT));
  SHOW(events_of(server));
  set_timeout(server, SO_RCVTIMEO, 1);
  SHOW(read(server, bytes, 9));
}

CASE(datagrams_have_senders_and_control_messages) {
  open_udp_pair();
  int unbound = udp_socket();
  struct sockaddr_in from;
  SHOW(send_to(unbound, port_of(server), 3));
  SHOW(recvfrom(server, bytes, 9, 0, (void *)&from, &(socklen_t){sizeof from}));
  SHOW(ntohs(from.sin_port) == port_of(unbound) && ntohl(from.sin_addr.s_addr) == INADDR_LOOPBACK);
  set_number(unbound, SOL_IP, IP_PKTINFO, 1);
  set_number(unbound, SOL_IP, IP_RECVTOS, 1);
  for (int room = 0; room <= 64; room += 8) {
    uint64_t control[8] = {0};
    struct msghdr message = {.msg_name = &from, .msg_namelen = sizeof from, .msg_iov = &(struct iovec){bytes, 32},
                             .msg_iovlen = 1, .msg_control = control, .msg_controllen = room};
    send_to(server, port_of(unbound), room);
    SHOW(recvmsg(unbound, &message, 0));
    SHOW(ntohs(from.sin_port) == port_of(server));
    for (int at = 0; at < COUNT_OF(control); at++) printf("%lx ", control[at]);
    printf("flags %d, length %d\n", message.msg_flags, (int)message.msg_controllen);
  }
}

CASE(connected_udp_socket_hears_only_its_peer) {
  open_udp_pair();
  int stranger = udp_socket();
  connect_to(stranger, port_of(client));
  SHOW(write(stranger, bytes, 1));
  SHOW(read(stranger, bytes, 9));
  SHOW(write(stranger, bytes, 1));
  SHOW(poll(&(struct pollfd){stranger, POLLIN, 0}, 1, -1));
  SHOW(write(stranger, bytes, 1));
  SHOW(pending_error(stranger));
  SHOW(events_of(stranger));
  SHOW(send_to(server, port_of(client), 2));
  SHOW(read(client, bytes, 9));
  SHOW(shutdown(client, SHUT_RDWR));
  SHOW(write(client, bytes, 1));
  SHOW(read(client, bytes, 9));
  SHOW(recv(client, bytes, 9, MSG_DONTWAIT));
}

static struct mmsghdr batch[4];

static long receive_three(void) { return recvmmsg(server, batch, 3, 0, NULL); }

CASE(datagrams_go_in_batches) {
  struct iovec parts[] = {{bytes, 1}, {bytes, 2}, {bytes, 3}, {bytes, 70000}};
  for (int at = 0; at < 4; at++) batch[at].msg_hdr = (struct msghdr){.msg_iov = parts + at, .msg_iovlen = 1};
  open_udp_pair();
  SHOW(sendmmsg(client, batch, 0, 0));
  SHOW(sendmmsg(client, batch + 3, 1, 0));
  SHOW(sendmmsg(client, batch, 4, 0));
  SHOW(batch[2].msg_len);
  deliver();
  SHOW(recvmmsg(server, batch, 4, 0, &MILLISECONDS(0)));
  SHOW(recvmmsg(server, batch, 4, MSG_WAITFORONE, NULL));
  SHOW(batch[1].msg_len);
  SHOW(batch[1].msg_hdr.msg_flags);
  SHOW(recvmmsg(server, batch, 4, MSG_DONTWAIT, NULL));
  pthread_t thread = start_thread(receive_three);
  for (int count = 0; count < 4; count++) {
    settle();
    SHOW(write(client, "x", 1));
  }
  SHOW(join(thread));
  deliver();
  SHOW(recvmmsg(server, batch, 4, MSG_DONTWAIT, NULL));
}

CASE(full_buffer_drops_datagrams) {
  open_udp_pair();
  set_number(server, SOL_SOCKET, SO_RCVBUF, 8192);
  int sent = 0, received = 0;
  while (sent < 50 && write(client, bytes, 1000) == 1000) sent++;
  deliver();
  while (recv(server, bytes, 1000, MSG_DONTWAIT) == 1000) received++;
  SHOW(sent);
  SHOW(received > 2 && received < 20);
}
