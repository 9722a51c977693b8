"""Registers over HTTP: store.py PORT [ADDRESS]. With an address, it passes requests on to that node."""

import os
import sys
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

port, behind = int(sys.argv[1]), sys.argv[2:]
cache = {}
TRUSTS_CACHE = False


def perform(method, key, body):
    if behind:
        if method == "GET" and key in cache and TRUSTS_CACHE:
            return cache[key]
        connection = HTTPConnection(behind[0], timeout=0.5)
        connection.request(method, "/" + key, body)
        response = connection.getresponse()
        assert response.status == 200
        cache[key] = response.read()
        return cache[key]
    if method == "PUT":
        temporary = f"{key}.{os.urandom(8).hex()}"
        with open(temporary, "wb") as file:
            file.write(body)
        os.replace(temporary, key)
    return body or (open(key, "rb").read() if os.path.exists(key) else b"null")


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        length = int(self.headers.get("content-length", 0))
        body = self.rfile.read(length)
        try:
            assert len(body) == length
            status, answer = 200, perform(self.command, self.path[1:], body)
        except Exception:
            status, answer = 503, b"null"
        self.send_response(status)
        self.send_header("content-length", len(answer))
        self.end_headers()
        self.wfile.write(answer)

    do_PUT = do_GET

    def log_message(self, *_):
        pass


ThreadingHTTPServer.request_queue_size = 100
ThreadingHTTPServer.handle_error = lambda *_: None
server = ThreadingHTTPServer(("127.0.0.1", port), Handler)
print("listens", flush=True)
server.serve_forever()
