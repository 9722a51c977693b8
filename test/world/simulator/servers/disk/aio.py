# Linux's native AIO, for the Python that tests run as nodes.
import ctypes, mmap, os, struct
class Aio:
    SETUP, SUBMIT, GETEVENTS = (206, 209, 208) if os.uname().machine == 'x86_64' else (0, 2, 4)
    def __init__(self):
        self.context, self.page = ctypes.c_long(), mmap.mmap(-1, 4096)
        self.call(self.SETUP, 8, ctypes.addressof(self.context))
    def call(self, *args): assert ctypes.CDLL(None).syscall(*map(ctypes.c_long, args)) >= 0
    def submit(self, opcode, fd, address=0, length=0, offset=0, flags=0):
        iocb = ctypes.c_char_p(struct.pack('12xIH2xIQQq16x', flags, opcode, fd, address, length, offset))
        self.call(self.SUBMIT, self.context.value, 1, ctypes.addressof(iocb))
    def write(self, fd, data, offset, flags=0):
        self.page[:len(data)] = data
        self.submit(1, fd, ctypes.addressof(ctypes.c_char.from_buffer(self.page)), len(data), offset, flags)
    def sync(self, fd): self.submit(2, fd)
    def wait(self):
        event = (ctypes.c_long * 4)()
        self.call(self.GETEVENTS, self.context.value, 1, 1, ctypes.addressof(event), 0)
        if event[2] < 0: raise OSError(-event[2], '')
aio = Aio()
