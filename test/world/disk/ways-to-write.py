# Ways to write the file f, most of which Node.js cannot express. Usage: ways-to-write.py DIRECTORY CASE
import ctypes, fcntl, mmap, os, socket, sys
from os import O_CREAT, O_DIRECT, O_DSYNC, O_RDWR, O_SYNC, fsync, write
libc, long, NEW = ctypes.CDLL(None), ctypes.c_long, b'N' * 4096
def opened(name='f', flags=0): return os.open(name, O_RDWR | O_CREAT | flags, 0o644)
def written(name='f', flags=0):
    fd, aligned = opened(name, flags), mmap.mmap(-1, 4096)
    aligned[:] = NEW; write(fd, aligned); return fd
def mapped(name='f'): m = mmap.mmap(opened(name), 4096); m[:] = NEW; return m
def sync_dir(name='.'): fsync(os.open(name, os.O_RDONLY))
def empty(): fd = opened(flags=os.O_TRUNC); fsync(fd); os.close(fd); return opened()
def absent(): os.unlink('f'); sync_dir()

def case_write_close(): os.close(written())
def case_fsync(): fsync(written())
def case_fdatasync(): os.fdatasync(written())
def case_fsync_other_descriptor(): os.close(written()); fsync(os.open('f', os.O_RDONLY))
def case_O_SYNC(): written(flags=O_SYNC)
def case_O_DSYNC(): written(flags=O_DSYNC)
def case_RWF_DSYNC(): os.pwritev(opened(), [NEW], 0, os.RWF_DSYNC)
def case_O_DIRECT(): written(flags=O_DIRECT)
def case_O_DIRECT_append(): empty(); written(flags=O_DIRECT)
def case_O_DIRECT_append_fdatasync(): empty(); os.fdatasync(written(flags=O_DIRECT))
def case_O_DIRECT_append_dirsync(): case_O_DIRECT_append(); sync_dir()
def case_O_DIRECT_hole(): fd = empty(); os.ftruncate(fd, 4096); fsync(fd); written(flags=O_DIRECT)
def case_O_DIRECT_preallocated(): fd = empty(); os.posix_fallocate(fd, 0, 4096); fsync(fd); written(flags=O_DIRECT)
def case_rewrite_close(): os.close(written(flags=os.O_TRUNC))
def case_rewrite_close_other_fsync(): case_rewrite_close(); fsync(written('t'))
def case_rewrite_other_fsync(): os.close(os.dup(written(flags=os.O_TRUNC))); fsync(written('t'))
def case_unlink_overwrite_fdatasync(): fsync(written('t')); os.unlink('f'); os.fdatasync(written('t'))
def case_rename_append_fdatasync(): case_fsync_rename(); os.fdatasync(written('u'))
def case_O_DIRECT_O_DSYNC(): written(flags=O_DIRECT | O_DSYNC)
def second_page(flags): fd, page = opened(flags=flags), mmap.mmap(-1, 4096); page[:] = NEW; os.pwrite(fd, page, 4096); return fd
def case_O_DSYNC_other_page(): written(); second_page(O_DSYNC)
def case_O_SYNC_other_page(): written(); second_page(O_SYNC)
def case_O_DIRECT_O_DSYNC_other_page(): written(); second_page(O_DIRECT | O_DSYNC)
def case_O_DSYNC_then_fsync(): written(); fsync(second_page(O_DSYNC))
def case_O_DSYNC_same_page(): written(); write(opened(flags=O_DSYNC), b'N')
def case_O_SYNC_header(): second_page(0); written(flags=O_SYNC)
def case_O_DSYNC_after_direct_append(): second_page(O_DIRECT); written(flags=O_DSYNC)
def case_mmap(): mapped()
def case_mmap_msync(): mapped().flush()
def case_mmap_fsync(): m = mapped(); fsync(opened())
def case_sync_file_range(): assert libc.sync_file_range(written(), long(0), long(0), 7) == 0
def case_syncfs(): assert libc.syncfs(written()) == 0
def case_new_fsync(): absent(); fsync(written())
def case_new_fsync_dirsync(): case_new_fsync(); sync_dir()
def case_new_dirsync(): absent(); written(); sync_dir()
def case_fsync_rename(): fsync(written('t')); os.rename('t', 'f')
def case_fsync_rename_dirsync(): case_fsync_rename(); sync_dir()
def case_rename_dirsync(): written('t'); os.rename('t', 'f'); sync_dir()
def case_rename_across(): os.mkdir('d'); fsync(written('d/t')); os.rename('d/t', 'f'); sync_dir()
def case_unlink(): os.unlink('f')
def case_truncate_fsync(): fsync(opened(flags=os.O_TRUNC))
def case_fallocate_fdatasync(): fd = written(); assert libc.fallocate(fd, 0, long(0), long(8192)) == 0; os.fdatasync(fd)
def case_punch_fsync(): fd = opened(); assert libc.fallocate(fd, 3, long(0), long(4096)) == 0; fsync(fd)
def case_copy_file_range(): fd = opened(); os.copy_file_range(written('t'), fd, 4096, 0, 0); fsync(fd)
def case_hard_link_read(): os.link('f', 'g'); g = opened('g'); os.pread(g, 1, 0); written(); assert os.pread(g, 1, 0) == b'N'; fsync(g)
def case_unlinked_open(): os.mkdir('d'); fd = written('d/t'); os.unlink('d/t'); os.rmdir('d'); assert os.fstat(fd).st_size == 4096
def case_locks():
    for lock in fcntl.flock, fcntl.lockf:
        lock(opened(), fcntl.LOCK_EX)
        if os.fork() == 0:
            try: lock(opened(), fcntl.LOCK_EX | fcntl.LOCK_NB); os._exit(1)
            except BlockingIOError: os._exit(0)
        assert os.wait()[1] == 0
def case_unix_socket(): s = socket.socket(socket.AF_UNIX); s.bind('s'); s.listen(); socket.socket(socket.AF_UNIX).connect('s')
def case_mmap_held(): m = mapped(); print(flush=True); sys.stdin.read()
def case_mmap_calls():
    fd = opened(); m = mmap.mmap(fd, 0)
    calls = {'msync': m.flush, 'grow': lambda: m.resize(len(m) + 4096), 'close': lambda: os.close(opened())}
    for at, name in enumerate(sys.argv[3:]):
        m[at] = NEW[0]
        try: calls[name]()
        except OSError: print(name, end='')
def case_reserve_and_hole(): fd = opened(); os.ftruncate(fd, 8192); assert libc.fallocate(fd, 1, long(8192), long(4096)) == 0
def case_O_TMPFILE(): os.open('.', os.O_TMPFILE | O_RDWR)
def case_xattr(): os.setxattr('f', 'user.a', b'1')

os.chdir(sys.argv[1])
globals()['case_' + sys.argv[2]]()
