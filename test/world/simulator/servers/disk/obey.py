# Runs each line of its input, and prints "ok" or the name of the error.
import _socket, _thread, ctypes, errno, mmap, sys
from os import *
libc, long = ctypes.CDLL(None, use_errno=True), ctypes.c_long
def check(result):
    if result != 0: raise OSError(ctypes.get_errno(), '')
def opened(name, flags=0): return open(name, O_RDWR | O_CREAT | flags, 0o644)
def allocate(fd, mode, at, length): check(libc.fallocate(fd, mode, long(at), long(length)))
def exchange(one, other): check(libc.renameat2(-100, one.encode(), -100, other.encode(), 2))
def address_of(mapping): return long(ctypes.addressof(ctypes.c_char.from_buffer(mapping)))
def sync_folder(): fsync(open('.', O_RDONLY))
def aside(work): _thread.start_new_thread(work, ())
def listening(port): s = _socket.socket(); s.bind(('127.0.0.1', port)); s.listen(); return s
def connected(port): s = _socket.socket(); s.connect(('127.0.0.1', port)); return s.detach()
def drain(fd): return b''.join(iter(lambda: read(fd, 100), b'')).decode()

for line in sys.stdin:
    said = 'ok'
    try: exec(line)
    except OSError as error: said = errno.errorcode[error.errno]
    print(f'={said}', flush=True)
