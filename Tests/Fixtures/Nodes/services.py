"""A base for nodes that keep their state in the services: lin-kv, seq-kv, lww-kv and lin-tso."""

from node import KEY_DOES_NOT_EXIST, TIMEOUT, Node


class ServiceClient(Node):
    def serve(self, request, steps, reply=None):
        """Runs a generator that yields (service, body) to make an RPC, and returns the client's reply."""
        if reply and reply.get("code") == TIMEOUT:
            self.reply(request, reply)
            return
        try:
            service, body = steps.send(reply)
        except StopIteration as finished:
            self.reply(request, finished.value)
        else:
            self.rpc(service, body, lambda reply: self.serve(request, steps, reply))

    def read(self, service, key, default=None):
        reply = yield service, {"type": "read", "key": key}
        return default if reply.get("code") == KEY_DOES_NOT_EXIST else reply["value"]

    def write(self, service, key, value):
        yield service, {"type": "write", "key": key, "value": value}

    def compare_and_set(self, service, key, old, new):
        body = {"type": "cas", "key": key, "from": old, "to": new, "create_if_not_exists": True}
        reply = yield service, body
        return reply["type"] == "cas_ok"

    def update(self, service, key, default, change):
        """Replaces a value with change(value) atomically, and returns the old value."""
        while True:
            old = yield from self.read(service, key, default)
            if (yield from self.compare_and_set(service, key, old, change(old))):
                return old
