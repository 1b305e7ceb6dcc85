"""Kafka-style logs, each stored as one list in lin-kv. A message's offset is its index."""

from services import ServiceClient


class Logs(ServiceClient):
    def on_send(self, request):
        self.serve(request, self.append(request.body["key"], request.body["msg"]))

    def on_poll(self, request):
        self.serve(request, self.poll(request.body["offsets"]))

    def on_commit_offsets(self, request):
        self.serve(request, self.commit(request.body["offsets"]))

    def on_list_committed_offsets(self, request):
        self.serve(request, self.list_committed(request.body["keys"]))

    def append(self, key, message):
        earlier = yield from self.update("lin-kv", f"log-{key}", [], lambda log: log + [message])
        return {"type": "send_ok", "offset": len(earlier)}

    def poll(self, offsets):
        messages = {}
        for key, offset in offsets.items():
            log = yield from self.read("lin-kv", f"log-{key}", [])
            messages[key] = list(enumerate(log))[offset:]
        return {"type": "poll_ok", "msgs": messages}

    def commit(self, offsets):
        for key, offset in offsets.items():
            yield from self.update("lin-kv", f"committed-{key}", 0, lambda old: max(old, offset))
        return {"type": "commit_offsets_ok"}

    def list_committed(self, keys):
        offsets = {}
        for key in keys:
            offset = yield from self.read("lin-kv", f"committed-{key}")
            if offset is not None:
                offsets[key] = offset
        return {"type": "list_committed_offsets_ok", "offsets": offsets}


if __name__ == "__main__":
    Logs().run()
