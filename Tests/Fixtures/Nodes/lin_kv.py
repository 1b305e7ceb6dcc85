"""The key-value lab's solution: the persistence lab, plus client sessions (section 8 of the Raft paper)."""

from node import CRASH, TEMPORARILY_UNAVAILABLE
from raft_persistence import DurableLog


class KeyValueStore(DurableLog):
    TOO_OLD = {"type": "error", "code": CRASH, "text": "the client has moved on from this request"}

    def start(self):
        self.sessions = {}  # each client's latest seq and its reply
        super().start()

    def forward(self, request):
        """What we send can be duplicated, so every write needs an ID, and a refusal proves nothing."""

        def relay(reply):
            if reply.get("code") == TEMPORARILY_UNAVAILABLE:
                reply["code"] = CRASH
            self.reply(request, reply)

        self.rpc(self.leader, self.identified(request), relay)

    def identified(self, request):
        if request.body["type"] == "read":
            return request.body
        return {"client": f"{request.src}-{request.body['msg_id']}", "seq": 1, **request.body}

    def execute(self, command):
        if "seq" not in command:
            return super().execute(command)
        seq, reply = self.sessions.get(command["client"], (0, None))
        if command["seq"] > seq:
            seq, reply = self.sessions[command["client"]] = command["seq"], super().execute(command)
        return reply if command["seq"] == seq else self.TOO_OLD


if __name__ == "__main__":
    KeyValueStore().run()
