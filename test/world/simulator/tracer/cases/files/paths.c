/* Paths, links and listings. The current folder has another path in the simulator, so these print it as "~". */

#include "../cases.h"

#include <dirent.h>
#include <sys/auxv.h>
#include <sys/inotify.h>
#include <sys/stat.h>

static char *absolute(const char *name) {
  static char top[PATH_MAX];
  char *path;
  if ((top[0] == 0 && getcwd(top, sizeof top) == NULL) || asprintf(&path, "%s%s", top, name) < 0) abort();
  return path;
}

static void show_path(const char *what, const char *path) {
  size_t length = strlen(absolute(""));
  if (path == NULL) show(what, -errno);
  else if (strncmp(path, absolute(""), length) == 0) printf("%s: ~%s\n", what, path + length);
  else printf("%s: %s\n", what, path);
}

static char *target_of(const char *link) {
  char *target = calloc(PATH_MAX, 1);
  return readlink(link, target, PATH_MAX - 1) < 0 ? NULL : target;
}

static void make_file(const char *name, int mode, const char *text) {
  int file = creat(name, mode);
  dprintf(file, "%s", text);
  close(file);
}

/* It never leaves the first folder, because no link leads to a folder above its own. */
static char *random_path(bool is_target) {
  static const char *const NAMES[] = {"/a", "/b", "/c", "/a", "/b", "/c", "/.", "/"};
  char path[64] = "";
  strcat(path, NAMES[rand() % 3]);
  while (rand() % 3 == 0 && strlen(path) < 16) strcat(path, NAMES[rand() % COUNT_OF(NAMES)]);
  if (!is_target && rand() % 8 == 0) strcat(strcat(path, "/.."), NAMES[rand() % 3]);
  return rand() % 2 ? absolute(path) : strdup(path + 1);
}

static long open_and_close(const char *path, int flags) {
  int file = open(path, flags, 0644);
  return file < 0 ? -1 : close(file);
}

static long type_of(const char *path, int flags) {
  struct stat status;
  return fstatat(AT_FDCWD, path, &status, flags) != 0 ? -1 : (long)status.st_mode & S_IFMT;
}

PROGRAM(random_paths) {
  srand(parameter);
  for (int count = 0; count < 1000; count++) {
    char *path = random_path(false);
    show_path("path", path);
    switch (rand() % 16) {
    case 0: SHOW(mkdir(path, 0755)); break;
    case 1: SHOW(rmdir(path)); break;
    case 2: SHOW(unlink(path)); break;
    case 3: SHOW(symlink(random_path(true), path)); break;
    case 4: SHOW(rename(path, random_path(false))); break;
    case 5: SHOW(link(path, random_path(false))); break;
    // With a slash at the end, two errors may apply.
    case 6: SHOW(open_and_close(path, O_CREAT | O_WRONLY) == 0); break;
    case 7: SHOW(open_and_close(path, O_CREAT | O_EXCL)); break;
    case 8: SHOW(open_and_close(path, O_NOFOLLOW)); break;
    case 9: SHOW(type_of(path, 0)); break;
    case 10: SHOW(type_of(path, AT_SYMLINK_NOFOLLOW)); break;
    case 11: SHOW(truncate(path, 3)); break;
    case 12: SHOW(access(path, X_OK)); break;
    case 13: SHOW(remove(path)); break;
    case 14: show_path("target", target_of(path)); break;
    default: show_path("real", realpath(path, NULL));
    }
  }
}

CASE(bad_paths) {
  char name[2 * PATH_MAX] = "", small[3];
  SHOW(syscall(SYS_openat, AT_FDCWD, BAD_ADDRESS, 0));
  SHOW(type_of("", 0));
  SHOW(type_of("", AT_EMPTY_PATH));
  SHOW(type_of(memset(name, 'x', NAME_MAX + 1), 0));
  SHOW(type_of(memset(name, '/', PATH_MAX), 0));
  SHOW(openat(77, "x", 0));
  SHOW(openat(STDOUT_FILENO, "x", 0));
  SHOW(openat(creat("file", 0644), "..", 0));
  SHOW(syscall(SYS_fstat, 77, name));
  SHOW(syscall(SYS_fstat, STDOUT_FILENO, BAD_ADDRESS));
  SHOW(syscall(SYS_getcwd, small, sizeof small));
  SHOW(readlink("/proc/self/cwd", small, sizeof small));
}

