/*
 * The disk under a node's folder, and the node's crash point. The real files play the page cache. If the disk is
 * mounted, each change and each sync is reported to the simulator, whose model knows what a power cut would undo.
 * Include supervisor.h first.
 */

#define MACHINES_MAX 128

/* servers/disk/records.ts has the same lists, and says what each report holds. */
enum disk_trouble { HEALTHY, SLOW, FULL, FAILS_WRITES, FAILS_SYNCS };
enum disk_report {
  FILE_CREATED, FILE_LINKED, FILE_REMOVED, FILE_RENAMED, FILE_WRITTEN, FILE_RESIZED, FILE_PUNCHED, FILE_RESERVED,
  FILE_CLOSED, FILE_MAPPED, FILE_MEASURED, FILE_MOVED_ACROSS, FILE_RECENT, SYNC_CALLED, FILE_SYNCED, ALL_SYNCED,
  DISK_REFUSED, FILE_ELSEWHERE
};

/* All programs of a node share it, and it outlasts them. */
struct drive {
  /* Null for the clients' machine. */
  char *folder;
  bool is_mounted;
  int boots, slowness;
  enum disk_trouble trouble;
  int64_t delay_ns, stalled_until;
  /* The last written comes first. */
  struct written_file {
    struct written_file *next;
    ino_t inode;
    int64_t written_at;
    off_t reserved_end;
    bool is_unsynced, is_ever_synced, was_emptied;
  } *files;
};

/* drive.c */
struct drive *drive(void);
record_taker take_disk_order;
bool is_disk_full(const char *real_path);
char *report_with_data(enum disk_report, const char *path, double first, double second, size_t length);
void report_change(enum disk_report, const char *path, double first, double second);
void refuse_disk_call(struct thread *, int error);
bool refuses_write(struct thread *, bool needs_space);
void check_real_space(long result);

/* folder.c. These paths are relative to the node's folder. Each function returns false for what lies elsewhere. */
bool path_in_folder(const char *real_path, char path[PATH_MAX]);
bool path_of_inode(ino_t, char path[PATH_MAX]);
bool path_of_copy(int descriptor, char path[PATH_MAX]);

/* written-files.c */
struct written_file *written_file(ino_t);
struct written_file *note_written(ino_t);
void forget_written(ino_t);
void report_recent_files(void);

/* names.c */
bool before_path_call(struct thread *, const char *path, const char *second_path);
void after_path_call(struct thread *, long result);

/* contents.c */
bool handle_disk_call(struct thread *);
void note_resized(const char *path, const struct stat *before, off_t size);
void note_closed(struct copy);

/* elsewhere.c */
void note_changed_elsewhere(const char *real_path);
handler note_written_elsewhere;

/* syncs.c */
void begin_sync(struct thread *, enum disk_work, const char *path, ino_t);
void end_sync(struct thread *, const char *path, bool is_data_only, long result);
bool sync_file(struct thread *);
bool sync_mappings(struct thread *);
bool sync_everything(struct thread *);

/* crash-points.c. A peer is the number of a node's machine, or 0 for the clients. */
enum crash_call { NO_POINT, AT_SYNC, AT_RENAME, AT_SEND };
enum crash_side { JUST_BEFORE, JUST_AFTER };
record_taker take_crash_point;
bool is_halted(void);
int64_t crash_point_delay(const struct thread *);
bool halts_at_file(struct thread *, enum crash_side, enum crash_call, const char *path);
bool halts_before_send(struct thread *, int peer);
void note_sent(struct thread *, int peer);
