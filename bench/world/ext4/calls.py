# Makes file system calls, says "done", and keeps its files open until its input ends. Usage: calls.py DIRECTORY CALL...
import ctypes, mmap, os, sys, time
libc, long = ctypes.CDLL(None), ctypes.c_long
descriptors, mappings, unlinked = {}, {}, []

def opened(name, flags=0):
    own = descriptors.setdefault(name, {})
    if flags not in own: own[flags] = os.open(name, os.O_RDWR | os.O_CREAT | flags, 0o644)
    return own[flags]
def size(name): return os.fstat(opened(name)).st_size
def allocate(name, mode, at, length): assert libc.fallocate(opened(name), mode, long(at), long(length)) == 0
def forget(name): unlinked.append((descriptors.pop(name, None), mappings.pop(name, None)))

def call_create(name): opened(name)
def call_write(name, at, length): os.pwrite(opened(name), byte * length, at)
def call_append(name, length): call_write(name, size(name), length)
def call_direct(name, at, length):
    aligned = mmap.mmap(-1, length); aligned[:] = byte * length
    os.pwrite(opened(name, os.O_DIRECT), aligned, at)
def call_mmap(name, at, length):
    end = min(at + length, size(name))
    if end <= at: return
    mapping = mmap.mmap(opened(name), end); mapping[at:end] = byte * (end - at)
    mappings.setdefault(name, []).append(mapping)
def call_truncate(name, length): os.ftruncate(opened(name), length)
def call_rewrite(name, length):
    fd = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644); os.write(fd, byte * length); os.close(fd)
def call_rename(name, to):
    if not os.path.exists(name): return
    os.rename(name, to); forget(to)
    descriptors[to], mappings[to] = descriptors.pop(name, {}), mappings.pop(name, [])
def call_unlink(name):
    if os.path.exists(name): os.unlink(name); forget(name)
def call_fallocate(name, at, length): allocate(name, 0, at, length)
def call_reserve(name, at, length): allocate(name, 1, at, length)
def call_punch(name, at, length): allocate(name, 3, at, length)
def call_fsync(name): os.fsync(opened(name))
def call_fdatasync(name): os.fdatasync(opened(name))
def call_dirsync(): os.fsync(directory)
def call_close(name):
    for mapping in mappings.pop(name, []): mapping.close()
    for fd in descriptors.pop(name, {}).values(): os.close(fd)
def call_wait(ms): time.sleep(ms / 1000)

os.chdir(sys.argv[1])
directory = os.open('.', os.O_RDONLY)
for index, call in enumerate(sys.argv[2:]):
    byte, (f, *words) = bytes([ord('A') + index]), call.split()
    globals()['call_' + f](*[int(word) if word.isdigit() else word for word in words])
    # Longer than a tick of the kernel's clock, so that each write changes the file's time, and started writes finish.
    time.sleep(0.012)
print('done', flush=True)
sys.stdin.read()
