"""Shows the finding without Ordeal:  python3 -B by-hand.py

Commits a record, and begins to replace it. Then builds each file that a power cut could leave, from the synced file and
a subset of its dirty pages, and opens it.
"""
import itertools
import tempfile
from ctypes import CFUNCTYPE, c_char_p, c_void_p, string_at
from pathlib import Path

from store import SETTINGS, call

PAGE_BYTES = 4096


def open_database(path):
    return c_void_p(call('open', str(path), True, SETTINGS, returns=c_void_p))


def read_record(path):
    database = open_database(path)
    try:
        pointer = call('get', database, 'key', -1, None, returns=c_void_p)
        return string_at(pointer) if pointer else 'not found'
    except OSError as error:
        return error
    finally:
        call('close', database)


def read_pages(path):
    data = path.read_bytes()
    return [data[start : start + PAGE_BYTES] for start in range(0, len(data), PAGE_BYTES)]


with tempfile.TemporaryDirectory() as directory:
    original = Path(directory, 'original.tkh')
    database = open_database(original)
    call('set', database, 'key', -1, 'committed', -1, True)
    # Synchronize calls this just after its last msync, so it sees what is on the disk.
    synced = []
    copy_file = CFUNCTYPE(None, c_void_p, c_char_p)(lambda *_: synced.extend(read_pages(original)))
    call('synchronize', database, True, copy_file, None, '')
    call('set', database, 'key', -1, 'uncommitted', -1, True)
    cached = read_pages(original)

    # The new record lies beyond the synced end of the file, and is lost in each case.
    header, bucket = [number for number, page in enumerate(synced) if page != cached[number]]
    for keeps_header, keeps_bucket in itertools.product([False, True], repeat=2):
        kept = {header: keeps_header, bucket: keeps_bucket}
        image = Path(directory, 'after-cut.tkh')
        image.write_bytes(b''.join(cached[number] if kept.get(number) else page for number, page in enumerate(synced)))
        print(f'header written: {keeps_header}, bucket written: {keeps_bucket}:', read_record(image))
