/*
 * Prepares a process right after exec, before its first instruction. It maps the virtual clock and our vDSO, and
 * rewrites the auxiliary vector so that the process finds that vDSO and seeded AT_RANDOM bytes.
 */

#include "../tracer.h"
#include "../files/files.h"

#include <elf.h>
#include <sys/mman.h>

#define SHARED_BYTES (2 * PAGE_BYTES)

static char vdso[PAGE_BYTES];
static const char *vdso_path;
dev_t memfd_device;

void load_vdso(const char *path) {
  int file = open(path, O_RDONLY);
  if (file < 0 || read(file, vdso, sizeof vdso) <= 0) die(path);
  close(file);
  vdso_path = path;
}

/* The address of a function in the thread's vDSO. It is 0 if that function is absent, or `map_clock` has failed. */
uint64_t find_in_vdso(const struct thread *thread, const char *name) {
  uint64_t start = CLOCK_ADDRESS + PAGE_BYTES, offset = locate_function(vdso_path, name).offset;
  char mapped[PAGE_BYTES];
  bool is_mapped = read_memory(thread, start, mapped, sizeof mapped) && memcmp(mapped, vdso, sizeof vdso) == 0;
  return is_mapped && offset != 0 ? start + offset : 0;
}

/* Creates the memfd that all processes of the program map: the clock's page, followed by the vDSO. */
void create_clock(void) {
  int file = memfd_create("clock", MFD_CLOEXEC);
  struct stat status;
  if (file < 0 || pwrite(file, vdso, sizeof vdso, PAGE_BYTES) < 0 || fstat(file, &status) != 0) die("memfd_create");
  memfd_device = status.st_dev;
  void *page = mmap(NULL, PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (page == MAP_FAILED) die("mmap");
  program->clock_file = file;
  program->clock = page;
  program->clock->monotonic_origin_ns = has_own_boot() ? program->uptime_origin_ns : MONOTONIC_ORIGIN_NS;
}

void destroy_clock(void) {
  munmap(program->clock, PAGE_BYTES);
  close(program->clock_file);
  program->clock = NULL;
}

/* Fails if a wrapper has closed the descriptor. */
static bool map_clock(struct thread *thread) {
  int permissions = PROT_READ | PROT_WRITE | PROT_EXEC, flags = MAP_SHARED | MAP_FIXED_NOREPLACE;
  struct call call = {SYS_mmap, {CLOCK_ADDRESS, SHARED_BYTES, permissions, flags, CLOCK_DESCRIPTOR, 0}};
  return inject_call(thread, call) == CLOCK_ADDRESS;
}

/*
 * The stack begins with the number of arguments, then their pointers and those of the environment, each list with a
 * null at its end.
 */
static uint64_t find_auxiliary_vector(const struct thread *thread) {
  uint64_t address = stack_pointer(&thread->registers) + sizeof(uint64_t), word;
  for (int nulls = 0; nulls < 2; address += sizeof word) {
    read_memory(thread, address, &word, sizeof word);
    nulls += word == 0;
  }
  return address;
}

static void rewrite_auxiliary_vector(struct thread *thread) {
  bool has_clock = map_clock(thread);
  Elf64_auxv_t entries[64];
  uint64_t address = find_auxiliary_vector(thread);
  size_t count = 0;
  for (; count < COUNT_OF(entries); count++) {
    Elf64_auxv_t *entry = &entries[count];
    read_memory(thread, address + count * sizeof *entry, entry, sizeof *entry);
    if (entry->a_type == AT_NULL) break;
    if (entry->a_type == AT_RANDOM) write_random(thread, entry->a_un.a_val, 16);
    if (entry->a_type == AT_HWCAP2) entry->a_un.a_val &= ~HIDDEN_HWCAP2;
    if (entry->a_type == AT_ENTRY) thread->process->entry_address = entry->a_un.a_val;
    if (entry->a_type == AT_ENTRY) replace_random_device(thread, entry->a_un.a_val);
    if (is_server() && entry->a_type == AT_EXECFN) restore_program_name(thread, entry->a_un.a_val);
    if (is_server() && entry->a_type >= AT_UID && entry->a_type <= AT_EGID) entry->a_un.a_val = USER_ID;
    // Without a vDSO, each reading of the clock is a call.
    if (entry->a_type == AT_SYSINFO_EHDR)
      *entry = (Elf64_auxv_t){has_clock ? AT_SYSINFO_EHDR : AT_IGNORE, {CLOCK_ADDRESS + PAGE_BYTES}};
  }
  write_memory(thread, address, entries, count * sizeof *entries);
}

static void hide_cpu_nondeterminism(struct thread *thread) {
  static bool is_unsupported[COUNT_OF(CPU_SETUP_CALLS)];
  for (size_t i = 0; i < COUNT_OF(CPU_SETUP_CALLS); i++) {
    if (is_unsupported[i]) continue;
    long result = inject_call(thread, CPU_SETUP_CALLS[i]);
    is_unsupported[i] = result == -ENODEV || result == -EINVAL;
  }
}

void on_exec(struct thread *thread) {
  struct process *process = thread->process;
  EACH(other, program->threads) if (other->process == process && other != thread) other->state = DEAD;
  thread->tid = process->pid;
  thread->id = process->id;
  thread->clear_child_tid = 0;
  thread->calls = 0;
  report_exec_to_gdb(process);
  note_executed(thread);
  drop_fd_copies(process);
  delete_timers(process);
  forget_segv_handler(process);
  delete_aio_contexts(process);
  release_vfork_parent(thread);
  run_to_syscall_stop(thread);
  get_registers(thread->tid, &thread->registers);
  hide_cpu_nondeterminism(thread);
  if (is_server()) map_scratch(thread);
  rewrite_auxiliary_vector(thread);
  prepare_go(thread);
  record_executable(process);
  process->has_long_turns = needs_long_turns(process);
  program->has_executed = true;
}
