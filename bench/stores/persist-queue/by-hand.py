"""Shows the finding without Ordeal:  python3 by-hand.py"""
import os
import signal
import tempfile

from persistqueue import Queue

for calls in (['put a', 'put b', 'get'], ['put a', 'get', 'put b']):
    with tempfile.TemporaryDirectory() as directory:
        if os.fork() == 0:
            queue = Queue(directory)
            for method, *args in map(str.split, calls):
                getattr(queue, method)(*args)
            os.kill(os.getpid(), signal.SIGKILL)
        os.wait()
        queue = Queue(directory)
        print(f'{", ".join(calls)}, kill:', [queue.get() for _ in range(queue.qsize())])
