/*
 * Declarations for IPC between a trial's servers: Unix and netlink sockets, System V semaphores and shared memory. As
 * on real processes, all servers see the same names and keys, and partitions do not affect them. They are isolated from
 * everything outside the trial. Include tracer.h first.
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
    /* Leaves space for a NUL after the longest path. */
    char bytes[sizeof(struct sockaddr_un) + 1];
  };
  socklen_t length;
};

/* socket-names.c. A socket is given as our copy of its descriptor. Errors are negative. */
int get_int_option(int socket, int option);
int bind_virtual_address(int socket, struct local_address virtual_address);
int bind_local(const struct thread *, int socket, struct local_address virtual_address);
int find_peer(const struct thread *, int socket, struct local_address virtual_address, struct local_address *real);
struct local_address get_real_address(int socket);
struct local_address to_virtual_address(struct local_address real);

/* sockets.c */
bool handle_local_socket(struct thread *);

/* interfaces.c */
bool handle_netlink(struct thread *, int socket);
bool handle_interface_ioctl(struct thread *);
handler open_netlink;

/* shared-memory.c */
void fill_ipc_perm(struct ipc_perm *, int key, int permissions);
void set_ipc_permissions(struct thread *, int arg_index, int *permissions);
handler on_shmget, on_shmat, on_shmctl;

/* semaphores.c */
handler on_semget, on_semop, on_semctl;
