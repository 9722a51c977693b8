"""A client for Ordeal. Each line of input is a request; each gets one line in reply, in any order."""

import json
import sys
import threading
from http.client import HTTPConnection
from urllib.parse import urljoin, urlsplit


def call(request, method, key, change=None):
    url = request["url"] + f"/{key}"
    for _ in range(10):
        address = urlsplit(url).netloc
        connection = HTTPConnection(address, timeout=2)
        try:
            connection.request(method, url.partition(address)[2], change and json.dumps(change))
            response = connection.getresponse()
            body = response.read().decode()
        finally:
            connection.close()
        if response.status not in (301, 302, 307, 308):
            break
        url = urljoin(url, response.getheader("Location"))
        request["node"] = url  # The reply says who answered.
    if response.status != 200:
        raise RuntimeError(f"HTTP {response.status}: {body}")
    return json.loads(body)


OPERATIONS = {
    # A key that was never written must be read as None.
    "read": lambda request, key: call(request, "GET", key),
    "write": lambda request, key, value: call(request, "PUT", key, {"value": value}),
    "cas": lambda request, key, expected, value: call(request, "PUT", key, {"expected": expected, "value": value}),
}

output = threading.Lock()


def send(message):
    with output:
        print(json.dumps(message), flush=True)


def answer(request):
    try:
        outcome = {"ok": OPERATIONS[request["f"]](request, *request["args"])}
    except ConnectionRefusedError as error:
        outcome = {"fail": repr(error)}  # It surely did not happen.
    except Exception as error:
        outcome = {"unknown": repr(error)}  # It may have happened.
    send({"id": request["id"], "node": request["node"], **outcome})


send({"ready": list(OPERATIONS)})
for line in sys.stdin:
    threading.Thread(target=answer, args=(json.loads(line),), daemon=True).start()
