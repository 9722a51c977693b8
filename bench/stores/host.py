"""What host.mjs does, for a library that Python can call. Calls run one at a time.

    python3 ../host.py ./store.py HOST PORT DIRECTORY OPTIONS_AS_JSON

The module defines `open_store(directory, options)`, which returns the methods by name.
"""
import json
import os
import runpy
import sys
import threading
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer

module_path, host, port, directory, options = sys.argv[1:]

# After a kill, a library may serve a commit that is not yet synced. The host rules that out.
for path in [*Path(directory).rglob('*'), directory]:
    file = os.open(path, os.O_RDONLY)
    os.fsync(file)
    os.close(file)

methods = runpy.run_path(module_path)['open_store'](directory, json.loads(options))
lock = threading.Lock()


class Handler(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True
    wbufsize = -1

    def do_POST(self):
        method, *args = json.loads(self.rfile.read(int(self.headers['content-length'])))
        try:
            with lock:
                status, result = 200, methods[method](*args)
        except Exception as error:
            # Ordeal takes this to mean that the call may or may not have taken effect.
            status, result = 500, str(error)
        body = json.dumps(result).encode()
        self.send_response_only(status)
        self.send_header('content-type', 'application/json')
        self.send_header('content-length', len(body))
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 128


Server((host, int(port)), Handler).serve_forever()
