#!/usr/bin/env python3
# A Maelstrom key-value node on plain Raft, after figure 2 of the paper (https://raft.github.io/raft.pdf):
# no snapshots, fixed members.
# Try: npx ordeal run --node ./raft.py --workload lin-kv --faults partition,kill
import json
import os
import random
import sys
import threading
import time
import uuid

TICK_SECONDS = 0.01
HEARTBEAT_SECONDS = 0.05
ELECTION_SECONDS = (0.15, 0.3)
ENTRIES_PER_MESSAGE = 16


def note(text):
    print(text, file=sys.stderr, flush=True)


def error(code, text):
    return {"type": "error", "code": code, "text": text}


class Raft:
    def __init__(self):
        self.lock = threading.Lock()
        # These three survive a restart. Indexes begin at 1, so entry i is log[i - 1].
        self.term, self.vote, self.log = 0, None, []
        self.role, self.leader = "follower", None
        self.commit_index = self.applied_index = 0
        self.values, self.applied_ids = {}, set()
        self.waiting = {}  # The requests of this node's clients, by command id.

    def handle(self, message):
        body = message["body"]
        with self.lock:
            if body.get("term", 0) > self.term:
                self.role, self.leader = "follower", None
                self.set_term_and_vote(body["term"], None)
            getattr(self, "on_" + body["type"])(message["src"], body)

    def on_init(self, client, body):
        self.id, self.nodes = body["node_id"], body["node_ids"]
        self.peers = [node for node in self.nodes if node != self.id]
        self.majority = len(self.nodes) // 2 + 1
        self.restore()
        self.reset_election_timer()
        self.reply(client, body, {"type": "init_ok"})
        threading.Thread(target=self.run_timer, daemon=True).start()

    def run_timer(self):
        while True:
            time.sleep(TICK_SECONDS)
            with self.lock:
                if self.role == "leader":
                    if time.monotonic() >= self.heartbeat_due:
                        self.heartbeat()
                elif time.monotonic() >= self.election_due:
                    self.campaign()

    def send(self, dest, body):
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    def tell(self, peer, kind, **fields):
        self.send(peer, {"type": kind, "term": self.term, **fields})

    def reply(self, client, request, body):
        self.send(client, {**body, "in_reply_to": request["msg_id"]})

    # Durable state: one JSON record a line. A message promises the state it was made from, so sync comes first.

    def restore(self):
        self.journal = open("journal", "a+b")
        self.journal.seek(0)
        data = self.journal.read()
        # A crash can tear the last line. It was never synced, so it is cut off.
        whole = data[: data.rfind(b"\n") + 1]
        self.journal.truncate(len(whole))
        self.sync()
        for record in map(json.loads, whole.splitlines()):
            if "entry" in record:
                self.log[record["index"] - 1 :] = [record["entry"]]
            else:
                self.term = record["term"]
                self.vote = record["vote"]
        note(f"starts in term {self.term} with {len(self.log)} entries and a vote for {self.vote or 'nobody'}")

    def record(self, **fields):
        self.journal.write(json.dumps(fields).encode() + b"\n")

    def sync(self):
        self.journal.flush()
        os.fsync(self.journal.fileno())

    def set_term_and_vote(self, term, vote):
        self.term, self.vote = term, vote
        self.record(term=term, vote=vote)
        self.sync()

    def put_entry(self, index, entry):
        """Drops all later entries. The caller syncs, so that a batch needs only one fsync."""
        if index <= len(self.log):
            note(f"drops entries {index} to {len(self.log)}")
        self.log[index - 1 :] = [entry]
        self.record(index=index, entry=entry)

    def term_at(self, index):
        if index > len(self.log):
            return None
        return self.log[index - 1]["term"] if index > 0 else 0

    # Elections

    def reset_election_timer(self):
        self.election_due = time.monotonic() + random.uniform(*ELECTION_SECONDS)

    def campaign(self):
        self.role, self.leader, self.votes = "candidate", None, set()
        self.set_term_and_vote(self.term + 1, self.id)
        self.reset_election_timer()
        for peer in self.peers:
            self.tell(peer, "request_vote", last_log_index=len(self.log), last_log_term=self.term_at(len(self.log)))
        self.count_vote(self.id)

    def on_request_vote(self, candidate, body):
        last_term = self.term_at(len(self.log))
        up_to_date = (body["last_log_term"], body["last_log_index"]) >= (last_term, len(self.log))
        granted = body["term"] == self.term and self.vote in (None, candidate) and up_to_date
        if granted:
            self.set_term_and_vote(self.term, candidate)
            self.reset_election_timer()
            note(f"votes for {candidate}; its own log ends at entry {len(self.log)} of term {last_term}")
        self.tell(candidate, "request_vote_res", vote_granted=granted)

    def on_request_vote_res(self, voter, body):
        if self.role == "candidate" and body["term"] == self.term and body["vote_granted"]:
            self.count_vote(voter)

    def count_vote(self, voter):
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.role, self.leader = "leader", self.id
            self.next_index = dict.fromkeys(self.nodes, len(self.log) + 1)
            self.match_index = dict.fromkeys(self.nodes, 0)
            note(f"leads term {self.term} with the votes of {', '.join(sorted(self.votes))}")
            self.heartbeat()

    # Replication

    def heartbeat(self):
        self.heartbeat_due = time.monotonic() + HEARTBEAT_SECONDS
        # Otherwise a deposed leader would campaign at once.
        self.reset_election_timer()
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer):
        prev_index = self.next_index[peer] - 1
        entries = self.log[prev_index : prev_index + ENTRIES_PER_MESSAGE]
        self.tell(peer, "append_entries", prev_log_index=prev_index, prev_log_term=self.term_at(prev_index),
                  entries=entries, leader_commit=self.commit_index)

    def on_append_entries(self, leader, body):
        if body["term"] < self.term:
            return self.tell(leader, "append_entries_res", success=False, retry_after=self.commit_index)
        self.role, self.leader = "follower", leader
        self.reset_election_timer()
        index = body["prev_log_index"]
        if self.term_at(index) != body["prev_log_term"]:
            retry_after = len(self.log) if index > len(self.log) else self.commit_index
            return self.tell(leader, "append_entries_res", success=False, retry_after=retry_after)
        for entry in body["entries"]:
            index += 1
            if self.term_at(index) != entry["term"]:
                self.put_entry(index, entry)
        if body["entries"]:
            self.sync()
        self.commit(min(body["leader_commit"], index))
        self.tell(leader, "append_entries_res", success=True, match_index=index)

    def on_append_entries_res(self, peer, body):
        if self.role != "leader" or body["term"] != self.term:
            return
        if not body["success"]:
            next_index = max(body["retry_after"], self.match_index[peer]) + 1
            if next_index < self.next_index[peer]:
                self.next_index[peer] = next_index
                self.replicate(peer)
        elif body["match_index"] > self.match_index[peer]:
            self.count_match(peer, body["match_index"])
            if body["match_index"] < len(self.log):
                self.replicate(peer)

    def count_match(self, node, match_index):
        self.match_index[node], self.next_index[node] = match_index, match_index + 1
        index = sorted(self.match_index.values())[-self.majority]
        if self.term_at(index) == self.term:
            self.commit(index)

    def commit(self, index):
        self.commit_index = max(self.commit_index, index)
        for entry in self.log[self.applied_index : self.commit_index]:
            self.applied_index += 1
            command = entry["command"]
            # A forwarded command can arrive twice, and so be in the log twice; only the first counts.
            if command["id"] not in self.applied_ids:
                self.applied_ids.add(command["id"])
                result = self.apply(command)
                if command["id"] in self.waiting:
                    self.reply(*self.waiting.pop(command["id"]), result)

    # Clients

    def apply(self, command):
        kind, key = command["type"], command["key"]
        if kind != "write" and key not in self.values:
            return error(20, "the key does not exist")
        if kind == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if kind == "cas" and self.values[key] != command["from"]:
            return error(22, "the key holds another value")
        self.values[key] = command["to" if kind == "cas" else "value"]
        return {"type": kind + "_ok"}

    def on_operation(self, client, body):
        """Reads go through the log like writes. The node that was asked answers when it applies the command."""
        if self.leader is None:
            return self.reply(client, body, error(11, "no leader is known"))
        # A counter would repeat its ids after a restart.
        command = {"id": uuid.uuid4().hex, **{name: body[name] for name in body if name != "msg_id"}}
        self.waiting[command["id"]] = (client, body)
        if self.role == "leader":
            self.propose(command)
        else:
            self.tell(self.leader, "forward", command=command)

    on_read = on_write = on_cas = on_operation

    def on_forward(self, _follower, body):
        if self.role == "leader":
            self.propose(body["command"])

    def propose(self, command):
        index = len(self.log) + 1
        self.put_entry(index, {"term": self.term, "command": command})
        self.sync()
        # A peer that still owes an answer gets the entry after that answer, or with the next heartbeat.
        for peer in self.peers:
            if self.next_index[peer] == index:
                self.replicate(peer)
        self.count_match(self.id, index)

    def on_raft_state(self, client, body):
        self.reply(client, body, {"type": "raft_state_ok", "role": self.role, "term": self.term, "vote": self.vote,
                                  "log": self.log, "commit_index": self.commit_index})


if __name__ == "__main__":
    raft = Raft()
    for line in sys.stdin:
        raft.handle(json.loads(line))
