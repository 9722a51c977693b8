"""puppet.py PORT: a node that reaches an address in the way that a test tells it to.

Each connection to PORT brings one line, "WAY HOST PORT". The answer comes when the node has done it, and lists the ports
that the node has chosen itself.
"""
import json, socket, struct, subprocess, sys, threading

kept = []

def listen(host, port, family=socket.AF_INET):
    server = socket.create_server((host, port), family=family)
    def accept():
        while True:
            threading.Thread(target=serve, args=(server.accept()[0],)).start()
    threading.Thread(target=accept).start()
    return server.getsockname()[1]

def reset(address):
    with socket.create_connection(address) as link:
        link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

def udp():
    kept.append(socket.socket(type=socket.SOCK_DGRAM))
    return kept[-1]

WAYS = {
    "nothing": lambda address: None,
    "close": lambda address: socket.create_connection(address).close(),
    "reset": reset,
    "keep": lambda address: kept.append(socket.create_connection(address)),
    "child": lambda address: subprocess.run(
        [sys.executable, "-c", f"import socket; socket.create_connection({address!r})"], env={}, check=True),
    "sendto": lambda address: udp().sendto(b"x", address),
    "sendmsg": lambda address: udp().sendmsg([b"x"], [], 0, address),
    "connect-udp": lambda address: udp().connect(address),
    "bind-udp": lambda address: udp().bind(address),
}

def serve(link):
    with link:
        try:
            way, host, port = link.makefile().readline().split()
        except (OSError, ValueError):
            return
        WAYS[way]((host, int(port)))
        link.sendall(json.dumps(ports).encode())

datagrams = udp()
datagrams.bind(("127.0.0.1", 0))
ports = {"tcp": listen("127.0.0.1", 0), "udp": datagrams.getsockname()[1]}
try:
    ports["ipv6"] = listen("::1", 0, socket.AF_INET6)
except OSError:
    pass
listen("127.0.0.1", int(sys.argv[1]))
