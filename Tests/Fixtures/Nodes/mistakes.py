"""Typical mistakes, each a small change to a correct node. To run one: python3 mistakes.py CLASS"""

import sys
import time

from broadcast import Broadcast
from counter import Counter
from echo import Echo
from election import ELECTION_TIMEOUT, Election
from g_counter import SharedCounter
from g_set import GrowOnlySet
from kafka import Logs
from lin_kv import KeyValueStore
from node import TEMPORARILY_UNAVAILABLE
from raft_log import ReplicatedLog
from raft_persistence import DurableLog
from transactions import Transactions
from unique_ids import UniqueIDs

# Echo


class KeepsRequestType(Echo):
    """Sends the request's body back without changing its type to echo_ok."""

    def on_echo(self, request):
        self.reply(request, request.body)


class EchoesTheExample(Echo):
    """Replies with the text from the starter's comment instead of the request's."""

    def on_echo(self, request):
        self.reply(request, {"type": "echo_ok", "echo": "Please echo 35"})


# Unique IDs


class CountsAlone(UniqueIDs):
    """Forgets that the other nodes count from 1 too."""

    def make_id(self):
        return self.count


class UsesTheClock(UniqueIDs):
    """Assumes that no two requests arrive in the same millisecond."""

    def make_id(self):
        return time.time_ns() // 1_000_000


# Broadcast


class NeverRelays(Broadcast):
    """Tells its neighbors about its own clients' messages, but doesn't pass on anyone else's."""

    def on_gossip(self, request):
        self.messages.update(request.body["messages"])
        self.reply(request, {"type": "gossip_ok"})


class NeverRetries(Broadcast):
    """Sends each batch once, so whatever a partition drops is gone."""

    def gossip(self, neighbor, batch):
        self.rpc(neighbor, {"type": "gossip", "messages": sorted(batch)}, lambda reply: None)


# Counter


class KeepsOneTotal(Counter):
    """Lets a total shrink, so merging by maximum undoes decrements."""

    def add(self, delta):
        self.increments[self.id] += delta


class SendsDeltas(Counter):
    """Sends each change once instead of gossiping its state, so a partition loses some for good."""

    def add(self, delta):
        super().add(delta)
        for peer in self.peers:
            self.send(peer, {"type": "delta", "delta": delta})

    def on_delta(self, message):
        super().add(message.body["delta"])

    def gossip(self):
        pass


# Election


class VotesTwice(Election):
    """Remembers voting for itself, but not for anyone else, so two candidates can win the same term."""

    def can_vote_for(self, request):
        return self.voted_for != self.id


class ForgetsVoteOnHeartbeat(Election):
    """Clears its vote whenever it becomes a follower, and not only when its term goes up."""

    def become(self, role, leader):
        if role == "follower":
            self.voted_for = None
        super().become(role, leader)


class WaitsAFixedTime(Election):
    """Has no randomness in its timeout, so everyone runs at once and the vote splits every time."""

    def election_timeout(self):
        return ELECTION_TIMEOUT


class IgnoresHeartbeats(Election):
    """Lets its election timeout run on when it hears from the leader."""

    def on_append_entries(self, request):
        self.observe_term(request.body["term"])
        if request.body["term"] == self.term:
            self.become("follower", leader=request.src)
        self.reply(request, {"type": "append_entries_ok", "term": self.term})


class NeverStepsDown(Election):
    """Ignores newer terms once it leads, so there are two leaders after a partition heals."""

    def observe_term(self, term):
        if self.role != "leader":
            super().observe_term(term)


class SettlesForTwoVotes(Election):
    """Has the majority of a three-node cluster built in."""

    def majority(self):
        return 2


class CountsOldVotes(Election):
    """Counts a vote without checking which term it's for."""

    def call(self, peer, body, callback):
        role = self.role

        def on_reply(reply):
            if reply["type"] != "error":
                self.observe_term(reply["term"])
                if self.role == role:
                    callback(peer, reply)

        self.rpc(peer, {**body, "term": self.term}, on_reply, timeout=5)


class OwnsItsTerms(Election):
    """Runs only in terms that nobody else uses, so it never has to refuse a vote."""

    def start_election(self):
        self.term += (self.node_ids.index(self.id) - self.term - 1) % len(self.node_ids)
        super().start_election()

    def can_vote_for(self, request):
        return True


# Log replication


class ReadsLocally(ReplicatedLog):
    """Serves reads from its own copy, which may be behind."""

    def on_read(self, request):
        self.reply(request, self.execute(request.body))


class ReadsAtTheLeader(ReplicatedLog):
    """Lets a leader answer reads without checking that it's still the leader."""

    def on_read(self, request):
        if self.role == "leader":
            self.reply(request, self.execute(request.body))
        else:
            self.submit(request)


