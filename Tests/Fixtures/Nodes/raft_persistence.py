"""The persistence lab's solution: the replication lab, with its term, vote and log on disk."""

import itertools
import json
import os
import time

from raft_log import ReplicatedLog


class DurableLog(ReplicatedLog):
    def load(self):
        super().load()
        self.path = os.path.join(os.environ["NETSPLIT_DISK"], "raft.json")
        self.saved = None
        # If IDs started over, the reply to a request from before a crash could match a new one.
        self._message_ids = itertools.count(time.time_ns() // 1000)
        if os.path.exists(self.path):
            with open(self.path) as file:
                self.term, self.voted_for, self.log = json.load(file)

    def state_changed(self):
        self.save()
        super().state_changed()

    def save(self):
        # By the log matching property, the last entry's index and term stand for the whole log.
        version = (self.term, self.voted_for, self.last_index(), self.log[-1]["term"])
        if version == self.saved:
            return
        self.saved = version
        # A real node would also call fsync, and append to the file instead of rewriting it.
        with open(self.path + ".new", "w") as file:
            file.write(json.dumps([self.term, self.voted_for, self.log]))
        os.replace(self.path + ".new", self.path)


if __name__ == "__main__":
    DurableLog().run()
