#include "../cases.h"

#include <stddef.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/un.h>

/* sockets.c. A name that begins with "@" is abstract. */
int bind_to(int socket, const char *name);
int connect_to(int socket, const char *name);
int listen_at(const char *name, int backlog);
int new_stream(void);
