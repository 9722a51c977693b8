/*
 * A key-value store with a log and a checkpoint. A request is a line: "KEY VALUE" writes, and "KEY" reads.
 * It is correct unless it is built with -DBUG=1 or -DBUG=2.
 *
 *     cc -g -o store store.c && ./store FOLDER PORT
 */

#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#ifndef BUG
#define BUG 0
#endif
#define KEYS_MAX 10000
#define WRITES_PER_CHECKPOINT 8

static struct entry {
  char key[64];
  long value;
} entries[KEYS_MAX];
static int entry_count, log_file, folder, logged_writes;

static int check(int result) {
  if (result >= 0) return result;
  perror("store");
  exit(1);
}

static struct entry *find_entry(const char *key) {
  for (int i = 0; i < entry_count; i++)
    if (strcmp(entries[i].key, key) == 0) return &entries[i];
  if (entry_count == KEYS_MAX) abort();
  strcpy(entries[entry_count].key, key);
  return &entries[entry_count++];
}

static void write_entries(const char *path) {
  FILE *file = fdopen(check(open(path, O_WRONLY | O_CREAT | O_TRUNC, 0644)), "w");
  for (int i = 0; i < entry_count; i++) fprintf(file, "%s %ld\n", entries[i].key, entries[i].value);
  fputs("end\n", file);
  check(fflush(file));
  check(fsync(fileno(file)));
  fclose(file);
}

static void cut_log(long size) {
  check(ftruncate(log_file, size));
  check(fsync(log_file));
}

static void take_checkpoint(void) {
  write_entries(BUG == 2 ? "checkpoint" : "checkpoint.new");
  if (BUG == 1) cut_log(0);
  if (BUG != 2) check(rename("checkpoint.new", "checkpoint"));
  check(fsync(folder));
  if (BUG != 1) cut_log(0);
  logged_writes = 0;
}

static void put(const char *key, long value) {
  check(dprintf(log_file, "%s %ld\n", key, value));
  check(fdatasync(log_file));
  find_entry(key)->value = value;
  logged_writes++;
}

/* Returns the length of the complete entries. `line` is left with what follows them. */
static long load_entries(FILE *file, char line[128]) {
  char key[64];
  long value, length = 0;
  while (fgets(line, 128, file) && strchr(line, '\n') && sscanf(line, "%63s %ld", key, &value) == 2) {
    find_entry(key)->value = value;
    length += strlen(line);
  }
  fclose(file);
  return length;
}

static void recover(void) {
  char line[128] = "";
  unlink("checkpoint.new");
  FILE *checkpoint = fopen("checkpoint", "r");
  if (checkpoint != NULL) load_entries(checkpoint, line);
  if (checkpoint != NULL && strcmp(line, "end\n") != 0) {
    fputs("fatal: the checkpoint is incomplete\n", stderr);
    exit(1);
  }
  log_file = check(open("log", O_RDWR | O_CREAT | O_APPEND, 0644));
  cut_log(load_entries(fdopen(dup(log_file), "r"), line));
  check(fsync(folder));
}

static void serve(int peer) {
  char line[128] = "", key[64];
  long value;
  int words = read(peer, line, sizeof line - 1) > 0 ? sscanf(line, "%63s %ld", key, &value) : 0;
  if (words == 2) put(key, value);
  if (words > 0) send(peer, line, sprintf(line, "%ld\n", find_entry(key)->value), MSG_NOSIGNAL);
  close(peer);
}

int main(int argc, char **argv) {
  if (argc != 3) return 2;
  check(chdir(argv[1]));
  folder = check(open(".", O_RDONLY));
  recover();
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(argv[2]))};
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  int listener = check(socket(AF_INET, SOCK_STREAM, 0));
  check(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)));
  check(bind(listener, (void *)&address, sizeof address));
  check(listen(listener, 64));
  for (;;) {
    serve(accept(listener, NULL, NULL));
    if (logged_writes == WRITES_PER_CHECKPOINT) take_checkpoint();
  }
}
