"""The broadcast lab's solution: batches travel through a hub, and are resent until they're acknowledged.

A star gets any message anywhere in two hops. While the hub is cut off, messages wait for it to return.
"""

from node import Node

BATCH_DELAY = 0.1
RETRY_TIMEOUT = 1.0


class Broadcast(Node):
    def start(self):
        self.messages = set()
        self.outbox = {}

    def neighbors(self):
        hub = self.node_ids[0]
        return self.peers if self.id == hub else [hub]

    def on_topology(self, request):
        self.reply(request, {"type": "topology_ok"})

    def on_broadcast(self, request):
        self.learn({request.body["message"]}, request.src)
        self.reply(request, {"type": "broadcast_ok"})

    def on_read(self, request):
        self.reply(request, {"type": "read_ok", "messages": sorted(self.messages)})

    def on_gossip(self, request):
        self.learn(set(request.body["messages"]), request.src)
        self.reply(request, {"type": "gossip_ok"})

    def learn(self, messages, source):
        news = messages - self.messages
        self.messages |= news
        for neighbor in self.neighbors():
            if news and neighbor != source:
                self.enqueue(neighbor, news)

    def enqueue(self, neighbor, messages):
        if not self.outbox:
            self.after(BATCH_DELAY, self.flush)
        self.outbox.setdefault(neighbor, set()).update(messages)

    def flush(self):
        for neighbor, batch in self.outbox.items():
            self.gossip(neighbor, batch)
        self.outbox = {}

    def gossip(self, neighbor, batch):
        def retry_if_lost(reply):
            if reply["type"] == "error":
                self.enqueue(neighbor, batch)

        self.rpc(neighbor, {"type": "gossip", "messages": sorted(batch)}, retry_if_lost, RETRY_TIMEOUT)


if __name__ == "__main__":
    Broadcast().run()