class CommitsAlone(ReplicatedLog):
    """Acknowledges an entry before a majority has it, so a leader that's cut off loses writes."""

    def advance_commit_index(self):
        self.commit(self.last_index())


class HasOneCandidate(ReplicatedLog):
    """Only n0 ever runs for leader, so the store is down whenever n0 is."""

    def start_election(self):
        if self.id == "n0":
            super().start_election()


class UsesTheService(ReplicatedLog):
    """Hands every request to the lin-kv service."""

    def submit(self, request):
        self.rpc("lin-kv", request.body, lambda reply: self.reply(request, reply))


class PatientLog(ReplicatedLog):
    """A correct base, which retries rejected entries with its next heartbeat.

    A broken follower can reject them forever, and retrying at once would make such a run slow.
    """

    def record_progress(self, peer, reply):
        if reply["success"]:
            super().record_progress(peer, reply)
        else:
            self.next_index[peer] = min(reply["match_index"], self.last_index()) + 1


class ComparesOnlyLengths(PatientLog):
    """Votes for a longer log, even if its entries are from an older term."""

    def is_up_to_date(self, candidate):
        return candidate["last_log_index"] >= self.last_index()


class ComparesOnlyTerms(PatientLog):
    """Votes for a shorter log, as long as it ends in the same term."""

    def is_up_to_date(self, candidate):
        return candidate["last_log_term"] >= self.log[-1]["term"]


class AlwaysTruncates(PatientLog):
    """Drops everything after the previous entry, even when the message is an old one."""

    def store(self, entries, after):
        self.log[after + 1 :] = entries
        self.state_changed()


class SkipsThePreviousTerm(ReplicatedLog):
    """Checks that it has the previous entry, but not that entry's term."""

    def has_entry(self, index, term):
        return index <= self.last_index()


class CommitsOldTerms(PatientLog):
    """Commits any entry that a majority has, which figure 8 shows to be unsafe."""

    def advance_commit_index(self):
        indexes = sorted([self.last_index(), *self.match_index.values()], reverse=True)
        self.commit(min(indexes[self.majority() - 1], self.last_index()))


class RefusesWhenDeposed(ReplicatedLog):
    """Tells its waiting clients that their requests failed, although the next leader may commit them."""

    def become(self, role, leader):
        super().become(role, leader)
        while self.waiting:
            self.reply_error(self.waiting.popitem()[1], TEMPORARILY_UNAVAILABLE, "no longer the leader")


class TrustsItsPoll(PatientLog):
    """Compares logs in a PreVote, but not again in the real vote."""

    def start_election(self):
        self.reset_election_timer()
        supporters = {self.id}

        def count(peer, reply):
            if reply["willing"]:
                supporters.add(peer)
                if len(supporters) == self.majority():
                    super(TrustsItsPoll, self).start_election()

        for peer in self.peers:
            self.call(peer, {**self.vote_request(), "type": "poll"}, count)

    def on_poll(self, request):
        willing = self.is_up_to_date(request.body)
        self.reply(request, {"type": "poll_ok", "term": self.term, "willing": willing})

    def can_vote_for(self, request):
        return self.voted_for in (None, request.src)


class TrustsItsLastHeartbeat(ReplicatedLog):
    """Answers a read at once if a majority acknowledged the heartbeat before it."""

    def send_heartbeats(self):
        self.confirmed = {self.id}
        super().send_heartbeats()

    def record_progress(self, peer, reply):
        self.confirmed.add(peer)
        super().record_progress(peer, reply)

    def on_read(self, request):
        is_current = self.role == "leader" and self.log[self.commit_index]["term"] == self.term
        if is_current and len(self.confirmed) >= self.majority():
            self.reply(request, self.execute(request.body))
        else:
            self.submit(request)


class CommitsItsWholeLog(ReplicatedLog):
    """Sends a few entries at a time, which is fine, but commits past the end of such a message."""

    def call(self, peer, body, callback):
        if len(body.get("entries", [])) > 8:
            body["entries"] = body["entries"][:8]
            self.next_index[peer] = body["prev_log_index"] + 9
        super().call(peer, body, callback)

    def append(self, body):
        result = super().append(body)
        if result["success"]:
            self.commit(min(body["leader_commit"], self.last_index()))
        return result


# Persistence


class ForgetsItsVote(DurableLog):
    """Saves its term and its log, but not its vote."""

    def load(self):
        super().load()
        self.voted_for = None


class SavesNothingAsACandidate(DurableLog):
    """Asks for votes in a term that it hasn't saved."""

    def save(self):
        if self.role != "candidate":
            super().save()


