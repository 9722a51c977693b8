"""Serves registers from SQLite or LMDB, with their default thresholds. A connection carries one request."""
import json, os, socket, sys

host, port, engine, mode, syncs = sys.argv[1:]


class Lmdb:
    def __init__(self):
        import lmdb
        self.environment = lmdb.open('.', map_size=1 << 36, writemap=mode == 'mapped', sync=syncs == 'on')
        # LMDB syncs neither a file that it has created nor its folder.
        self.environment.sync(True)
        sync_path('.')

    def read(self, key):
        with self.environment.begin() as transaction:
            return json.loads(transaction.get(key.encode(), b'null'))

    def write(self, key, value):
        with self.environment.begin(write=True) as transaction:
            transaction.put(key.encode(), json.dumps(value).encode())

    def delete(self, key):
        with self.environment.begin(write=True) as transaction:
            return transaction.delete(key.encode())


class Sqlite:
    SETTINGS = {
        'wal': 'PRAGMA synchronous = FULL; PRAGMA journal_mode = WAL',
        # Removing the journal is the commit. Only EXTRA syncs the folder after that.
        'journal': 'PRAGMA synchronous = EXTRA; PRAGMA journal_mode = DELETE',
        # SQLite maps only what a checkpoint has written, so this mode alone lowers a threshold.
        'mapped': """PRAGMA synchronous = FULL; PRAGMA journal_mode = WAL;
                     PRAGMA mmap_size = 1000000; PRAGMA wal_autocheckpoint = 20""",
    }

    def __init__(self):
        import sqlite3
        self.database = sqlite3.connect('data.db', isolation_level=None)
        self.database.executescript(self.SETTINGS[mode])
        self.database.execute('CREATE TABLE IF NOT EXISTS registers (key PRIMARY KEY, value)')
        if syncs == 'off':
            self.database.execute('PRAGMA synchronous = OFF')

    def read(self, key):
        rows = self.database.execute('SELECT value FROM registers WHERE key = ?', [key]).fetchall()
        return json.loads(rows[0][0]) if rows else None

    def write(self, key, value):
        self.database.execute('REPLACE INTO registers VALUES (?, ?)', [key, json.dumps(value)])

    def delete(self, key):
        return self.database.execute('DELETE FROM registers WHERE key = ?', [key]).rowcount > 0

    def compact(self):
        self.database.executescript('VACUUM; PRAGMA wal_checkpoint(TRUNCATE)')


def sync_path(path):
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


# A kill may leave a commit that is written but not synced. The library would show it to readers, and a power cut
# could then take it back. This must precede the open, because closing a file releases the process's locks on it.
for path in [*os.listdir('.'), '.']:
    sync_path(path)

store = Lmdb() if engine == 'lmdb' else Sqlite()
listener = socket.create_server((host, int(port)))
while True:
    with listener.accept()[0] as peer:
        try:
            line = peer.makefile('rb').readline()
            if line.endswith(b'\n'):
                method, *args = json.loads(line)
                peer.sendall(json.dumps([getattr(store, method)(*args)]).encode())
        except ConnectionError:
            pass
