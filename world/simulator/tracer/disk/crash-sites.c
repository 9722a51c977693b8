/*
 * Names the crash sites of a node: its calls that change durable state, and the first sends after them. A name is the
 * call, its file without the parts that vary, and the previous call on that file: "sync wal/#.log after write".
 *
 * A name must be the same in every seed. The previous call of the node would depend on how its threads interleave, and
 * that of the thread on which worker of a pool got the job.
 */

#include "../tracer.h"
#include "disk.h"

#include <ctype.h>

#define FILE_SLOTS 1024
#define PATTERN_BYTES 120

static const char *const VERBS[] = {
    [CRASH_AT_SYNC] = "sync",           [CRASH_AT_RENAME] = "rename",     [CRASH_AT_WRITE] = "write",
    [CRASH_AT_OVERWRITE] = "overwrite", [CRASH_AT_TRUNCATE] = "truncate", [CRASH_AT_ALLOCATE] = "allocate",
    [CRASH_AT_CREATE] = "create",       [CRASH_AT_REMOVE] = "remove",
};

/* What a node has done since it started. */
struct call_history {
  /* A cache, indexed by the hash of the path. */
  struct file_history {
    uint64_t hash;
    enum crash_call last_call;
    off_t written_end;
  } files[FILE_SLOTS];
  /* A folder is synced for the sake of this call, such as "rename manifest". */
  char last_name_change[PATTERN_BYTES + 16];
  /* The latest call that no send has followed yet. */
  enum crash_call before_answer, before_send;
  /* The hashes of the sites at which the simulator has seen enough calls, indexed like `files`. */
  uint64_t routine_sites[FILE_SLOTS];
};

static struct call_history *current_history(void) {
  static struct call_history histories[MACHINES_MAX];
  return &histories[program->machine % MACHINES_MAX];
}

void forget_call_history(void) { memset(current_history(), 0, sizeof(struct call_history)); }

static uint64_t hash_text(const char *text, size_t length) {
  uint64_t hash = 1;
  while (length-- > 0) hash = 131 * hash + (unsigned char)*text++;
  return hash;
}

void on_routine_site_record(const struct record *record, const char *name) {
  uint64_t hash = hash_text(name, record->length);
  current_history()->routine_sites[hash % FILE_SLOTS] = hash;
}

/* After SIGTERM, the same call is another site. */
bool is_routine_site(const char *name) {
  uint64_t hash = hash_text(name, strlen(name));
  return !program->is_closing && current_history()->routine_sites[hash % FILE_SLOTS] == hash;
}

static struct file_history *find_file_history(const char *path) {
  uint64_t hash = hash_text(path, strlen(path));
  struct file_history *file = &current_history()->files[hash % FILE_SLOTS];
  if (file->hash != hash) *file = (struct file_history){.hash = hash};
  return file;
}

/* A log only moves forward through its file, even if that was allocated beforehand. Other writes are overwrites. */
enum crash_call classify_write(const char *path, off_t offset, size_t length, off_t file_size) {
  struct file_history *file = find_file_history(path);
  bool goes_back = offset < MIN(file->written_end, file_size);
  file->written_end = offset + length;
  return goes_back ? CRASH_AT_OVERWRITE : CRASH_AT_WRITE;
}

/* How many characters of a word to keep: all of "wal", three of "wal0012" or "tmpXq", none of "9f3a" or "xKqPzb". */
static size_t measure_stable_prefix(const char *word, size_t length) {
  size_t letters = 0, digits = 0, hex_digits = 0, inner_capitals = 0, small_letters = 0;
  for (size_t i = 0; i < length; i++) {
    letters += letters == i && isalpha(word[i]);
    digits += isdigit(word[i]) != 0;
    hex_digits += isxdigit(word[i]) != 0;
    inner_capitals += i > 0 && isupper(word[i]);
    small_letters += islower(word[i]) != 0;
  }
  if (strncmp(word, "tmp", 3) == 0) return 3;
  bool is_hex = hex_digits == length && (digits > 0 || length >= 4);
  bool is_from_mkstemp = length == 6 && inner_capitals > 0 && small_letters > 0;
  return is_hex || is_from_mkstemp || letters + digits < length ? 0 : letters;
}

/* Replaces numbers and random words by "#", and spaces and other unusual bytes by "?". */
static void write_pattern(const char *path, char pattern[PATTERN_BYTES]) {
  char *next = pattern, *const end = pattern + PATTERN_BYTES - 2;
  for (path = *path == 0 ? "." : path; *path != 0 && next < end;) {
    // The random part of Python's temporary names includes underscores.
    bool is_temporary = strncmp(path, "tmp", 3) == 0;
    size_t length = 0;
    while (isalnum((unsigned char)path[length]) || (is_temporary && path[length] == '_')) length++;
    size_t kept = MIN(measure_stable_prefix(path, length), (size_t)(end - next));
    next = mempcpy(next, path, kept);
    if (length == 0) *next++ = isgraph((unsigned char)*path) ? *path : '?';
    else if (kept < length) *next++ = '#';
    path += MAX(length, 1);
  }
  *next = 0;
}

static bool is_folder(const char *path) {
  char real_path[2 * PATH_MAX];
  struct stat status;
  snprintf(real_path, sizeof real_path, "%s/%s", current_drive()->folder, path);
  return stat(real_path, &status) == 0 && S_ISDIR(status.st_mode);
}

/* A previous sync is not named, so that the first call on a file since the start has the same name as later ones. */
void name_file_site(enum crash_call call, const char *path, char name[SITE_NAME_BYTES]) {
  struct call_history *history = current_history();
  struct file_history *file = find_file_history(path);
  char pattern[PATTERN_BYTES];
  write_pattern(path, pattern);
  const char *previous = "";
  if (call == CRASH_AT_CREATE || call == CRASH_AT_RENAME || call == CRASH_AT_REMOVE)
    snprintf(history->last_name_change, sizeof history->last_name_change, "%s %s", VERBS[call], pattern);
  else if (call == CRASH_AT_SYNC && is_folder(path)) previous = history->last_name_change;
  else if (file->last_call != CRASH_AT_NONE && file->last_call != CRASH_AT_SYNC) previous = VERBS[file->last_call];
  snprintf(name, SITE_NAME_BYTES, "%s %s%s%s", VERBS[call], pattern, *previous == 0 ? "" : " after ", previous);
  file->last_call = history->before_answer = history->before_send = call;
}

/* The name is empty unless this is the first send to a client, or to a node, since a call on a file. */
void name_send_site(bool is_to_client, char name[SITE_NAME_BYTES]) {
  enum crash_call *previous = is_to_client ? &current_history()->before_answer : &current_history()->before_send;
  if (*previous == CRASH_AT_NONE) *name = 0;
  else snprintf(name, SITE_NAME_BYTES, "%s after %s", is_to_client ? "answer" : "send", VERBS[*previous]);
  *previous = CRASH_AT_NONE;
}
