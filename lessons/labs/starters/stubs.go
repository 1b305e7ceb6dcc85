// A lab's starter gets the lines under every heading that names it.
// ======== echo
func main() {
	node := NewNode()

	node.On("echo", func(request Message) {
		// Request: {"type": "echo", "echo": "Please echo 35"}
		// Reply:   {"type": "echo_ok", "echo": "Please echo 35"}
		node.ReplyError(request, NotSupported, "echo isn't written yet")
	})

	node.Run()
}
// ======== unique-ids
func main() {
	node := NewNode()

	node.On("generate", func(request Message) {
		// Request: {"type": "generate"}
		// Reply:   {"type": "generate_ok", "id": 123}
		// An ID can be any JSON value, as long as no node ever returns it again.
		node.ReplyError(request, NotSupported, "generate isn't written yet")
	})

	node.Run()
}
// ======== broadcast
func main() {
	node := NewNode()
	var neighbors []string

	node.On("topology", func(request Message) {
		// Request: {"type": "topology", "topology": {"n0": ["n1", "n2"], "n1": ["n0"], "n2": ["n0"]}}
		// Reply:   {"type": "topology_ok"}
		// These neighbors are only a suggestion. You can send to any node.
		neighbors = Get[map[string][]string](request.Body, "topology")[node.ID]
		log.Println("my neighbors are", neighbors)
		node.Reply(request, Body{"type": "topology_ok"})
	})

	node.On("broadcast", func(request Message) {
		// Request: {"type": "broadcast", "message": 7}
		// Reply:   {"type": "broadcast_ok"}
		// Only this node gets the request, but every node has to learn the message eventually.
		node.ReplyError(request, NotSupported, "broadcast isn't written yet")
	})

	node.On("read", func(request Message) {
		// Request: {"type": "read"}
		// Reply:   {"type": "read_ok", "messages": [7, 2, 5]}
		// Return every message that this node has seen, once each, in any order.
		node.ReplyError(request, NotSupported, "read isn't written yet")
	})

	node.Run()
}
// ======== counter
func main() {
	node := NewNode()

	node.On("add", func(request Message) {
		// Request: {"type": "add", "delta": -3}
		// Reply:   {"type": "add_ok"}
		node.ReplyError(request, NotSupported, "add isn't written yet")
	})

	node.On("read", func(request Message) {
		// Request: {"type": "read"}
		// Reply:   {"type": "read_ok", "value": 12}
		// The value can lag, but it has to end up as the sum of the deltas that all the nodes accepted.
		node.ReplyError(request, NotSupported, "read isn't written yet")
	})

	node.Run()
}
// ======== kafka
func main() {
	node := NewNode()

	node.On("send", func(request Message) {
		// Request: {"type": "send", "key": "a", "msg": 7}
		// Reply:   {"type": "send_ok", "offset": 2}
		node.ReplyError(request, NotSupported, "send isn't written yet")
	})

	node.On("poll", func(request Message) {
		// Request: {"type": "poll", "offsets": {"a": 2}}
		// Reply:   {"type": "poll_ok", "msgs": {"a": [[2, 7], [3, 9]]}}
		node.ReplyError(request, NotSupported, "poll isn't written yet")
	})

	node.On("commit_offsets", func(request Message) {
		// Request: {"type": "commit_offsets", "offsets": {"a": 3}}
		// Reply:   {"type": "commit_offsets_ok"}
		node.ReplyError(request, NotSupported, "commit_offsets isn't written yet")
	})

	node.On("list_committed_offsets", func(request Message) {
		// Request: {"type": "list_committed_offsets", "keys": ["a", "b"]}
		// Reply:   {"type": "list_committed_offsets_ok", "offsets": {"a": 3}}
		node.ReplyError(request, NotSupported, "list_committed_offsets isn't written yet")
	})

	node.Run()
}
// ======== transactions
func main() {
	node := NewNode()

	node.On("txn", func(request Message) {
		// Request: {"type": "txn", "txn": [["append", 1, 5], ["r", 1, null]]}
		// Reply:   {"type": "txn_ok", "txn": [["append", 1, 5], ["r", 1, [3, 5]]]}
		// To abort, reply with the error TxnConflict.
		node.ReplyError(request, NotSupported, "txn isn't written yet")
	})

	node.Run()
}
// ======== election
func main() {
	node := NewNode()
	role := "follower" // or "candidate" or "leader"
	term := 0
	var leader any // a node's ID, or nil

	// The tests only know what you report, so call this whenever the role, term or leader changes.
	reportState := func() {
		node.Report(Body{"role": role, "term": term, "leader": leader})
	}

	node.OnStart = func() {
		reportState()
		// Start the election timer here.
	}

	node.On("request_vote", func(request Message) {
		// Messages between nodes are up to you. These follow figure 2 of the Raft paper.
		// Request: {"type": "request_vote", "term": 3}
		// Reply:   {"type": "request_vote_ok", "term": 3, "vote_granted": true}
		node.ReplyError(request, NotSupported, "request_vote isn't written yet")
	})

	node.On("append_entries", func(request Message) {
		// With no log to replicate yet, this is just the leader's heartbeat.
		// Request: {"type": "append_entries", "term": 3}
		// Reply:   {"type": "append_entries_ok", "term": 3}
		node.ReplyError(request, NotSupported, "append_entries isn't written yet")
	})

	node.Run()
}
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
// A node that can't serve a request, and hasn't passed it on, can reply with TemporarilyUnavailable.
func main() {
	node := NewNode()

	node.On("read", func(request Message) {
		// Request: {"type": "read", "key": 0}
		// Reply:   {"type": "read_ok", "value": 4}, or the error KeyDoesNotExist
		node.ReplyError(request, NotSupported, "read isn't written yet")
	})

	node.On("write", func(request Message) {
		// Request: {"type": "write", "key": 0, "value": 4}
		// Reply:   {"type": "write_ok"}
		node.ReplyError(request, NotSupported, "write isn't written yet")
	})

	node.On("cas", func(request Message) {
		// Compare-and-set changes the value to "to", but only if it's currently "from".
		// Request: {"type": "cas", "key": 0, "from": 4, "to": 1}
		// Reply:   {"type": "cas_ok"}, or the error KeyDoesNotExist or PreconditionFailed
		node.ReplyError(request, NotSupported, "cas isn't written yet")
	})

	node.Run()
}
