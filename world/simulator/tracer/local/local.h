/*
 * What a trial's servers share without the network. As on real processes, all of them see the same names and keys, and
 * no partition parts them. Nothing outside the trial sees these, or can be reached. Include supervisor.h first.
 */

#include <linux/netlink.h>
#include <sys/ipc.h>
#include <sys/socket.h>
#include <sys/un.h>

struct local_address {
  union {
    sa_family_t family;
    struct sockaddr_un local;
    struct sockaddr_nl netlink;
    /* The longest path has room for a zero behind it. */
    char bytes[sizeof(struct sockaddr_un) + 1];
  };
  socklen_t length;
};

/* socket-names.c. A socket is given as our copy of its descriptor. Errors are negative. */
int option_of(int socket, int option);
int bind_as(int socket, struct local_address shown);
int bind_local(const struct thread *, int socket, struct local_address shown);
int find_peer(const struct thread *, int socket, struct local_address shown, struct local_address *real);
struct local_address real_name_of(int socket);
struct local_address shown_address(struct local_address real);

/* sockets.c */
bool handle_local_socket(struct thread *);

/* interfaces.c */
bool handle_netlink(struct thread *, int socket);
bool handle_interface_ioctl(struct thread *);
handler open_netlink;

/* shared-memory.c */
void show_rights(struct ipc_perm *, int key, int rights);
void set_rights(struct thread *, int which, int *rights);
handler on_shmget, on_shmat, on_shmctl;

/* semaphores.c */
handler on_semget, on_semop, on_semctl;
