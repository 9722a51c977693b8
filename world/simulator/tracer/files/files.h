/*
 * The machine that servers and their clients see, whoever runs Ordeal and wherever (servers/view.ts). A *shown* path is
 * what a program names and is told, and a *real* one what the kernel gets. Include supervisor.h first.
 */

#include <limits.h>
#include <sys/mman.h>

/* musl has statx only since 1.2.5. */
#ifndef STATX_BASIC_STATS
#include <linux/stat.h>
#define statx(...) syscall(SYS_statx, __VA_ARGS__)
#endif

/* The user and the group of every program. Their real ones are ours. */
#define USER_ID 1000
/* Each process has this memory, from which the kernel takes the real paths of its calls. */
#define SCRATCH_ADDRESS (CLOCK_ADDRESS + 0x100000)
#define SCRATCH_BYTES 0x100000
#define SCRATCH_FLAGS (MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE)

/* Both paths are absolute, and lead through no link. */
struct place {
  char shown[PATH_MAX], real[PATH_MAX];
  /* Our copy, if the program has given a descriptor in place of a path. Otherwise AT_FDCWD. */
  int descriptor;
  /* The kernel would find the same file by the path that the program gave. */
  bool is_native;
};

/* How to look a path up: whether through a link at its end, and whether for a call that changes the file. */
enum { FOLLOWS = 1, CHANGES = 2 };

struct mount {
  struct mount *next;
  char *shown, *real;
};

/* MOVABLE files are those of the project and of Ordeal, which each user has in another place and from another day. */
enum origin { OF_TRIAL, OF_MACHINE, MOVABLE, INSTALLED };

/* Handles a call whose path has been looked up. `next` is the number of the argument after the path. */
typedef void path_handler(struct thread *, const struct place *, int next);

/* mounts.c */
void add_mount(struct mount **list, const char *shown, const char *real);
void mount_lent(const char *shown, const char *real);
void mount_machine(const char *root);
record_taker take_mount;
const char *below(const char *path, const char *folder);
bool join(char path[PATH_MAX], const char *start, const char *end);
bool to_real(const char *shown, char real[PATH_MAX]);
void to_shown(const char *real, char shown[PATH_MAX]);
enum origin origin_of_file(const char *real);
bool is_leftover(const char *real);
bool has_foreign_mount(void);

/* lending.c */
void add_lender(const char *shown, const char *real);
bool lend(const char *shown);
bool lend_software(const char *shown);
bool mirror_folder(const char *shown);

/* search-path.c */
void add_searched(bool is_standard, const char *prefix, const char *folder);
bool is_program_link(const char *shown);
bool link_program(const struct place *);

/* lookup.c. These return 0 or a negative error. `directory` is one of the program's descriptors, or AT_FDCWD. */
int locate(const struct thread *, int directory, const char *path, int how, struct place *);
int locate_descriptor(const struct thread *, int descriptor, struct place *);
int take_descriptor(const struct thread *, int descriptor, struct place *);
int enter_folder(const struct thread *, struct place *, const char *name);
int read_link(const struct thread *, const struct place *, char target[PATH_MAX]);
int read_path(const struct thread *, uint64_t address, char path[PATH_MAX]);

/* path-calls.c */
size_t list_machine_calls(int numbers[]);
bool handle_machine_call(struct thread *);
uint64_t put_in_scratch(const struct thread *, size_t offset, const char *text);

/* inodes.c */
uint64_t hash_of_name(const char *);
int shown_status(const struct place *, struct statx *);
void note_created(const char *real);
void note_folder_changed(const char *real);
void note_modified(const struct place *);
void note_times(const struct place *, const struct timespec times[2]);

/* status.c */
path_handler tell_status, tell_file_system, tell_link, change_owner;
handler on_getcwd;

/* listing.c */
handler on_getdents;

/* processes.c */
bool describe_process(const struct thread *, struct place *);
void describe_all_processes(const struct thread *, const struct place *folder);
bool own_link(const struct thread *, const char *shown, char *target);

/* exec.c */
path_handler execute;
void map_scratch(struct thread *);
void show_program_name(struct thread *, uint64_t address);

/* user.c */
void become_ordinary_user(void);
struct rlimit limit_of(const struct process *, int resource);
handler on_get_user, on_get_users, on_set_user, on_groups, on_capget, on_limit, on_uname;