class SavesOnATimer(DurableLog):
    """Replies first, and saves a little later."""

    def save(self):
        self.after(0.05, super().save)


class SavesOnlyAsAFollower(DurableLog):
    """Counts its own copy of an entry as a leader, without having saved it."""

    def save(self):
        if self.role != "leader":
            super().save()


class OnlyAppendsToDisk(DurableLog):
    """Saves entries past the end of its file, but not the ones that replace others."""

    def load(self):
        super().load()
        self.log_on_disk = list(self.log)

    def save(self):
        log = self.log
        self.log = self.log_on_disk = self.log_on_disk + log[len(self.log_on_disk) :]
        super().save()
        self.log = log


# Retries


class IgnoresRequestIDs(DurableLog):
    """Executes every copy of a request."""


class RemembersOnlyAtTheLeader(KeyValueStore):
    """Keeps the table of replies outside the state machine, so the next leader doesn't have it."""

    def execute(self, command):
        reply = super().execute(command)
        if self.role != "leader":
            self.sessions.clear()
        return reply


class ChecksOnArrival(KeyValueStore):
    """Looks for a duplicate when a request arrives, and not when its entry is applied."""

    def submit(self, request):
        seq, reply = self.sessions.get(request.body.get("client"), (0, None))
        if request.body.get("seq", seq + 1) <= seq:
            self.reply(request, reply if request.body["seq"] == seq else self.TOO_OLD)
        else:
            super().submit(request)

    def execute(self, command):
        self.sessions.pop(command.get("client"), None)
        return super().execute(command)


class RemembersOnlyTheLastRequest(KeyValueStore):
    """Executes a request unless its seq is the latest one, so an older copy runs again."""

    def execute(self, command):
        seq, _ = self.sessions.get(command.get("client"), (0, None))
        if command.get("seq") != seq:
            self.sessions.pop(command.get("client"), None)
        return super().execute(command)


class ForwardsWithoutAnID(KeyValueStore):
    """Forwards a write as it is, so the leader executes a duplicate too."""

    def identified(self, request):
        return request.body


# Logs and transactions


class WritesBlindly:
    """Writes where it should compare and set, so concurrent updates overwrite each other."""

    def compare_and_set(self, service, key, old, new):
        yield from self.write(service, key, new)
        return True


class CommitsBlindly(WritesBlindly, Transactions):
    pass


class AppendsBlindly(WritesBlindly, Logs):
    pass


class PollsFromTheStart(Logs):
    """Ignores the offsets that a poll asks for."""

    def poll(self, offsets):
        return super().poll(dict.fromkeys(offsets, 0))


class KeepsCommitsInMemory(Logs):
    """Stores the messages safely, but not the committed offsets."""

    def start(self):
        self.committed = {}

    def on_commit_offsets(self, request):
        self.committed.update(request.body["offsets"])
        self.reply(request, {"type": "commit_offsets_ok"})

    def on_list_committed_offsets(self, request):
        offsets = {key: self.committed[key] for key in request.body["keys"] if key in self.committed}
        self.reply(request, {"type": "list_committed_offsets_ok", "offsets": offsets})


class SharesItsLists(Transactions):
    """Returns a list without copying it, so a read shows the transaction's later appends."""

    def start(self):
        self.lists = {}

    def on_txn(self, request):
        steps = request.body["txn"]
        for step in steps:
            function, key, value = step
            if function == "r":
                step[2] = self.lists.get(key)
            else:
                self.lists.setdefault(key, []).append(value)
        self.reply(request, {"type": "txn_ok", "txn": steps})


class ReadsFromItsCache(Transactions):
    """Answers a read-only transaction from the last version that it loaded."""

    cache = {}

    def load(self, version):
        self.cache = yield from super().load(version)
        return self.cache

    def on_txn(self, request):
        steps = request.body["txn"]
        if all(function == "r" for function, _, _ in steps):
            self.reply(request, {"type": "txn_ok", "txn": [self.execute(step, self.cache) for step in steps]})
        else:
            super().on_txn(request)


class ReusesVersionNames(Transactions):
    """Names its versions with a count that starts over after a crash."""

    def start(self):
        super().start()
        self.prefix = self.id


# The workloads that have no lab


class OverwritesTheSet(GrowOnlySet):
    """Replaces its set with a peer's instead of taking the union."""

    def on_merge(self, message):
        self.elements = set(message.body["elements"])


class TrustsStaleReads(SharedCounter):
    """Treats seq-kv as if it were linearizable."""

    def sync(self):
        yield from ()


if __name__ == "__main__":
    globals()[sys.argv[1]]().run()
