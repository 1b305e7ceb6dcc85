"""The unique IDs lab's solution. Node names are already unique, so there's nothing to coordinate."""

from node import Node


class UniqueIDs(Node):
    def start(self):
        self.count = 0

    def on_generate(self, request):
        self.count += 1
        self.reply(request, {"type": "generate_ok", "id": self.make_id()})

    def make_id(self):
        return f"{self.id}-{self.count}"


if __name__ == "__main__":
    UniqueIDs().run()
