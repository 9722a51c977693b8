/* A store of numbers in a file. Its first start writes a file with its format's version, with the flaw FLAW. */

#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { NONE, IN_PLACE, HANGS, UNSYNCED };

static void write_version(void) {
  const char *name = FLAW == IN_PLACE || FLAW == HANGS ? "version" : "version.new";
  int file = open(name, O_WRONLY | O_CREAT, 0644);
  if (write(file, "1", 1) != 1 || (FLAW != UNSYNCED && fsync(file) != 0) || rename(name, "version") != 0) exit(1);
}

int main(int argc, char **argv) {
  char version;
  if (access("version", F_OK) != 0) write_version();
  if (read(open("version", O_RDONLY), &version, 1) != 1) return FLAW == HANGS ? pause() : 1;
  int data = open("data", O_RDWR | O_CREAT | O_SYNC, 0644), listener = socket(AF_INET, SOCK_STREAM, 0), key, value;
  if (fsync(data) != 0) return 1;
  struct sockaddr_in address = {AF_INET, htons(atoi(argv[argc - 1])), {htonl(INADDR_LOOPBACK)}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (void *)&address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  for (int peer; (peer = accept(listener, NULL, NULL)) >= 0; close(peer)) {
    char line[64] = "";
    if (read(peer, line, sizeof line - 1) <= 0) continue;
    if (sscanf(line, "%d %d", &key, &value) == 2) pwrite(data, &value, sizeof value, key * sizeof value);
    if (pread(data, &value, sizeof value, key * sizeof value) != sizeof value) value = 0;
    dprintf(peer, "%d\n", value);
  }
}
