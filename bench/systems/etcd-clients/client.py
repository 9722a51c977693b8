"""Registers on etcd's JSON gateway."""

import json
import sys
import threading
from base64 import b64decode, b64encode
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection

connections = {}
output = threading.Lock()


def encoded(value):
    return b64encode(json.dumps(value).encode()).decode()


def ask(request, path, body):
    place = request["client"], request["port"]
    connection = connections.pop(place, None) or HTTPConnection(request["host"], request["port"], timeout=3)
    connection.request("POST", "/v3/" + path, json.dumps(body).encode())
    response = connection.getresponse()
    answer = json.load(response)
    connections[place] = connection
    if response.status != 200:
        raise RuntimeError(answer["message"])
    return answer


def read(request, key):
    found = ask(request, "kv/range", {"key": encoded(key), "serializable": request["options"]["reads"] == "serializable"})
    return json.loads(b64decode(found["kvs"][0]["value"])) if "kvs" in found else None


def write(request, key, value):
    ask(request, "kv/put", {"key": encoded(key), "value": encoded(value)})


def status(request):
    node = ask(request, "maintenance/status", {})
    return {"role": "leader" if node.get("leader") == node["header"]["member_id"] else "follower", "term": int(node["raftTerm"])}


def close(request):
    connections.pop((request["client"], request["port"]), None)


OPERATIONS = {f.__name__: f for f in (read, write, status, close)}


def answer(request):
    try:
        outcome = {"ok": OPERATIONS[request["f"]](request, *request["args"])}
    except ConnectionRefusedError as error:
        outcome = {"fail": repr(error)}
    except Exception as error:
        outcome = {"unknown": repr(error)}
    with output:
        print(json.dumps({"id": request["id"], **outcome}), flush=True)


print(json.dumps({"ready": list(OPERATIONS)}), flush=True)
threads = ThreadPoolExecutor(200)
for line in sys.stdin:
    threads.submit(answer, json.loads(line))
