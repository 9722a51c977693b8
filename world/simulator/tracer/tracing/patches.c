/*
 * Finds functions in ELF files, and patches a process's private copy of a library as it is mapped. No thread can be
 * inside the code at that moment.
 */

#include "../tracer.h"

#include <sys/mman.h>
#include <sys/stat.h>

struct file {
  const char *data;
  uint64_t length;
};

/* Returns NULL if the part does not lie within the file. */
static const void *slice_file(struct file file, uint64_t offset, uint64_t length) {
  return offset <= file.length && length <= file.length - offset ? file.data + offset : NULL;
}

static const Elf64_Sym *find_symbol(struct file file, const Elf64_Shdr *table, const Elf64_Shdr *names,
                                    const char *wanted) {
  const Elf64_Sym *symbols = slice_file(file, table->sh_offset, table->sh_size);
  for (size_t i = 0; symbols != NULL && i < table->sh_size / sizeof *symbols; i++) {
    const Elf64_Sym *symbol = &symbols[i];
    if (ELF64_ST_TYPE(symbol->st_info) != STT_FUNC || symbol->st_shndx == SHN_UNDEF) continue;
    const char *name = slice_file(file, names->sh_offset + symbol->st_name, strlen(wanted) + 1);
    if (name != NULL && strncmp(name, wanted, strlen(wanted) + 1) == 0) return symbol;
  }
  return NULL;
}

static struct function_location search_elf(struct file file, const char *name) {
  const Elf64_Ehdr *header = slice_file(file, 0, sizeof *header);
  if (header == NULL || memcmp(header->e_ident, ELFMAG, SELFMAG) != 0) return (struct function_location){0};
  size_t count = header->e_shnum;
  const Elf64_Shdr *sections = slice_file(file, header->e_shoff, count * sizeof *sections);
  for (size_t i = 0; sections != NULL && i < count; i++) {
    const Elf64_Shdr *table = &sections[i];
    if ((table->sh_type != SHT_DYNSYM && table->sh_type != SHT_SYMTAB) || table->sh_link >= count) continue;
    const Elf64_Sym *symbol = find_symbol(file, table, &sections[table->sh_link], name);
    if (symbol == NULL || symbol->st_shndx >= count) continue;
    const Elf64_Shdr *code = &sections[symbol->st_shndx];
    return (struct function_location){symbol->st_value - code->sh_addr + code->sh_offset,
                                      symbol->st_value - header->e_entry, symbol->st_size};
  }
  return (struct function_location){0};
}

static struct function_location search_file(const char *path, size_t length, const char *name) {
  int descriptor = open(path, O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return (struct function_location){0};
  void *data = mmap(NULL, length, PROT_READ, MAP_PRIVATE, descriptor, 0);
  close(descriptor);
  if (data == MAP_FAILED) return (struct function_location){0};
  struct function_location location = search_elf((struct file){data, length}, name);
  munmap(data, length);
  return location;
}

/* Every start of a node loads the same files, so the latest results are kept. `name` must be a constant. */
struct function_location locate_function(const char *path, const char *name) {
  static struct cache_entry {
    uint64_t version[6];
    struct function_location location;
  } cache[128];
  static size_t searches;
  struct stat file;
  if (stat(path, &file) != 0 || !S_ISREG(file.st_mode)) return (struct function_location){0};
  struct cache_entry entry = {
      .version = {file.st_dev, file.st_ino, file.st_size, file.st_ctime, file.st_ctim.tv_nsec, (uintptr_t)name}};
  for (size_t i = 0; i < COUNT_OF(cache); i++)
    if (memcmp(cache[i].version, entry.version, sizeof entry.version) == 0) return cache[i].location;
  entry.location = search_file(path, file.st_size, name);
  cache[searches++ % COUNT_OF(cache)] = entry;
  return entry.location;
}

/* mmap stops only if it maps code. */
void on_map_code(struct thread *thread) {
  if (argument(thread, 3) & (MAP_SHARED | MAP_ANONYMOUS)) return;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/fd/%d", thread->tid, (int)argument(thread, 4));
  detect_dotnet(path);
  struct patch patches[] = {build_random_device_patch(path), build_id_patch(thread, path, SYS_getpid),
                            build_id_patch(thread, path, SYS_gettid), build_id_patch(thread, path, ANY_CALL)};
  uint64_t map_offset = argument(thread, 5), length = argument(thread, 1);
  size_t count = 0;
  for (size_t i = 0; i < COUNT_OF(patches); i++) {
    struct patch patch = patches[i];
    bool is_mapped = patch.offset >= map_offset && patch.offset - map_offset + patch.length <= length;
    if (patch.length > 0 && is_mapped) patches[count++] = patch;
  }
  if (count == 0) return;
  long address = run_to_syscall_stop(thread);
  for (size_t i = 0; address > 0 && i < count; i++)
    write_code(thread, address + patches[i].offset - map_offset, patches[i].code, patches[i].length);
  answer_call(thread, address);
}
