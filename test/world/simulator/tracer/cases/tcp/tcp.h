/* Tools for the cases about TCP and UDP. A case connects only to sockets that it has bound itself. */

#include "../cases.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>

#define EVENTS (POLLIN | POLLOUT | POLLRDHUP)
/* More than the buffers of a connection hold. */
#define MANY_BYTES (8 << 20)

extern char bytes[MANY_BYTES];
/* The sockets that `open_pair` has made. */
extern int listener, client, server;

struct sockaddr_in loopback(int port);
int tcp_socket(int flags);
int bind_to(int socket, int port);
int connect_to(int socket, int port);
int port_of(int socket);
int peer_port_of(int socket);
/* Returns a new socket with a port of its own. */
int bound_socket(void);
void open_pair(void);

int set_number(int socket, int level, int name, int value);
int get_number(int socket, int level, int name);
int set_timeout(int socket, int name, int ms);
/* Takes SO_ERROR, and returns it as a call would. */
int pending_error(int socket);
int unread(int socket);
int abort_socket(int socket);

/* Returns when what was sent has arrived, and the kernel's answers to it too. */
void deliver(void);
/* What poll says after `deliver`. */
int events_of(int socket);
