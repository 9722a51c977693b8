"""A client of store.py. The environment's FLAW sets in with the 40th request of each process."""

import json
import os
import subprocess
import sys
import threading
import time
from http.client import HTTPConnection

FLAW = os.environ.get("FLAW")
# A flawed client's store always answers, however late. A timeout would hide the flaw behind another error.
TIMEOUT = 0.5 if FLAW in (None, "none") else None
output = threading.Lock()


def say(text):
    with output:
        print(text, flush=True)


def perform(request):
    if request["f"] == "status":
        return {"role": "leader", "term": 1} if request["role"] != "web" else None
    key, *value = request["args"]
    connection = HTTPConnection(request["host"], request["port"], timeout=TIMEOUT)
    connection.request("PUT" if value else "GET", f"/{key}", json.dumps(value[0]).encode() if value else None)
    response = connection.getresponse()
    assert response.status == 200
    return json.load(response)


def answer(request, flaw):
    reply = {"id": request["id"]}
    try:
        reply["ok"] = perform(request)
    except Exception as error:
        reply["unknown"] = repr(error)
    if flaw == "exits" or (flaw == "exits once" and not os.path.exists(os.environ["NOTE"])):
        open(os.environ["NOTE"], "w")
        os._exit(3)
    if flaw == "hangs":
        open(os.environ["NOTE"], "w")
        time.sleep(600)
    if flaw == "logs":
        say(f'connected\n{{"level":"info","msg":"sent"}}\n{json.dumps(request)}\nsending {reply}')
    if flaw == "answers twice":
        say(json.dumps(reply))
    if flaw == "wrong id":
        reply["id"] += 1000000
    if flaw == "no outcome":
        reply = {"id": request["id"]}
    if flaw == "wrong fail" and request["f"] == "write":
        reply = {"id": request["id"], "fail": "timed out"}
    if flaw == "false for an error" and request["f"] == "write":
        reply["ok"] = False
    if flaw == "long line":
        reply["ok"] = "x" * 40_000_000
    say(("working..." if flaw == "glued" else "") + json.dumps(reply))


if FLAW is not None:
    subprocess.Popen(["sleep", "600"], start_new_session=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    was_restarted = FLAW in ("exits", "hangs") and os.path.exists(os.environ["NOTE"])
say(json.dumps({"ready": ["read", "write", "status"]}))
for count, line in enumerate(sys.stdin):
    last = {"long line": 40, "wrong fail": 120}.get(FLAW, count)
    is_due = FLAW is not None and (40 <= count <= last or was_restarted)
    threading.Thread(target=answer, args=(json.loads(line), FLAW if is_due else None), daemon=True).start()
