"""Strictly serializable transactions, for both txn-list-append and txn-rw-register.

Each version of the database is written to lww-kv once, under a new name, so a replica either has the right
value or none. A transaction commits by swapping the name of the current version in lin-kv.
"""

import time

from node import TXN_CONFLICT
from services import ServiceClient

EMPTY = "empty"


class Transactions(ServiceClient):
    def start(self):
        self.prefix = f"{self.id}-{time.time_ns()}"  # The count starts over after a crash.
        self.version_count = 0

    def on_txn(self, request):
        self.serve(request, self.transact(request.body["txn"]))

    def transact(self, operations):
        version = yield from self.read("lin-kv", "current", EMPTY)
        before = yield from self.load(version)
        after = dict(before)
        results = [self.execute(operation, after) for operation in operations]
        if after != before:
            new_version = yield from self.save(after)
            if not (yield from self.compare_and_set("lin-kv", "current", version, new_version)):
                return {"type": "error", "code": TXN_CONFLICT, "text": "another transaction committed first"}
        return {"type": "txn_ok", "txn": results}

    def execute(self, operation, database):
        function, key, value = operation
        if function == "r":
            return [function, key, database.get(key)]
        database[key] = database.get(key, []) + [value] if function == "append" else value
        return operation

    def load(self, version):
        pairs = [] if version == EMPTY else None
        while pairs is None:
            pairs = yield from self.read("lww-kv", version)
        return dict(pairs)

    def save(self, database):
        self.version_count += 1
        version = f"{self.prefix}-{self.version_count}"
        # A JSON object would turn the keys into strings.
        yield from self.write("lww-kv", version, list(database.items()))
        return version


if __name__ == "__main__":
    Transactions().run()
