"""Shows the findings without Ordeal. Needs beanstalkd and strace on PATH:  python3 by-hand.py"""
import contextlib
import os
import re
import signal
import socket
import subprocess
import tempfile
import time


@contextlib.contextmanager
def run_server(directory, strace=(), flags=()):
    """Yields a function that sends a command and returns the reply. Kills the server at the end."""
    with socket.create_server(('127.0.0.1', 0)) as unused:
        address = unused.getsockname()
    command = ['beanstalkd', f'-l{address[0]}', f'-p{address[1]}', f'-b{directory}', '-f0', *flags]
    if strace:
        command = ['strace', '-D', '-y', '-o', f'{directory}/trace', *strace, *command]
    server = subprocess.Popen(command)
    try:
        while (connection := socket.socket()).connect_ex(address):
            assert server.poll() is None, 'the server did not start'
            time.sleep(0.1)

        def call(request):
            connection.sendall(request + b'\r\n')
            return connection.recv(65536)

        yield call
    finally:
        server.send_signal(signal.SIGKILL)
        server.wait()


def put(body):
    return b'put 0 0 60 %d\r\n%s' % (len(body), body)


def kill_during_compaction(directory, write_number):
    """Stores two jobs, restarts twice, and kills the server before the given write of the next put."""
    with run_server(directory) as call:
        assert call(put(b'first')) == b'INSERTED 1\r\n'
        assert call(put(b'second')) == b'INSERTED 2\r\n'
    with run_server(directory) as call:
        assert call(b'peek 2') == b'FOUND 2 6\r\nsecond\r\n'
    # At its start, the server writes 2,560 blocks of zeros and a header to its new file.
    injection = f'inject=write:signal=KILL:when={2561 + write_number}'
    with run_server(directory, ['-P', f'{directory}/binlog.3', '-e', injection]) as call:
        call(put(b'third'))
    with run_server(directory) as call:
        return [call(b'peek %d' % job) for job in (1, 2)]


def trace_rotation(directory):
    """Makes one put start a compaction that fills the current file. Returns the calls from the put to its reply."""
    flags = ['-s4096']
    with run_server(directory, flags=flags) as call:
        for _ in range(3):
            call(put(b'x' * 1000))
    for _ in range(6):
        with run_server(directory, flags=flags) as call:
            call(b'peek 1')
    with run_server(directory, ['-s', '12', '-e', 'trace=write,fsync,fdatasync,close,unlink'], flags) as call:
        call(put(b'new' * 1000))
        call(b'peek 99')
    with open(f'{directory}/trace') as trace:
        lines = trace.read().replace(directory + os.sep, '').splitlines()
    return [line for line in lines if re.search(r'newnew|xxx|sync|unlink|close.*binlog\.8|INSERTED', line)]


# A record takes four writes. Writes 1 to 4 are the new job; 5 to 8 and 9 to 12 move jobs 1 and 2.
for title, number in [('no kill', 99), ('lost job', 9), ('zeroed job', 8)]:
    with tempfile.TemporaryDirectory() as folder:
        print(f'{title}:', *kill_during_compaction(folder, number))
with tempfile.TemporaryDirectory() as folder:
    print('unsynced file:', *trace_rotation(folder), sep='\n  ')