CASE(folders_that_move) {
  mkdir(absolute("/old"), 0755);
  int folder = open("old", O_DIRECTORY);
  SHOW(chdir(absolute("/old")));
  SHOW(rename("../old", absolute("/new")));
  show_path("current", getcwd(NULL, 0));
  SHOW(mkdirat(folder, "inner", 0755));
  show_path("inner", realpath("/proc/self/cwd/inner", NULL));
  SHOW(unlinkat(folder, "inner", AT_REMOVEDIR));
  SHOW(rmdir("../new"));
  show_path("current", getcwd(NULL, 0));
  SHOW(mkdir("inner", 0755));
  SHOW(chdir(".."));
}

CASE(descriptors_by_path) {
  int ends[2];
  dup2(creat(absolute("/file"), 0644), 50);
  show_path("open", target_of("/proc/self/fd/50"));
  unlink("file");
  show_path("removed", target_of("/dev/fd/50"));
  SHOW(type_of("/dev/fd/50", 0));
  SHOW(open_and_close("/dev/fd/50", O_RDONLY));
  SHOW(pipe(ends));
  dup2(ends[1], 51);
  make_file("/dev/fd/51", 0, "four");
  SHOW(read(ends[0], (char[8]){0}, 8));
  SHOW(type_of("/proc/thread-self/fd/51", 0));
}

CASE(watched_folder) {
  int watcher = inotify_init();
  SHOW(inotify_add_watch(watcher, absolute(""), IN_CREATE));
  make_file("file", 0644, "");
  SHOW(read(watcher, (char[256]){0}, 256));
}

CASE(removal_during_a_listing) {
  char name[128];
  for (int at = 0; at < 600; at++) sprintf(name, "%0100d", at), make_file(name, 0644, "");
  DIR *folder = opendir(absolute(""));
  SHOW(syscall(SYS_getdents64, dirfd(folder), name, 8));
  int removed = 0, left = 0;
  struct stat status;
  for (struct dirent *entry; (entry = readdir(folder)) != NULL;)
    removed += stat(entry->d_name, &status) == 0 && status.st_ino == entry->d_ino && unlink(entry->d_name) == 0;
  for (rewinddir(folder); readdir(folder) != NULL;) left++;
  SHOW(removed);
  SHOW(left);
}

PROGRAM(own_names) {
  char words[4 * PATH_MAX], name[16];
  long length = read(open("/proc/self/cmdline", O_RDONLY), words, sizeof words);
  for (char *word = words; word < words + length; word += strlen(word) + 1) show_path("word", word);
  show_path("executed", (char *)getauxval(AT_EXECFN));
  prctl(PR_GET_NAME, name);
  printf("%s is %s\n", name, basename(target_of("/proc/self/exe")));
}

static void run_script(const char *path, int mode, const char *text) {
  make_file(path, mode, text);
  pid_t child = fork();
  if (child == 0) SHOW(execl(path, "first", "second word", NULL)), _exit(1);
  SHOW(reap(child));
}

CASE(scripts) {
  char line[PATH_MAX];
  SHOW(symlink(target_of("/proc/self/exe"), "interpreter"));
  sprintf(line, "#! %s \t own_names \nrest", absolute("/interpreter"));
  run_script(absolute("/script"), 0755, line);
  run_script("./nested", 0755, "#!script two words");
  run_script("forbidden", 0644, line);
  run_script("lacking", 0755, "#!/no/such/program\n");
  run_script("empty", 0755, "#!\n");
  run_script("text", 0755, "echo\n");
  run_script("endless", 0755, "#!endless\n");
}
