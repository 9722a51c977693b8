/*
 * Declarations for the virtual file system of servers and their clients, which is the same whoever runs Ordeal and
 * wherever (servers/view.ts). A virtual path is what a program passes and gets back. The tracer translates it through a
 * table of mounts into the real path that the kernel gets. Include tracer.h first.
 */

#include <limits.h>
#include <sys/mman.h>

/* musl has statx only since 1.2.5. */
#ifndef STATX_BASIC_STATS
#include <linux/stat.h>
#define statx(...) syscall(SYS_statx, __VA_ARGS__)
#endif

/* Each process has this memory, from which the kernel takes the real paths of its calls. */
#define SCRATCH_ADDRESS (CLOCK_ADDRESS + 0x100000)
#define SCRATCH_BYTES 0x100000
#define SCRATCH_FLAGS (MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE)

/* Both paths are absolute, and lead through no link. */
struct resolved_path {
  char virtual_path[PATH_MAX], real_path[PATH_MAX];
  /* Our copy, if the program has given a descriptor in place of a path. Otherwise AT_FDCWD. */
  int descriptor;
  /* The kernel would find the same file by the path that the program gave. */
  bool is_native;
};

/*
 * Whether a lookup follows a symbolic link in the last component, and whether it is for a call that changes the file.
 */
enum { LOOKUP_FOLLOW = 1, LOOKUP_MODIFY = 2 };

struct mount {
  struct mount *next;
  char *virtual_path, *real_path;
};

enum origin {
  /* Created during the trial. */
  ORIGIN_TRIAL,
  /* Describes the machine, like /proc and /etc/passwd. */
  ORIGIN_MACHINE,
  /* Belongs to the user's project or to Ordeal, whose locations and timestamps differ between users. */
  ORIGIN_PROJECT,
  /* Any other file of the host. */
  ORIGIN_INSTALLED
};

/* Handles a call whose path has been looked up. `next_arg` is the number of the argument after the path. */
typedef void path_handler(struct thread *, const struct resolved_path *, int next_arg);

/* mounts.c */
void add_mount(struct mount **list, const char *virtual_path, const char *real_path);
void add_passthrough_mount(const char *virtual_path, const char *real_path);
void mount_machine(const char *root);
record_handler on_view_record;
const char *strip_folder(const char *path, const char *folder);
bool concat_path(char path[PATH_MAX], const char *start, const char *end);
bool to_real_path(const char *virtual_path, char real_path[PATH_MAX]);
void to_virtual_path(const char *real_path, char virtual_path[PATH_MAX]);
enum origin origin_of_file(const char *real_path);
bool is_hidden_pycache(const char *real_path);
bool has_mount_of_other_user(void);

/* passthrough.c */
void add_host_folder(const char *virtual_path, const char *real_path);
bool expose_host_entry(const char *virtual_path);
bool expose_host_software(const char *virtual_path);
bool mirror_folder(const char *virtual_path);

/* search-path.c */
void add_search_folder(bool is_standard, const char *prefix, const char *folder);
bool is_program_link(const char *virtual_path);
bool link_program(const struct resolved_path *);

/* lookup.c. These return 0 or a negative error. `directory` is one of the program's descriptors, or AT_FDCWD. */
int resolve_path(const struct thread *, int directory, const char *path, int lookup_flags, struct resolved_path *);
int resolve_descriptor(const struct thread *, int descriptor, struct resolved_path *);
int wrap_descriptor(const struct thread *, int descriptor, struct resolved_path *);
int append_component(const struct thread *, struct resolved_path *, const char *name);
int read_link(const struct thread *, const struct resolved_path *, char target[PATH_MAX]);
int read_path(const struct thread *, uint64_t address, char path[PATH_MAX]);

/* path-calls.c */
size_t list_machine_calls(int numbers[]);
bool handle_machine_call(struct thread *);
uint64_t put_in_scratch(const struct thread *, size_t offset, const char *text);

/* inodes.c */
uint64_t hash_name(const char *);
int get_virtual_statx(const struct resolved_path *, struct statx *);
void note_created(const char *real_path);
void note_folder_changed(const char *real_path);
void note_modified(const struct resolved_path *);
void note_status_changed(const char *real_path);
uint64_t find_inode_number(const char *real_path);
void restore_inode(uint64_t number, const char *real_path);
struct saved_inode {
  uint64_t number;
  int origin, device;
  struct statx_timestamp times[4];
};
extern uint64_t next_inode_number;
struct saved_inode save_inode(const char *real_path);
void load_inode(const char *real_path, const struct saved_inode *);
void note_times(const struct resolved_path *, const struct timespec times[2]);

/* status.c */
path_handler on_stat, on_statfs, on_readlink, on_chown;
handler on_getcwd;

/* listing.c */
handler on_getdents;

/* procfs.c */
bool generate_proc_entry(const struct thread *, struct resolved_path *);
void generate_task_folders(const struct thread *, const struct resolved_path *folder);
bool read_self_link(const struct thread *, const char *virtual_path, char *target);

/* exec.c */
path_handler execute_program;
void map_scratch(struct thread *);
void restore_program_name(struct thread *, uint64_t address);

/* user.c */
void become_ordinary_user(void);
struct rlimit limit_of(const struct process *, int resource);
handler on_get_user, on_get_users, on_set_user, on_groups, on_capget, on_limit, on_uname;
