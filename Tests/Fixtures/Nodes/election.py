"""The election lab's solution: section 5.2 of the Raft paper (Ongaro and Ousterhout, 2014)."""

import random

from node import Node

HEARTBEAT_INTERVAL = 0.2
ELECTION_TIMEOUT = 0.6


class Election(Node):
    def start(self):
        self.load()
        self.votes = set()
        self.timer = None  # a leader's next heartbeat, or anyone else's election timeout
        self.become("follower", leader=None)
        self.reset_election_timer()

    def load(self):
        """Sets the state that Raft calls persistent."""
        self.term = 0
        self.voted_for = None

    def become(self, role, leader):
        self.role = role
        self.leader = leader
        self.state_changed()

    def state(self):
        return {"role": self.role, "term": self.term, "leader": self.leader}

    def state_changed(self):
        self.report(**self.state())

    def majority(self):
        return len(self.node_ids) // 2 + 1

    def election_timeout(self):
        return random.uniform(ELECTION_TIMEOUT, 2 * ELECTION_TIMEOUT)

    def reset_election_timer(self):
        self.set_timer(self.election_timeout(), self.start_election)

    def set_timer(self, seconds, action):
        if self.timer:
            self.timer.cancel()
        self.timer = self.after(seconds, action)

    def observe_term(self, term):
        if term > self.term:
            if self.role == "leader":
                self.reset_election_timer()
            self.term = term
            self.voted_for = None
            self.become("follower", leader=None)

    def call(self, peer, body, callback):
        """Sends an RPC, and calls back only if the reply arrives while our term and role are the same."""
        term = self.term
        role = self.role

        def on_reply(reply):
            if reply["type"] != "error":
                self.observe_term(reply["term"])
                if self.term == term and self.role == role:
                    callback(peer, reply)

        self.rpc(peer, {**body, "term": term}, on_reply)

    # Candidates

    def start_election(self):
        self.term += 1
        self.voted_for = self.id
        self.votes = set()
        self.become("candidate", leader=None)
        self.reset_election_timer()
        for peer in self.peers:
            self.call(peer, self.vote_request(), self.count_vote)
        self.count_vote(self.id, {"vote_granted": True})

    def vote_request(self):
        return {"type": "request_vote"}

    def count_vote(self, voter, reply):
        if reply["vote_granted"]:
            self.votes.add(voter)
            if len(self.votes) >= self.majority():
                self.become_leader()

    # Leaders

    def become_leader(self):
        self.become("leader", leader=self.id)
        self.send_heartbeats()

    def send_heartbeats(self):
        self.set_timer(HEARTBEAT_INTERVAL, self.send_heartbeats)
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer):
        self.call(peer, {"type": "append_entries"}, lambda peer, reply: None)

    # Followers

    def on_request_vote(self, request):
        self.observe_term(request.body["term"])
        granted = request.body["term"] == self.term and self.can_vote_for(request)
        if granted:
            self.voted_for = request.src
            self.state_changed()
            self.reset_election_timer()
        self.reply(request, {"type": "request_vote_ok", "term": self.term, "vote_granted": granted})

    def can_vote_for(self, request):
        return self.voted_for in (None, request.src)

    def on_append_entries(self, request):
        self.observe_term(request.body["term"])
        result = {}
        if request.body["term"] == self.term:
            if self.leader != request.src:
                self.become("follower", leader=request.src)
            self.reset_election_timer()
            result = self.append(request.body)
        self.reply(request, {"type": "append_entries_ok", "term": self.term, **result})

    def append(self, body):
        """Returns the reply's other fields. There are none until there's a log."""
        return {}


if __name__ == "__main__":
    Election().run()
