/* Preloaded into nodes: makes the C library write standard output line by line. */

#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>

__attribute__((constructor)) static void buffer_lines(void) {
  /* Ordeal reads the output from a socket. What a node redirects to a file or a pipe stays as it is. */
  static struct sockaddr address;
  static socklen_t length = sizeof address;
  int before = errno;
  if (getsockname(1, &address, &length) == 0 && address.sa_family == AF_UNIX) setvbuf(stdout, NULL, _IOLBF, 0);
  errno = before;
}
