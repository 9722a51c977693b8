"""A store with a synced log: `server.py PORT DIRECTORY CLOSING`. CLOSING names what it does at SIGTERM."""

import json, os, signal, socket, sys, time

port, directory, closing = sys.argv[1:]
os.chdir(directory)
log = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
folder = os.open(".", os.O_RDONLY)
os.fsync(log)
os.fsync(folder)
values = {}
for line in open("log"):
    try:
        values.update(json.loads(line))
    except ValueError:
        pass


def append(file, entries):
    os.write(file, f"\n{json.dumps(entries)}\n".encode())
    os.fsync(file)


def close():
    print("closing", flush=True)
    if closing == "aborts":
        os.abort()
    elif closing == "dawdles":
        time.sleep(13)
    elif closing == "hangs":
        time.sleep(600)
    elif closing == "segfaults":
        signal.raise_signal(signal.SIGSEGV)
    elif closing == "raises":
        raise AssertionError("the last checkpoint is corrupt")
    elif closing == "renames":
        append(os.open("draft", os.O_WRONLY | os.O_CREAT | os.O_TRUNC), values)
        os.rename("draft", "log")
        os.fsync(folder)
    else:
        os.ftruncate(log, 0)
        append(log, values if closing == "rewrites" else {})
    os._exit(3)


# The signal may only come between two requests.
signal.signal(signal.SIGTERM, signal.SIG_IGN if closing == "ignores" else lambda *_: close())
server = socket.create_server(("127.0.0.1", int(port)))
while True:
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])
    connection, _ = server.accept()
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    with connection:
        try:
            key, value = json.loads(connection.makefile().readline())
            if value is not None:
                append(log, {key: value})
                values[key] = value
            connection.sendall(f"{json.dumps(values.get(key))}\n".encode())
        except (ValueError, OSError):
            pass
