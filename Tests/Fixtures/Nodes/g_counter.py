"""A grow-only counter that's stored in seq-kv."""

from services import ServiceClient


class SharedCounter(ServiceClient):
    def start(self):
        self.sync_count = 0

    def on_add(self, request):
        self.serve(request, self.add(request.body["delta"]))

    def on_read(self, request):
        self.serve(request, self.read_total())

    def add(self, delta):
        yield from self.update("seq-kv", "total", 0, lambda total: total + delta)
        return {"type": "add_ok"}

    def read_total(self):
        yield from self.sync()
        return {"type": "read_ok", "value": (yield from self.read("seq-kv", "total", 0))}

    def sync(self):
        """Sequential consistency allows stale reads, but none from before our own latest write."""
        self.sync_count += 1
        yield from self.write("seq-kv", f"sync-{self.id}", self.sync_count)


if __name__ == "__main__":
    SharedCounter().run()
