"""Runs a server beside a health check: watchdog.py COMMAND...

The check connects without blocking, while a fast interval timer sends signals whose handler has no SA_RESTART. Linux
never interrupts such a connect, so any error is unexpected, and the node then exits without a message.
"""

import errno
import os
import signal
import socket
import struct
import subprocess
import sys
import time

TIMER_SECONDS = 0.0005
CHECK_EVERY_SECONDS = 0.002
WAIT_SECONDS = 0.05
# A reset leaves no port in TIME_WAIT.
RESET_ON_CLOSE = struct.pack("ii", 1, 0)


def can_connect(listener):
    with socket.socket() as probe:
        probe.setblocking(False)
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
        if probe.connect_ex(listener.getsockname()) not in (0, errno.EINPROGRESS):
            return False
        listener.accept()[0].close()
        return True


listener = socket.create_server(("127.0.0.1", 0))
server = subprocess.Popen(sys.argv[1:])
# An exit during the start would not count against the store. The primary writes this file at its first request.
while server.poll() is None and not os.path.exists("trial"):
    time.sleep(WAIT_SECONDS)
signal.signal(signal.SIGALRM, lambda *_: None)
signal.setitimer(signal.ITIMER_REAL, TIMER_SECONDS, TIMER_SECONDS)
while server.poll() is None and can_connect(listener):
    time.sleep(CHECK_EVERY_SECONDS)
server.kill()
# An ordinary exit would remove the handler while the timer still runs.
os._exit(1)
