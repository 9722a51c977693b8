/*
 * Declarations for the disk under a node's data folder, and for crash points. The real files act as the page cache. If
 * the trial has disk faults (`is_modelled`), each change and sync is reported to the simulator (servers/disk/), whose
 * model knows what a power cut would undo. Include tracer.h first.
 */

#define MACHINES_MAX 128

/* A node's disk. All programs of the node share it, and it survives their restarts. */
struct drive {
  /* Null for the clients' machine. */
  char *folder;
  bool is_modelled;
  /* Increases whenever a fault, such as a power cut, replaces the files. */
  int boots;
  /* How many times longer than usual a sync takes. */
  int slowness;
  enum disk_fault fault;
  /* Faults add `delay_ns` to each sync, and let none finish before `stalled_until`. */
  int64_t delay_ns, stalled_until;
  /* Recently written files, latest first. */
  struct written_file {
    struct written_file *next;
    ino_t inode;
    int64_t written_at;
    off_t reserved_end;
    bool is_unsynced, is_ever_synced, was_emptied;
  } *files;
  /* The files that were mapped since the node started, and when all of them were last scanned for writes. */
  struct mapped_file *mapped_files;
  int64_t scanned_at;
};

/* drive.c */
struct drive *current_drive(void);
record_handler on_disk_command;
bool is_disk_full(const char *real_path);
char *report_with_data(enum disk_report, const char *path, double first, double second, size_t length);
void report_change(enum disk_report, const char *path, double first, double second);
void fail_disk_call(struct thread *, int error);
bool inject_write_fault(struct thread *, bool needs_space);
void require_host_space(long result);

/* folder.c. These paths are relative to the node's folder. Each function returns false for what lies elsewhere. */
bool to_node_path(const char *real_path, char path[PATH_MAX]);
bool find_path_by_inode(ino_t, char path[PATH_MAX]);
bool find_other_path(ino_t, const char *known_path, char path[PATH_MAX]);
bool find_path_by_fd(int descriptor, char path[PATH_MAX]);

/* written-files.c */
struct written_file *find_written_file(ino_t);
struct written_file *note_written(ino_t);
void forget_written(ino_t);
void report_recent_files(void);

/* moves.c */
void report_move(const char *real_path, const char *path);

/* names.c */
bool is_modelled_type(mode_t);
void record_missing_file(struct thread *, const char *real_path);
bool before_path_call(struct thread *, const char *path, const char *second_path);
void after_path_call(struct thread *, long result);

/* contents.c */
/* A write to any regular file whose bytes the tracer holds, as for splice or AIO. The descriptor is our own. */
struct held_write {
  int descriptor, rwf_flags;
  off_t offset;
  const char *data;
  size_t length;
};
int apply_write_flags(int file_flags, int rwf_flags);
bool begin_held_write(struct thread *, struct held_write);
void finish_held_write(struct thread *, struct held_write);
bool handle_disk_call(struct thread *);
void note_resized(const char *path, const struct stat *before, off_t size);
void note_closed(struct fd_copy);

/* mappings.c. A function that takes only an inode does nothing unless that file is watched. */
void watch_mapped_file(int descriptor, ino_t, const char *path);
bool is_watched(ino_t);
void forget_mapped_files(void);
void watch_if_mapped(const struct thread *thread, const char *real_path, const char *path);
void scan_mapped_file(ino_t);
void scan_mapped_files(void);
void scan_mapped_files_if_due(void);
void flush_mapped_range(ino_t, off_t start, off_t end);
void write_shadow(ino_t, off_t offset, size_t length);
void resize_shadow(ino_t);
void punch_shadow(ino_t, off_t offset, off_t length);

/* elsewhere.c */
void note_changed_elsewhere(const char *real_path);
void note_descriptor_written_elsewhere(int descriptor);
handler note_written_elsewhere;

/* syncs.c */
const char *name_synced_file(const char *path, ino_t);
void report_if_deleted(int descriptor, const char *path);
void begin_sync(struct thread *, enum disk_work, const char *path, ino_t);
void end_sync(struct thread *, const char *path, bool is_data_only);
void end_write_sync(struct thread *, const char *path, bool is_data_only, const struct file_write *);
bool sync_file(struct thread *);
bool sync_mappings(struct thread *);
bool sync_everything(struct thread *);

/* crash-sites.c */
#define SITE_NAME_BYTES 288
record_handler on_routine_site_record;
bool is_routine_site(const char *name);
void forget_call_history(void);
enum crash_call classify_write(const char *path, off_t offset, size_t length, off_t file_size);
void name_file_site(enum crash_call, const char *path, char name[SITE_NAME_BYTES]);
void name_send_site(bool is_to_client, char name[SITE_NAME_BYTES]);

/* crash-points.c. A peer is the number of a node's machine, or 0 for the clients. */
record_handler on_crash_point_record;
bool is_halted_at_crash_point(void);
/* A call at a crash site has ended the step early. */
extern bool is_step_over;
int64_t draw_crash_point_delay(const struct thread *);
bool check_file_crash_point(struct thread *, enum crash_side, enum crash_call, const char *path);
bool check_crash_before_send(struct thread *, int peer);
void check_crash_after_send(struct thread *, int peer);
