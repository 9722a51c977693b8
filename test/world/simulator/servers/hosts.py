"""Prints what a node can find out about its host and its network. Every node listens on the same ports."""

import errno
import fcntl
import os
import socket
import struct
import threading

EVERYWHERE, LOOPBACK_ONLY, OWN_ONLY, NOWHERE = 7000, 7001, 7002, 7003
SIOCGIFADDR, SIOCGIFBRDADDR, SIOCGIFNETMASK = 0x8915, 0x8919, 0x891B
name = socket.gethostname()
address = socket.gethostbyname(name)


def show(what, find):
    try:
        found = find()
    except socket.gaierror as error:
        found = error.strerror
    except OSError as error:
        found = errno.errorcode.get(error.errno, "no answer")
    print(f"{what}: {found}", flush=True)


def serve_tcp(server):
    while True:
        link, caller = server.accept()
        link.sendall(f"{name} at {link.getsockname()[0]} from {caller[0]}".encode())
        link.close()


def serve_udp(server):
    while True:
        caller = server.recvfrom(99)[1]
        server.sendto(f"{name} from {caller[0]}".encode(), caller)


def call(host, port, source=None):
    with socket.socket() as link:
        if source:
            link.bind((source, 0))
        link.connect((host, port))
        return link.recv(99).decode()


def send_datagram(host):
    with socket.socket(type=socket.SOCK_DGRAM) as link:
        link.settimeout(30)
        link.sendto(b"?", (host, EVERYWHERE))
        answer, sender = link.recvfrom(99)
        return f"{answer.decode()} by {sender[0]}"


def find_source(host):
    """Many programs learn their own address in this way. Nothing is sent."""
    with socket.socket(type=socket.SOCK_DGRAM) as link:
        link.connect((host, 80))
        return link.getsockname()[0]


def ask_interface(request):
    with socket.socket() as any_socket:
        return socket.inet_ntoa(fcntl.ioctl(any_socket, request, struct.pack("40s", b"eth0"))[20:24])


for host, port in ("", EVERYWHERE), ("127.0.0.1", LOOPBACK_ONLY), (address, OWN_ONLY):
    threading.Thread(target=serve_tcp, args=(socket.create_server((host, port)),)).start()
datagrams = socket.socket(type=socket.SOCK_DGRAM)
datagrams.bind(("", EVERYWHERE))
threading.Thread(target=serve_udp, args=(datagrams,)).start()
abstract = socket.socket(socket.AF_UNIX)
abstract.bind("\0store")

# The first node only answers.
if name == "n2":
    show("names", lambda: [name, os.getenv("HOSTNAME"), address, socket.getfqdn(), socket.gethostbyaddr(socket.gethostbyname("n1"))[0]])
    show("files", lambda: [open(file).read() for file in ("/etc/hostname", "/proc/sys/kernel/hostname")])
    show("unknown name", lambda: socket.gethostbyname("n9"))
    show("interfaces", lambda: [label for _, label in socket.if_nameindex() if label in ("lo", "eth0")])
    show("eth0", lambda: [ask_interface(request) for request in (SIOCGIFADDR, SIOCGIFBRDADDR, SIOCGIFNETMASK)])
    for host in "n1", "n2", "127.0.0.1", "0.0.0.0":
        for port in EVERYWHERE, LOOPBACK_ONLY, OWN_ONLY, NOWHERE:
            show(f"tcp {host}:{port}", lambda: call(host, port))
        show(f"udp {host}", lambda: send_datagram(host))
    show("from loopback", lambda: call("n1", EVERYWHERE, "127.0.0.1"))
    show("from its address", lambda: call("127.0.0.1", EVERYWHERE, address))
    show("bind another's address", lambda: socket.create_server(("n1", NOWHERE)))
    show("bind a taken port", lambda: socket.create_server((address, EVERYWHERE)))
    show("bind a low port", lambda: socket.create_server(("", 80)).getsockname()[1])
    # This address is reserved for examples.
    show("source", lambda: find_source("192.0.2.1"))
    show("outside", lambda: call("192.0.2.1", 80))
print("ready", flush=True)
