/*
 * A server with registers, a synced log and checkpoints:
 *
 *     server PORT SNAPSHOT SECONDS BYTES FLAW statistics|quiet|compact-at-start [HOST]
 *
 * It takes a checkpoint after that time or that much log. It may also write statistics every second, or take a
 * checkpoint at each start that finds records.
 *
 * A flawed checkpoint empties the log before the snapshot is safe, leaves the records out, forgets those in memory, or
 * aborts before its first call or its first sync. It may also rewrite the snapshot in place, remove it before the new
 * one has its name, or sync the new one only after the log is empty. Other flaws abort at a certain request.
 *
 * With HOST, it works only on a host of that name, and elsewhere aborts at its first request.
 *
 * Each connection carries one line: "KEY" to read, or "KEY VALUE" to write.
 */

#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define KEYS_MAX 10000
#define SOON_REQUEST 8
#define LATE_REQUEST 100

/* The latest record of each key. */
static char *records[KEYS_MAX];
static int log_fd, folder_fd, requests;
static const char *flaw, *own_host;

static int has_flaw(const char *name) { return strcmp(flaw, name) == 0; }

static void require(int condition) {
  if (!condition) abort();
}

static char **find_record(const char *line) {
  size_t length = strcspn(line, " \n");
  char **record = records;
  while (*record && (strncmp(*record, line, length) != 0 || (*record)[length] != ' ')) record++;
  return record;
}

/* Returns NULL unless the line is whole. */
static char *read_line(FILE *file) {
  char *line = NULL;
  size_t size = 0;
  return file && getline(&line, &size, file) > 0 && strchr(line, '\n') ? line : NULL;
}

static int put(int fd, const char *text) { return write(fd, text, strlen(text)) == (ssize_t)strlen(text); }

/* Returns the bytes of the whole records. */
static off_t replay(const char *path) {
  FILE *file = fopen(path, "r");
  off_t bytes = 0;
  for (char *line; (line = read_line(file)); bytes += strlen(line)) *find_record(line) = line;
  return bytes;
}

static void truncate_log(off_t bytes) { require(ftruncate(log_fd, bytes) == 0 && fsync(log_fd) == 0); }

static void sync_and_close(int fd) { require(fsync(fd) == 0 && close(fd) == 0); }

static void take_checkpoint(const char *snapshot) {
  require(!has_flaw("checkpoint-aborts-at-once"));
  int truncates_first = has_flaw("checkpoint-loses");
  int is_in_place = has_flaw("checkpoint-rewrites");
  int syncs_file_late = has_flaw("checkpoint-syncs-file-late");
  char draft[100];
  snprintf(draft, sizeof draft, "%s.draft", snapshot);
  if (truncates_first) truncate_log(0);
  int fd = creat(is_in_place ? snapshot : draft, 0600);
  require(!has_flaw("checkpoint-aborts"));
  for (char **record = records; *record && !has_flaw("checkpoint-omits"); record++) require(put(fd, *record));
  if (!syncs_file_late) sync_and_close(fd);
  if (has_flaw("checkpoint-removes")) unlink(snapshot);
  require(is_in_place || rename(draft, snapshot) == 0);
  require(fsync(folder_fd) == 0);
  if (!truncates_first) truncate_log(0);
  if (syncs_file_late) sync_and_close(fd);
  if (has_flaw("checkpoint-forgets")) memset(records, 0, sizeof records);
}

static void write_statistics(void) {
  static time_t last;
  if (last != 0 && last != time(NULL)) {
    int fd = creat("statistics.draft", 0600);
    require(dprintf(fd, "%d\n", requests) > 0 && close(fd) == 0 && rename("statistics.draft", "statistics") == 0);
  }
  last = time(NULL);
}

static int is_on_host(const char *wanted) {
  char name[256];
  return gethostname(name, sizeof name) == 0 && strcmp(name, wanted) == 0;
}

static void serve(int fd) {
  FILE *connection = fdopen(fd, "r");
  char *line = read_line(connection);
  if (line) {
    requests++;
    require(!own_host || is_on_host(own_host));
    require(!has_flaw("server-aborts-soon") || requests != SOON_REQUEST);
    require(!has_flaw("server-aborts-late") || requests != LATE_REQUEST);
    char **record = find_record(line);
    int is_write = strchr(line, ' ') != NULL;
    if (is_write) require(put(log_fd, *record = line) && fsync(log_fd) == 0);
    put(fd, *record && !is_write ? strchr(*record, ' ') : "null\n");
  }
  fclose(connection);
}

int main(int count, char **args) {
  require(count == 7 || count == 8);
  flaw = args[5];
  own_host = args[7];
  signal(SIGPIPE, SIG_IGN);
  log_fd = open("log", O_WRONLY | O_CREAT | O_APPEND, 0600);
  folder_fd = open(".", O_RDONLY);
  require(fsync(folder_fd) == 0);
  replay(args[2]);
  truncate_log(replay("log"));
  if (*records && strcmp(args[6], "compact-at-start") == 0) take_checkpoint(args[2]);

  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(args[1]))};
  address.sin_addr.s_addr = htonl(own_host ? INADDR_ANY : INADDR_LOOPBACK);
  struct pollfd listener = {.fd = socket(AF_INET, SOCK_STREAM, 0), .events = POLLIN};
  setsockopt(listener.fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  require(bind(listener.fd, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener.fd, 100) == 0);
  for (time_t last = time(NULL);;) {
    if (poll(&listener, 1, 1000) > 0) serve(accept(listener.fd, NULL, NULL));
    if (strcmp(args[6], "statistics") == 0) write_statistics();
    if (time(NULL) - last < atol(args[3]) && lseek(log_fd, 0, SEEK_END) < atol(args[4])) continue;
    take_checkpoint(args[2]);
    last = time(NULL);
  }
}
