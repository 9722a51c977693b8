"""Serves registers from LMDB with a writable map, or from SQLite in WAL mode. A connection carries one request."""
import json, socket, sys

host, port, engine, syncs = sys.argv[1:]


def open_lmdb():
    import lmdb
    environment = lmdb.open('.', map_size=1 << 36, writemap=True, sync=syncs == 'on')

    def read(key):
        with environment.begin() as transaction:
            return transaction.get(key.encode())

    def write(key, value):
        with environment.begin(write=True) as transaction:
            transaction.put(key.encode(), value)

    return read, write


def open_sqlite():
    import sqlite3
    database = sqlite3.connect('data.db', isolation_level=None)
    database.executescript(f"""
        PRAGMA journal_mode = WAL;
        PRAGMA mmap_size = 1000000;
        PRAGMA wal_autocheckpoint = 20;
        CREATE TABLE IF NOT EXISTS registers (key PRIMARY KEY, value);
        PRAGMA synchronous = {'FULL' if syncs == 'on' else 'OFF'};""")

    def read(key):
        rows = database.execute('SELECT value FROM registers WHERE key = ?', [key]).fetchall()
        return rows[0][0] if rows else None

    def write(key, value):
        database.execute('REPLACE INTO registers VALUES (?, ?)', [key, value])

    return read, write


read, write = open_lmdb() if engine == 'lmdb' else open_sqlite()
listener = socket.create_server((host, int(port)))
while True:
    with listener.accept()[0] as peer:
        try:
            line = peer.makefile().readline()
            if not line:
                continue
            key, *values = json.loads(line)
            if values:
                write(key, json.dumps(values[0]).encode())
            peer.sendall(read(key) or b'null')
        except ConnectionError:
            pass
