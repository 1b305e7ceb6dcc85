"""Unique IDs from the timestamp oracle, lin-tso."""

from services import ServiceClient


class TimestampIDs(ServiceClient):
    def on_generate(self, request):
        self.serve(request, self.generate())

    def generate(self):
        reply = yield "lin-tso", {"type": "ts"}
        return {"type": "generate_ok", "id": reply["ts"]}


if __name__ == "__main__":
    TimestampIDs().run()
