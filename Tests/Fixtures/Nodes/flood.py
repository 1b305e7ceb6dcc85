"""Naive broadcast: pass each new message to every neighbor but its sender, with no batches or retries.

Maelstrom's guide publishes the messages per operation for this algorithm, so it checks our accounting.
"""

from node import Node


class Flood(Node):
    def start(self):
        self.messages = set()
        self.neighbors = []

    def on_topology(self, request):
        self.neighbors = request.body["topology"][self.id]
        self.reply(request, {"type": "topology_ok"})

    def on_broadcast(self, request):
        message = request.body["message"]
        if message not in self.messages:
            self.messages.add(message)
            for neighbor in self.neighbors:
                if neighbor != request.src:
                    self.send(neighbor, {"type": "broadcast", "message": message})
        if "msg_id" in request.body:
            self.reply(request, {"type": "broadcast_ok"})

    def on_read(self, request):
        self.reply(request, {"type": "read_ok", "messages": sorted(self.messages)})


if __name__ == "__main__":
    Flood().run()
