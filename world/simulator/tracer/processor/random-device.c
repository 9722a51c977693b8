/*
 * C++'s std::random_device uses the processor's random instructions, which many machines cannot hide. So wherever a
 * process loads the function of libstdc++ that draws the number, we replace it, in memory, by one that asks the kernel.
 * A preloaded library would miss programs that are linked statically.
 */

#include "../supervisor.h"

#include <sys/mman.h>
#include <sys/stat.h>

#define SYMBOL "_ZNSt13random_device9_M_getvalEv"
#define CODE_BYTES (sizeof RANDOM_FUNCTION - 1)

/* Where a file has the function. The offset is 0 if it has none. */
struct place {
  uint64_t offset, from_entry;
};

struct file {
  const char *data;
  uint64_t length;
};

/* Returns NULL if the part does not lie within the file. */
static const void *part_of(struct file file, uint64_t offset, uint64_t length) {
  return offset <= file.length && length <= file.length - offset ? file.data + offset : NULL;
}

static const Elf64_Sym *find_symbol(struct file file, const Elf64_Shdr *table, const Elf64_Shdr *names) {
  const Elf64_Sym *symbols = part_of(file, table->sh_offset, table->sh_size);
  for (size_t at = 0; symbols != NULL && at < table->sh_size / sizeof *symbols; at++) {
    const Elf64_Sym *symbol = &symbols[at];
    if (ELF64_ST_TYPE(symbol->st_info) != STT_FUNC || symbol->st_shndx == SHN_UNDEF) continue;
    const char *name = part_of(file, names->sh_offset + symbol->st_name, sizeof SYMBOL);
    if (name != NULL && memcmp(name, SYMBOL, sizeof SYMBOL) == 0) return symbol;
  }
  return NULL;
}

static struct place search(struct file file) {
  const Elf64_Ehdr *header = part_of(file, 0, sizeof *header);
  if (header == NULL || memcmp(header->e_ident, ELFMAG, SELFMAG) != 0) return (struct place){0};
  size_t count = header->e_shnum;
  const Elf64_Shdr *sections = part_of(file, header->e_shoff, count * sizeof *sections);
  for (size_t at = 0; sections != NULL && at < count; at++) {
    const Elf64_Shdr *table = &sections[at];
    if ((table->sh_type != SHT_DYNSYM && table->sh_type != SHT_SYMTAB) || table->sh_link >= count) continue;
    const Elf64_Sym *symbol = find_symbol(file, table, &sections[table->sh_link]);
    if (symbol == NULL || symbol->st_shndx >= count || symbol->st_size <= CODE_BYTES) continue;
    const Elf64_Shdr *code = &sections[symbol->st_shndx];
    return (struct place){symbol->st_value - code->sh_addr + code->sh_offset, symbol->st_value - header->e_entry};
  }
  return (struct place){0};
}

static struct place search_file(const char *path, size_t length) {
  int descriptor = open(path, O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return (struct place){0};
  void *data = mmap(NULL, length, PROT_READ, MAP_PRIVATE, descriptor, 0);
  close(descriptor);
  if (data == MAP_FAILED) return (struct place){0};
  struct place place = search((struct file){data, length});
  munmap(data, length);
  return place;
}

/* Every start of a node loads the same files, so the latest results are kept. */
static struct place place_in(const char *path) {
  static struct known {
    uint64_t version[5];
    struct place place;
  } known[128];
  static size_t searches;
  struct stat file;
  if (CODE_BYTES == 0 || stat(path, &file) != 0 || !S_ISREG(file.st_mode)) return (struct place){0};
  struct known asked = {.version = {file.st_dev, file.st_ino, file.st_size, file.st_ctime, file.st_ctim.tv_nsec}};
  for (size_t at = 0; at < COUNT_OF(known); at++)
    if (memcmp(known[at].version, asked.version, sizeof asked.version) == 0) return known[at].place;
  asked.place = search_file(path, file.st_size);
  known[searches++ % COUNT_OF(known)] = asked;
  return asked.place;
}

/* For the program's own file, which the kernel has loaded so that it begins to run at `entry`. */
void replace_random_device(const struct thread *thread, uint64_t entry) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", thread->tid);
  struct place place = place_in(path);
  if (place.offset != 0) write_code(thread, entry + place.from_entry, RANDOM_FUNCTION, CODE_BYTES);
}

/* For a library. mmap stops only if it maps code. */
void on_map_code(struct thread *thread) {
  if (argument(thread, 3) & (MAP_SHARED | MAP_ANONYMOUS)) return;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->tid, (int)argument(thread, 4));
  notice_dotnet(path);
  uint64_t offset = place_in(path).offset, first = argument(thread, 5), length = argument(thread, 1);
  if (offset == 0 || offset < first || offset - first + CODE_BYTES > length) return;
  long address = finish_call(thread);
  if (address > 0) write_code(thread, address + offset - first, RANDOM_FUNCTION, CODE_BYTES);
  answer(thread, address);
}
