// A node for netsplit or Maelstrom. Your part is at the bottom of the file.
//
// A node reads JSON messages from stdin and writes them to stdout, one per line. Handlers, callbacks and
// timers run one at a time, so you don't need locks, but none of them should sleep or wait. Stdout is
// reserved for messages, so print with log.Println instead of fmt.Println.
package main

import (
	"crypto/rand"
	"encoding/json"
	"io"
	"log"
	"math/big"
	"os"
	"time"
)

// Error codes. After Timeout or Crash, a request may still take effect. The others promise that it won't.
const (
	Timeout                = 0
	NotSupported           = 10
	TemporarilyUnavailable = 11
	Crash                  = 13
	KeyDoesNotExist        = 20
	PreconditionFailed     = 22
	TxnConflict            = 30
)

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// Body is a JSON object. Read its fields with Get.
type Body map[string]any

// Get decodes a field, as in Get[int](body, "term") or Get[[]string](body, "node_ids").
// A missing field gives the zero value.
func Get[T any](body Body, key string) T {
	var value T
	data, err := json.Marshal(body[key])
	if err == nil {
		err = json.Unmarshal(data, &value)
	}
	if err != nil {
		log.Panicf("can't read %q in %v: %v", key, body, err)
	}
	return value
}

func (body Body) with(key string, value any) Body {
	result := Body{}
	for oldKey, oldValue := range body {
		result[oldKey] = oldValue
	}
	result[key] = value
	return result
}

// RandomDuration returns a duration from low up to high. It differs between nodes, unlike the numbers
// from a generator that's seeded with the time.
func RandomDuration(low, high time.Duration) time.Duration {
	offset, err := rand.Int(rand.Reader, big.NewInt(int64(high-low)))
	if err != nil {
		log.Panic(err)
	}
	return low + time.Duration(offset.Int64())
}

// Node speaks the protocol, and passes each message to the handler for its type.
type Node struct {
	ID      string   // such as "n0"
	NodeIDs []string // every node, in the same order everywhere
	Peers   []string // every node but this one
	OnStart func()   // runs once the fields above are known, so set your first timers there

	handlers      map[string]func(Message)
	lastMessageID int
	callbacks     map[int]func(Body)
	events        chan func()
}

func NewNode() *Node {
	node := &Node{OnStart: func() {}, callbacks: map[int]func(Body){}, events: make(chan func())}
	node.handlers = map[string]func(Message){"init": node.init}
	return node
}

// On calls handler with every message of this type.
func (node *Node) On(kind string, handler func(Message)) {
	node.handlers[kind] = handler
}

// Send sends a message, which the network may delay or lose.
func (node *Node) Send(dest string, body Body) {
	if err := json.NewEncoder(os.Stdout).Encode(Message{node.ID, dest, body}); err != nil {
		log.Panic(err)
	}
}

// Reply answers a client's request, or a message that a peer sent with RPC.
func (node *Node) Reply(request Message, body Body) {
	node.Send(request.Src, body.with("in_reply_to", request.Body["msg_id"]))
}

func (node *Node) ReplyError(request Message, code int, text string) {
	node.Reply(request, Body{"type": "error", "code": code, "text": text})
}

// RPC sends a request, and calls back exactly once: with the reply's body, or with a Timeout error.
func (node *Node) RPC(dest string, body Body, timeout time.Duration, callback func(Body)) {
	node.lastMessageID++
	id := node.lastMessageID
	cancel := node.After(timeout, func() {
		node.callbacks[id](Body{"type": "error", "code": Timeout, "text": dest + " didn't reply in time"})
	})
	node.callbacks[id] = func(reply Body) {
		delete(node.callbacks, id)
		cancel()
		callback(reply)
	}
	node.Send(dest, body.with("msg_id", id))
}

// After calls action once after a delay, unless you call the function that it returns.
func (node *Node) After(delay time.Duration, action func()) (cancel func()) {
	canceled := false
	timer := time.AfterFunc(delay, func() {
		node.events <- func() {
			if !canceled {
				action()
			}
		}
	})
	return func() {
		canceled = true
		timer.Stop()
	}
}

// Every calls action at a fixed interval, for as long as the node runs.
func (node *Node) Every(interval time.Duration, action func()) {
	node.After(interval, func() {
		node.Every(interval, action)
		action()
	})
}

// Report shows values on this node's card in netsplit, as in Report(Body{"role": "leader", "term": 3}).
func (node *Node) Report(state Body) {
	if os.Getenv("NETSPLIT") == "1" {
		node.Send("netsplit", state.with("type", "state"))
	}
}

// Run handles messages and timers until stdin closes.
func (node *Node) Run() {
	log.SetFlags(0)
	go node.readMessages()
	for event := range node.events {
		event()
	}
}

func (node *Node) readMessages() {
	decoder := json.NewDecoder(os.Stdin)
	for {
		var message Message
		if err := decoder.Decode(&message); err == io.EOF {
			node.events <- func() { os.Exit(0) }
			return
		} else if err != nil {
			log.Panic(err)
		}
		node.events <- func() { node.receive(message) }
	}
}

func (node *Node) init(request Message) {
	node.ID = Get[string](request.Body, "node_id")
	node.NodeIDs = Get[[]string](request.Body, "node_ids")
	for _, name := range node.NodeIDs {
		if name != node.ID {
			node.Peers = append(node.Peers, name)
		}
	}
	node.Reply(request, Body{"type": "init_ok"})
	node.OnStart()
}

func (node *Node) receive(message Message) {
	kind := Get[string](message.Body, "type")
	if node.ID == "" && kind != "init" {
		return // A peer started before we did.
	}
	if message.Body["in_reply_to"] != nil {
		if callback, ok := node.callbacks[Get[int](message.Body, "in_reply_to")]; ok {
			callback(message.Body)
		}
	} else if handler, ok := node.handlers[kind]; ok {
		handler(message)
	} else {
		log.Printf("There's no handler for %s. Add one with node.On(%q, ...).", kind, kind)
		if message.Body["msg_id"] != nil {
			node.ReplyError(message, NotSupported, "no handler for "+kind)
		}
	}
}

// ---------------------------------------- Your code starts here ----------------------------------------

// {{lab}}
