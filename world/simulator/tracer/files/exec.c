/*
 * Executes a program by its shown path. The kernel copies the real path to the top of the new stack, so we pad it to a
 * fixed length and overwrite it afterwards. It would also hand that path to a script's interpreter, so we start
 * interpreters ourselves.
 */

#include "../supervisor.h"
#include "files.h"

#define SCRIPTS_MAX 5
#define HEAD_BYTES 256
/* The scratch memory has the real path, then the words that we add, and then the pointers to all words. */
#define ADDED_MAX (2 * SCRIPTS_MAX + 1)
#define POINTERS_OFFSET ((1 + ADDED_MAX) * PATH_MAX)
#define POINTERS_MAX ((SCRATCH_BYTES - POINTERS_OFFSET) / sizeof(uint64_t))

/* The words that take the place of the first one, from last to first. */
struct added {
  uint64_t words[ADDED_MAX];
  size_t count;
};

/* The path of the current call. */
static char program_name[PATH_MAX];

static void prepend(const struct thread *thread, struct added *added, const char *word) {
  size_t at = added->count++;
  added->words[at] = put_in_scratch(thread, (1 + at) * PATH_MAX, word);
}

/* Returns false unless it is a script that may be executed. `*option` may become empty. */
static bool read_script(const char *real, char head[HEAD_BYTES], char **interpreter, char **option) {
  int file = open(real, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return false;
  ssize_t length = pread(file, memset(head, 0, HEAD_BYTES), HEAD_BYTES - 1, 0);
  close(file);
  if (length < 2 || head[0] != '#' || head[1] != '!' || access(real, X_OK) != 0) return false;
  char *end = strchrnul(head, '\n');
  while (end[-1] == ' ' || end[-1] == '\t') end--;
  *end = 0;
  *interpreter = head + 2 + strspn(head + 2, " \t");
  end = *interpreter + strcspn(*interpreter, " \t");
  *option = end + strspn(end, " \t");
  *end = 0;
  return **interpreter != 0;
}

/* Changes `file` to the program that the kernel must load. */
static int find_interpreter(const struct thread *thread, struct place *file, struct added *added) {
  char head[HEAD_BYTES], *interpreter, *option;
  for (int scripts = 0; read_script(file->real, head, &interpreter, &option); scripts++) {
    if (scripts == SCRIPTS_MAX) return -ELOOP;
    if (added->count == 0) prepend(thread, added, program_name);
    if (*option != 0) prepend(thread, added, option);
    prepend(thread, added, interpreter);
    int error = locate(thread, AT_FDCWD, interpreter, FOLLOWS, file);
    if (error != 0) return error;
  }
  return 0;
}

static int replace_first_word(const struct thread *thread, uint64_t *address, const struct added *added) {
  static uint64_t words[POINTERS_MAX];
  size_t count = 0;
  for (; count < added->count; count++) words[count] = added->words[added->count - 1 - count];
  uint64_t word, next = *address;
  read_memory(thread, next, &word, sizeof word);
  do {
    if (count == POINTERS_MAX) return -E2BIG;
    if (word != 0 && !read_memory(thread, next += sizeof word, &word, sizeof word)) return -EFAULT;
    words[count++] = word;
  } while (word != 0);
  *address = SCRATCH_ADDRESS + POINTERS_OFFSET;
  write_memory(thread, *address, words, count * sizeof word);
  return 0;
}

/* A program may look for its other files beside the path by which it was started, so it must not see our link. */
static void skip_program_link(const struct thread *thread, struct added *added) {
  struct place link;
  if (!is_program_link(program_name) || locate(thread, AT_FDCWD, program_name, 0, &link) != 0) return;
  if (read_link(thread, &link, program_name) == 0) prepend(thread, added, program_name);
}

static void run_exec(struct thread *thread, struct call call) {
  set_registers(thread->tid, with_call(thread->registers, call), call.number);
  int status = run_until_stop(thread, PTRACE_SYSCALL);
  thread->call.number = NO_CALL;
  if (status == GONE) return;
  if (status >> 16 == PTRACE_EVENT_EXEC) return on_exec(thread);
  registers after;
  get_registers(thread->tid, &after);
  answer(thread, result_in(&after));
}

void execute(struct thread *thread, const struct place *place, int next) {
  read_path(thread, argument(thread, next - 1), program_name);
  if (program_name[0] == 0) return run_exec(thread, thread->call);
  if (call_number(thread) == SYS_execveat && program_name[0] != '/') strcpy(program_name, place->shown);
  struct place file = *place;
  struct added added = {0};
  struct call call = thread->call;
  skip_program_link(thread, &added);
  int error = find_interpreter(thread, &file, &added);
  if (error == 0 && added.count > 0) error = replace_first_word(thread, &call.arguments[next], &added);
  if (error != 0) return answer(thread, error);
  char padded[PATH_MAX];
  memset(padded, '/', sizeof padded);
  strcpy(padded + sizeof padded - 1 - strlen(file.real), file.real);
  call.arguments[next - 1] = put_in_scratch(thread, 0, padded);
  run_exec(thread, call);
}

void map_scratch(struct thread *thread) {
  struct call call = {SYS_mmap, {SCRATCH_ADDRESS, SCRATCH_BYTES, PROT_READ | PROT_WRITE, SCRATCH_FLAGS, -1, 0}};
  long result = inject_call(thread, call);
  if (result != SCRATCH_ADDRESS) give_up(LOST, -result);
}

/* The address is that of the padded path on the new stack. */
void show_program_name(struct thread *thread, uint64_t address) {
  char name[PATH_MAX] = "";
  if (program_name[0] == 0) return;
  write_memory(thread, address, strcpy(name, program_name), sizeof name);
  inject_call(thread, (struct call){SYS_prctl, {PR_SET_NAME, address + (basename(name) - name)}});
}
