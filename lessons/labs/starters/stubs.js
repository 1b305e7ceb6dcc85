// A lab's starter gets the lines under every heading that names it.
// ======== echo
node.on("echo", (request) => {
  // Request: {"type": "echo", "echo": "Please echo 35"}
  // Reply:   {"type": "echo_ok", "echo": "Please echo 35"}
  node.replyError(request, NOT_SUPPORTED, "echo isn't written yet");
});

node.run();
// ======== unique-ids
node.on("generate", (request) => {
  // Request: {"type": "generate"}
  // Reply:   {"type": "generate_ok", "id": 123}
  // An ID can be any JSON value, as long as no node ever returns it again.
  node.replyError(request, NOT_SUPPORTED, "generate isn't written yet");
});

node.run();
// ======== broadcast
let neighbors = [];

node.on("topology", (request) => {
  // Request: {"type": "topology", "topology": {"n0": ["n1", "n2"], "n1": ["n0"], "n2": ["n0"]}}
  // Reply:   {"type": "topology_ok"}
  // These neighbors are only a suggestion. You can send to any node.
  neighbors = request.body.topology[node.id];
  node.reply(request, { type: "topology_ok" });
});

node.on("broadcast", (request) => {
  // Request: {"type": "broadcast", "message": 7}
  // Reply:   {"type": "broadcast_ok"}
  // Only this node gets the request, but every node has to learn the message eventually.
  node.replyError(request, NOT_SUPPORTED, "broadcast isn't written yet");
});

node.on("read", (request) => {
  // Request: {"type": "read"}
  // Reply:   {"type": "read_ok", "messages": [7, 2, 5]}
  // Return every message that this node has seen, once each, in any order.
  node.replyError(request, NOT_SUPPORTED, "read isn't written yet");
});

node.run();
// ======== counter
node.on("add", (request) => {
  // Request: {"type": "add", "delta": -3}
  // Reply:   {"type": "add_ok"}
  node.replyError(request, NOT_SUPPORTED, "add isn't written yet");
});

node.on("read", (request) => {
  // Request: {"type": "read"}
  // Reply:   {"type": "read_ok", "value": 12}
  // The value can lag, but it has to end up as the sum of the deltas that all the nodes accepted.
  node.replyError(request, NOT_SUPPORTED, "read isn't written yet");
});

node.run();
// ======== kafka
node.on("send", (request) => {
  // Request: {"type": "send", "key": "a", "msg": 7}
  // Reply:   {"type": "send_ok", "offset": 2}
  node.replyError(request, NOT_SUPPORTED, "send isn't written yet");
});

node.on("poll", (request) => {
  // Request: {"type": "poll", "offsets": {"a": 2}}
  // Reply:   {"type": "poll_ok", "msgs": {"a": [[2, 7], [3, 9]]}}
  node.replyError(request, NOT_SUPPORTED, "poll isn't written yet");
});

node.on("commit_offsets", (request) => {
  // Request: {"type": "commit_offsets", "offsets": {"a": 3}}
  // Reply:   {"type": "commit_offsets_ok"}
  node.replyError(request, NOT_SUPPORTED, "commit_offsets isn't written yet");
});

node.on("list_committed_offsets", (request) => {
  // Request: {"type": "list_committed_offsets", "keys": ["a", "b"]}
  // Reply:   {"type": "list_committed_offsets_ok", "offsets": {"a": 3}}
  node.replyError(request, NOT_SUPPORTED, "list_committed_offsets isn't written yet");
});

node.run();
// ======== transactions
node.on("txn", (request) => {
  // Request: {"type": "txn", "txn": [["append", 1, 5], ["r", 1, null]]}
  // Reply:   {"type": "txn_ok", "txn": [["append", 1, 5], ["r", 1, [3, 5]]]}
  // To abort, reply with the error TXN_CONFLICT.
  node.replyError(request, NOT_SUPPORTED, "txn isn't written yet");
});

node.run();
// ======== election
let role = "follower"; // or "candidate" or "leader"
let term = 0;
let leader = null;

// The tests only know what you report, so call this whenever the role, term or leader changes.
function reportState() {
  node.report({ role, term, leader });
}

node.onStart(() => {
  reportState();
  // Start the election timer here.
});

node.on("request_vote", (request) => {
  // Messages between nodes are up to you. These follow figure 2 of the Raft paper.
  // Request: {"type": "request_vote", "term": 3}
  // Reply:   {"type": "request_vote_ok", "term": 3, "vote_granted": true}
  node.replyError(request, NOT_SUPPORTED, "request_vote isn't written yet");
});

node.on("append_entries", (request) => {
  // With no log to replicate yet, this is just the leader's heartbeat.
  // Request: {"type": "append_entries", "term": 3}
  // Reply:   {"type": "append_entries_ok", "term": 3}
  node.replyError(request, NOT_SUPPORTED, "append_entries isn't written yet");
});

node.run();
// ======== raft-log
// Carry on from your file for the election lab: add these handlers to it, and add "log" and "commit"
// to its state report.
// ======== raft-persistence
// Carry on from your file for the raft-log lab, which already has these handlers. Save the term, the
// vote and the log in the folder that the environment variable NETSPLIT_DISK names, and load them when
// the node starts.
// ======== lin-kv
// Carry on from your file for the raft-persistence lab, which already has these handlers. A write or a
// cas can now have an ID, such as "client": "u1", "seq": 7, and has to take effect only once.
// ======== raft-log raft-persistence lin-kv
// A node that can't serve a request, and hasn't passed it on, can reply with TEMPORARILY_UNAVAILABLE.

node.on("read", (request) => {
  // Request: {"type": "read", "key": 0}
  // Reply:   {"type": "read_ok", "value": 4}, or the error KEY_DOES_NOT_EXIST
  node.replyError(request, NOT_SUPPORTED, "read isn't written yet");
});

node.on("write", (request) => {
  // Request: {"type": "write", "key": 0, "value": 4}
  // Reply:   {"type": "write_ok"}
  node.replyError(request, NOT_SUPPORTED, "write isn't written yet");
});

node.on("cas", (request) => {
  // Compare-and-set changes the value to "to", but only if it's currently "from".
  // Request: {"type": "cas", "key": 0, "from": 4, "to": 1}
  // Reply:   {"type": "cas_ok"}, or the error KEY_DOES_NOT_EXIST or PRECONDITION_FAILED
  node.replyError(request, NOT_SUPPORTED, "cas isn't written yet");
});

node.run();
