"""The replication lab's solution: the election lab plus log replication (sections 5.3 and 5.4 of Raft).

Every request goes through the log, even a read. Followers forward requests to the leader.
"""

from election import Election
from node import KEY_DOES_NOT_EXIST, PRECONDITION_FAILED, TEMPORARILY_UNAVAILABLE


class ReplicatedLog(Election):
    def start(self):
        self.commit_index = 0
        self.next_index = {}
        self.match_index = {}
        self.values = {}
        self.waiting = {}  # requests, by the index and term of their entries
        super().start()

    def load(self):
        super().load()
        self.log = [{"term": 0}]  # The placeholder makes indexes start at 1, as in the paper.

    def state(self):
        return {**super().state(), "log": [entry["term"] for entry in self.log[1:]], "commit": self.commit_index}

    def last_index(self):
        return len(self.log) - 1

    # Clients

    def on_read(self, request):
        self.submit(request)

    def on_write(self, request):
        self.submit(request)

    def on_cas(self, request):
        self.submit(request)

    def submit(self, request):
        if self.role == "leader":
            self.log.append({"term": self.term, "command": request.body})
            self.state_changed()
            self.waiting[self.last_index(), self.term] = request
            self.send_heartbeats()
            self.advance_commit_index()
        elif self.leader and request.src not in self.peers:
            self.forward(request)
        else:
            self.reply_error(request, TEMPORARILY_UNAVAILABLE, "not the leader")

    def forward(self, request):
        # A timeout is passed on as a timeout, since the leader may have gotten the request.
        self.rpc(self.leader, request.body, lambda reply: self.reply(request, reply))

    def execute(self, command):
        """Applies a command to the state machine, and returns the reply."""
        key = command["key"]
        if command["type"] == "write":
            self.values[key] = command["value"]
            return {"type": "write_ok"}
        if key not in self.values:
            return {"type": "error", "code": KEY_DOES_NOT_EXIST, "text": "no such key"}
        if command["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != command["from"]:
            return {"type": "error", "code": PRECONDITION_FAILED, "text": f"found {self.values[key]}"}
        self.values[key] = command["to"]
        return {"type": "cas_ok"}

    def commit(self, index):
        while self.commit_index < index:
            self.commit_index += 1
            self.state_changed()
            entry = self.log[self.commit_index]
            reply = self.execute(entry["command"])
            if request := self.waiting.pop((self.commit_index, entry["term"]), None):
                self.reply(request, reply)

    # Elections

    def vote_request(self):
        last_entry = {"last_log_term": self.log[-1]["term"], "last_log_index": self.last_index()}
        return {**super().vote_request(), **last_entry}

    def can_vote_for(self, request):
        return super().can_vote_for(request) and self.is_up_to_date(request.body)

    def is_up_to_date(self, candidate):
        theirs = (candidate["last_log_term"], candidate["last_log_index"])
        return theirs >= (self.log[-1]["term"], self.last_index())

    def become_leader(self):
        self.next_index = dict.fromkeys(self.peers, len(self.log))
        self.match_index = dict.fromkeys(self.peers, 0)
        super().become_leader()

    # Replication

    def replicate(self, peer):
        previous = self.next_index[peer] - 1
        body = {
            "type": "append_entries",
            "prev_log_index": previous,
            "prev_log_term": self.log[previous]["term"],
            "entries": self.log[previous + 1 :],
            "leader_commit": self.commit_index,
        }
        # Assume that the entries arrive. If they don't, the follower rejects the next request.
        self.next_index[peer] = len(self.log)
        self.call(peer, body, self.record_progress)

    def record_progress(self, peer, reply):
        if reply["success"]:
            self.match_index[peer] = max(self.match_index[peer], reply["match_index"])
            self.advance_commit_index()
        else:
            self.next_index[peer] = min(reply["match_index"], self.last_index()) + 1
            self.replicate(peer)

    def advance_commit_index(self):
        indexes = sorted([self.last_index(), *self.match_index.values()], reverse=True)
        index = min(indexes[self.majority() - 1], self.last_index())
        # An entry from an earlier term can be overwritten even after it reaches a majority (figure 8).
        if self.log[index]["term"] == self.term:
            self.commit(index)

    def append(self, body):
        previous = body["prev_log_index"]
        if not self.has_entry(previous, body["prev_log_term"]):
            # Every leader has our committed entries, so it can resume right after them.
            return {"success": False, "match_index": self.commit_index}
        self.store(body["entries"], after=previous)
        last = previous + len(body["entries"])
        self.commit(min(body["leader_commit"], last))
        return {"success": True, "match_index": last}

    def has_entry(self, index, term):
        return index <= self.last_index() and self.log[index]["term"] == term

    def store(self, entries, after):
        for offset, entry in enumerate(entries):
            index = after + 1 + offset
            if index > self.last_index() or self.log[index]["term"] != entry["term"]:
                self.log[index:] = entries[offset:]
                self.state_changed()
                return


if __name__ == "__main__":
    ReplicatedLog().run()
