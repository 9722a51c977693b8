# Registers in a log. With "early", it answers a write one system call before it logs it.
import json, os, socket, sys

port, folder, answers = sys.argv[1:]
log = open(f"{folder}/log", "ab", buffering=0)
os.fsync(os.open(folder, os.O_RDONLY))
data = dict(json.loads(line) for line in open(f"{folder}/log"))
server = socket.create_server(("127.0.0.1", int(port)))
while True:
    with server.accept()[0] as client:
        request = client.makefile("rb").readline()
        if not request:
            continue
        key, value = json.loads(request)
        if value is not None:
            data[key] = value
        answer = json.dumps(data.get(key)).encode() + b"\n"
        if answers == "early":
            client.send(answer)
        if value is not None:
            log.write(request)
            os.fsync(log.fileno())
        if answers != "early":
            client.send(answer)
