/*
 * C++'s std::random_device uses the processor's random instructions, which many machines cannot hide. So wherever a
 * process loads the function of libstdc++ that draws the number, we replace it, in memory, by one that asks the kernel.
 * A preloaded library would miss programs that are linked statically.
 */

#include "../tracer.h"

#include <sys/mman.h>
#include <sys/stat.h>

#define SYMBOL "_ZNSt13random_device9_M_getvalEv"
#define CODE_BYTES (sizeof RANDOM_FUNCTION - 1)

/* The function's offset in an ELF file, or 0 if it is absent, and its address relative to the entry point. */
struct function_location {
  uint64_t offset, from_entry;
};

struct file {
  const char *data;
  uint64_t length;
};

/* Returns NULL if the part does not lie within the file. */
static const void *slice_file(struct file file, uint64_t offset, uint64_t length) {
  return offset <= file.length && length <= file.length - offset ? file.data + offset : NULL;
}

static const Elf64_Sym *find_symbol(struct file file, const Elf64_Shdr *table, const Elf64_Shdr *names) {
  const Elf64_Sym *symbols = slice_file(file, table->sh_offset, table->sh_size);
  for (size_t i = 0; symbols != NULL && i < table->sh_size / sizeof *symbols; i++) {
    const Elf64_Sym *symbol = &symbols[i];
    if (ELF64_ST_TYPE(symbol->st_info) != STT_FUNC || symbol->st_shndx == SHN_UNDEF) continue;
    const char *name = slice_file(file, names->sh_offset + symbol->st_name, sizeof SYMBOL);
    if (name != NULL && memcmp(name, SYMBOL, sizeof SYMBOL) == 0) return symbol;
  }
  return NULL;
}

static struct function_location search_elf(struct file file) {
  const Elf64_Ehdr *header = slice_file(file, 0, sizeof *header);
  if (header == NULL || memcmp(header->e_ident, ELFMAG, SELFMAG) != 0) return (struct function_location){0};
  size_t count = header->e_shnum;
  const Elf64_Shdr *sections = slice_file(file, header->e_shoff, count * sizeof *sections);
  for (size_t i = 0; sections != NULL && i < count; i++) {
    const Elf64_Shdr *table = &sections[i];
    if ((table->sh_type != SHT_DYNSYM && table->sh_type != SHT_SYMTAB) || table->sh_link >= count) continue;
    const Elf64_Sym *symbol = find_symbol(file, table, &sections[table->sh_link]);
    if (symbol == NULL || symbol->st_shndx >= count || symbol->st_size <= CODE_BYTES) continue;
    const Elf64_Shdr *code = &sections[symbol->st_shndx];
    return (struct function_location){symbol->st_value - code->sh_addr + code->sh_offset,
                                      symbol->st_value - header->e_entry};
  }
  return (struct function_location){0};
}

static struct function_location search_file(const char *path, size_t length) {
  int descriptor = open(path, O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return (struct function_location){0};
  void *data = mmap(NULL, length, PROT_READ, MAP_PRIVATE, descriptor, 0);
  close(descriptor);
  if (data == MAP_FAILED) return (struct function_location){0};
  struct function_location location = search_elf((struct file){data, length});
  munmap(data, length);
  return location;
}

/* Every start of a node loads the same files, so the latest results are kept. */
static struct function_location locate_function(const char *path) {
  static struct cache_entry {
    uint64_t version[5];
    struct function_location location;
  } cache[128];
  static size_t searches;
  struct stat file;
  if (CODE_BYTES == 0 || stat(path, &file) != 0 || !S_ISREG(file.st_mode)) return (struct function_location){0};
  struct cache_entry entry = {.version = {file.st_dev, file.st_ino, file.st_size, file.st_ctime, file.st_ctim.tv_nsec}};
  for (size_t i = 0; i < COUNT_OF(cache); i++)
    if (memcmp(cache[i].version, entry.version, sizeof entry.version) == 0) return cache[i].location;
  entry.location = search_file(path, file.st_size);
  cache[searches++ % COUNT_OF(cache)] = entry;
  return entry.location;
}

/* For the program's own file, which the kernel has loaded so that it begins to run at `entry`. */
void replace_random_device(const struct thread *thread, uint64_t entry) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", thread->tid);
  struct function_location location = locate_function(path);
  if (location.offset != 0) write_code(thread, entry + location.from_entry, RANDOM_FUNCTION, CODE_BYTES);
}

/* For a library. mmap stops only if it maps code. */
void on_map_code(struct thread *thread) {
  if (argument(thread, 3) & (MAP_SHARED | MAP_ANONYMOUS)) return;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->tid, (int)argument(thread, 4));
  detect_dotnet(path);
  uint64_t offset = locate_function(path).offset, map_offset = argument(thread, 5), length = argument(thread, 1);
  if (offset == 0 || offset < map_offset || offset - map_offset + CODE_BYTES > length) return;
  long address = run_to_syscall_stop(thread);
  if (address > 0) write_code(thread, address + offset - map_offset, RANDOM_FUNCTION, CODE_BYTES);
  answer_call(thread, address);
}
