"""The counter lab's solution: a state-based PN-counter (Shapiro et al., 2011).

Each node's increments and decrements are totaled separately. Both totals only grow, so the larger of two
copies is the newer one, and it doesn't matter if gossip is lost, repeated or reordered.
"""

from node import Node

GOSSIP_INTERVAL = 1.0


class Counter(Node):
    def start(self):
        self.increments = dict.fromkeys(self.node_ids, 0)
        self.decrements = dict.fromkeys(self.node_ids, 0)
        self.every(GOSSIP_INTERVAL, self.gossip)

    def on_add(self, request):
        self.add(request.body["delta"])
        self.reply(request, {"type": "add_ok"})

    def on_read(self, request):
        value = sum(self.increments.values()) - sum(self.decrements.values())
        self.reply(request, {"type": "read_ok", "value": value})

    def on_merge(self, message):
        for name in self.node_ids:
            self.increments[name] = max(self.increments[name], message.body["increments"][name])
            self.decrements[name] = max(self.decrements[name], message.body["decrements"][name])

    def add(self, delta):
        totals = self.increments if delta >= 0 else self.decrements
        totals[self.id] += abs(delta)

    def gossip(self):
        for peer in self.peers:
            self.send(peer, {"type": "merge", "increments": self.increments, "decrements": self.decrements})


if __name__ == "__main__":
    Counter().run()
