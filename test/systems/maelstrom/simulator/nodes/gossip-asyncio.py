#!/usr/bin/env python3
# A broadcast node on asyncio. It repeats each value to each peer until that peer acknowledges it.
# Gossip carries the time and a random id, so that the output depends on the clock and on randomness.
import asyncio
import json
import random
import sys
import time
import uuid

MAX_LINE_BYTES = 1 << 24


class Node:
    def __init__(self):
        self.id = None
        self.values = set()
        self.acknowledged = {}  # The values that each peer is known to have.

    def send(self, dest, **body):
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def handle(self, src, body):
        kind, reply = body["type"], {}
        if kind == "init":
            self.id = body["node_id"]
            self.acknowledged = {node: set() for node in body["node_ids"] if node != self.id}
        elif kind == "broadcast":
            self.values.add(body["message"])
        elif kind == "read":
            reply = {"messages": list(self.values)}
        elif kind in ("gossip", "gossip_ok"):
            self.values.update(body["messages"])
            self.acknowledged[src].update(body["messages"])
            if kind == "gossip":
                self.send(src, type="gossip_ok", messages=body["messages"])
            return
        self.send(src, type=kind + "_ok", in_reply_to=body["msg_id"], **reply)

    async def gossip(self):
        while True:
            await asyncio.sleep(random.uniform(0.05, 0.15))
            for peer in random.sample(list(self.acknowledged), len(self.acknowledged)):
                if missing := self.values - self.acknowledged[peer]:
                    self.send(peer, type="gossip", messages=list(missing), sent_at=time.time(), id=str(uuid.uuid4()))


async def main():
    reader = asyncio.StreamReader(limit=MAX_LINE_BYTES)
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    node = Node()
    gossip = asyncio.create_task(node.gossip())
    async for line in reader:
        message = json.loads(line)
        node.handle(message["src"], message["body"])
    gossip.cancel()


asyncio.run(main())
