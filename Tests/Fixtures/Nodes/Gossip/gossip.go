// Broadcast by random gossip, with a goroutine per request and another that sleeps between rounds.
package main

import (
	"crypto/rand"
	"encoding/json"
	"log"
	"math/big"
	"os"
	"sync"
	"time"
)

type request struct {
	Src  string
	Dest string
	Body struct {
		Type     string
		ID       int      `json:"msg_id"`
		NodeIDs  []string `json:"node_ids"`
		Message  int
		Messages []int
	}
}

type object map[string]any

var (
	lock     sync.Mutex
	messages = map[int]bool{}
)

func random(limit int) int {
	number, err := rand.Int(rand.Reader, big.NewInt(int64(limit)))
	if err != nil {
		log.Panic(err)
	}
	return int(number.Int64())
}

// seen lists the messages in the map's order, which Go randomizes.
func seen() []int {
	list := []int{}
	for message := range messages {
		list = append(list, message)
	}
	return list
}

func send(src, dest string, body object) {
	if err := json.NewEncoder(os.Stdout).Encode(object{"src": src, "dest": dest, "body": body}); err != nil {
		log.Panic(err)
	}
}

func gossip(name string, nodeIDs []string) {
	for {
		time.Sleep(time.Duration(100+random(200)) * time.Millisecond)
		if peer := nodeIDs[random(len(nodeIDs))]; peer != name {
			lock.Lock()
			send(name, peer, object{"type": "gossip", "messages": seen(), "sent_at": time.Now().UnixMicro()})
			lock.Unlock()
		}
	}
}

func handle(message request) {
	lock.Lock()
	defer lock.Unlock()
	body := message.Body
	reply := object{"type": body.Type + "_ok", "in_reply_to": body.ID}
	switch body.Type {
	case "gossip":
		for _, value := range body.Messages {
			messages[value] = true
		}
		return
	case "init":
		go gossip(message.Dest, body.NodeIDs)
	case "broadcast":
		messages[body.Message] = true
	case "read":
		reply["messages"] = seen()
	}
	send(message.Dest, message.Src, reply)
}

func main() {
	decoder := json.NewDecoder(os.Stdin)
	for {
		var message request
		if decoder.Decode(&message) != nil {
			return
		}
		go handle(message)
	}
}
