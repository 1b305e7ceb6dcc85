"""A grow-only set that gossips its whole state."""

from node import Node

GOSSIP_INTERVAL = 1.0


class GrowOnlySet(Node):
    def start(self):
        self.elements = set()
        self.every(GOSSIP_INTERVAL, self.gossip)

    def on_add(self, request):
        self.elements.add(request.body["element"])
        self.reply(request, {"type": "add_ok"})

    def on_read(self, request):
        self.reply(request, {"type": "read_ok", "value": sorted(self.elements)})

    def on_merge(self, message):
        self.elements.update(message.body["elements"])

    def gossip(self):
        for peer in self.peers:
            self.send(peer, {"type": "merge", "elements": sorted(self.elements)})


if __name__ == "__main__":
    GrowOnlySet().run()
