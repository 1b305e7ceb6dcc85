// A linearizable key-value store on Raft, for netsplit's election, raft-log, raft-persistence and lin-kv
// labs. It speaks JSON lines on standard input and output, and one goroutine owns all of its state.
//
// It uses these extensions, most of them from Ongaro's dissertation:
//
//   - PreVote: a node polls the others before it raises its term, and they refuse if they have a leader.
//   - CheckQuorum: a leader that stops hearing from a majority steps down.
//   - A no-op entry on election, which commits whatever earlier leaders left behind.
//   - ReadIndex: reads skip the log, and wait for a round of heartbeats instead.
//   - Batching, with a limit on the entries in each message.
//   - An append-only, checksummed log file, which also holds the term and the vote.
//   - Client sessions, so that a retried request takes effect once.
//
// It has no snapshots and no membership changes, and sessions never expire.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"io"
	"log"
	"math/rand"
	"os"
	"path/filepath"
	"sort"
	"time"
)

const (
	heartbeatInterval = 150 * time.Millisecond
	electionTimeout   = 900 * time.Millisecond // Randomized to between one and two times this.
	quorumInterval    = 2 * electionTimeout    // How often a leader checks that it has a majority.
	batchDelay        = 8 * time.Millisecond   // How long a leader collects requests before it sends them.
	maxEntries        = 4                      // Per message. It's small so that tests reach the limit.
)

const (
	errNotSupported = 10
	errUnavailable  = 11
	errIndefinite   = 13
	errNoKey        = 20
	errPrecondition = 22
)

// Messages

type message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

type object = map[string]any

// A command is a client's request, or a leader's no-op.
type command struct {
	Type   string `json:"type"`
	Key    int    `json:"key,omitempty"`
	Value  int    `json:"value,omitempty"`
	From   int    `json:"from,omitempty"`
	To     int    `json:"to,omitempty"`
	Client string `json:"client,omitempty"`
	Seq    int    `json:"seq,omitempty"`
}

type result struct {
	Type      string `json:"type"`
	Value     *int   `json:"value,omitempty"`
	Code      int    `json:"code,omitempty"`
	InReplyTo int    `json:"in_reply_to"`
}

func failure(code int) result { return result{Type: "error", Code: code} }

// A caller says where a result goes. Via is the node that forwarded the request, if one did.
type caller struct {
	Client string `json:"client"`
	MsgID  int    `json:"msg_id"`
	Via    string `json:"via,omitempty"`
}

type entry struct {
	Term    int     `json:"term"`
	Command command `json:"command"`
}

// An rpc is any message between nodes. Index and LogTerm name the candidate's last entry in a request
// for a vote, and the entry before Entries in Append. In AppendAck, Index is the last entry that matches,
// or after a refusal, the last one that might.
type rpc struct {
	Type    string   `json:"type"`
	Term    int      `json:"epoch,omitempty"`
	Index   int      `json:"index,omitempty"`
	LogTerm int      `json:"log_epoch,omitempty"`
	Entries []entry  `json:"batch,omitempty"`
	Commit  int      `json:"commit,omitempty"`
	Round   int      `json:"round,omitempty"`
	OK      bool     `json:"ok,omitempty"`
	Caller  *caller  `json:"caller,omitempty"`
	Command *command `json:"command,omitempty"`
	Result  *result  `json:"result,omitempty"`
}

// The state machine

type session struct {
	seq    int
	result result
}

type store struct {
	values   map[int]int
	sessions map[string]session
}

// apply executes a command, unless its session shows that it has been executed already.
func (s *store) apply(c command) result {
	if c.Client == "" {
		return s.execute(c)
	}
	last := s.sessions[c.Client]
	if c.Seq < last.seq {
		return failure(errIndefinite)
	}
	if c.Seq > last.seq {
		last = session{c.Seq, s.execute(c)}
		s.sessions[c.Client] = last
	}
	return last.result
}

func (s *store) execute(c command) result {
	value, exists := s.values[c.Key]
	switch {
	case c.Type == "noop":
	case c.Type == "write":
		s.values[c.Key] = c.Value
	case !exists:
		return failure(errNoKey)
	case c.Type == "read":
		return result{Type: "read_ok", Value: &value}
	case value != c.From:
		return failure(errPrecondition)
	default:
		s.values[c.Key] = c.To
	}
	return result{Type: c.Type + "_ok"}
}

// The log file

// A record sets the term and the vote, keeps the first Keep entries, and adds Entries after them.
type record struct {
	Term    int     `json:"term"`
	Vote    string  `json:"vote"`
	Keep    int     `json:"keep"`
	Entries []entry `json:"entries,omitempty"`
}

func frame(payload []byte) []byte {
	return []byte(fmt.Sprintf("%08x %s\n", crc32.ChecksumIEEE(payload), payload))
}

// load replays the log file. A crash can tear only the last record, which nobody has been told about.
func (n *node) load(dir string) {
	file, err := os.OpenFile(filepath.Join(dir, "raft.wal"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	check(err)
	data, err := io.ReadAll(file)
	check(err)
	size := 0
	for _, line := range bytes.SplitAfter(data, []byte("\n")) {
		if len(line) < 10 || !bytes.Equal(line, frame(line[9:len(line)-1])) {
			if size+len(line) < len(data) {
				log.Fatalf("the log file is corrupt at byte %d", size)
			}
			break
		}
		var r record
		check(json.Unmarshal(line[9:], &r))
		n.term, n.vote, n.log = r.Term, r.Vote, append(n.log[:r.Keep+1], r.Entries...)
		size += len(line)
	}
	check(file.Truncate(int64(size)))
	folder, err := os.Open(dir)
	check(err)
	check(folder.Sync())
	check(folder.Close())
	n.file = file
}

func (n *node) persist(r record) {
	_, err := n.file.Write(frame(encode(r)))
	check(err)
	check(n.file.Sync())
}

func (n *node) setTerm(term int, vote string) {
	n.term, n.vote = term, vote
	n.persist(record{Term: term, Vote: vote, Keep: n.lastIndex()})
}

// setEntries replaces everything after the first keep entries.
func (n *node) setEntries(keep int, entries []entry) {
	n.log = append(n.log[:keep+1], entries...)
	n.persist(record{n.term, n.vote, keep, entries})
}

// The node

type role int

const (
	follower role = iota
	preCandidate
	candidate
	leader
)

// progress is what a leader knows about one follower.
type progress struct {
	next, match int
	round       int  // The latest round of heartbeats that it has answered.
	active      bool // Whether it has answered since the last quorum check.
}

type request struct {
	caller  caller
	command command
}

type pendingRead struct {
	request
	round int // The first round that was sent after the read arrived.
}

type node struct {
	id     string
	peers  []string
	random *rand.Rand
	file   *os.File
	out    *bufio.Writer
	outbox []message
	shown  []byte // The last state report.

	term int
	vote string
	log  []entry // log[0] is a placeholder.

	role            role
	leader          string
	heardAt         time.Time // When the leader was last heard from.
	timeoutAt       time.Time // The next election, or for a leader, the next quorum check.
	votes           map[string]bool
	commit, applied int
	store           store

	// Only a leader uses these.
	progress    map[string]*progress
	round       int
	broadcastAt time.Time
	batch       []request
	reads       []pendingRead
	waiting     map[int]caller // By log index.
}

func (n *node) lastIndex() int { return len(n.log) - 1 }
func (n *node) lastTerm() int  { return n.log[n.lastIndex()].Term }
func (n *node) quorum() int    { return (len(n.peers)+1)/2 + 1 }

// quorumValue returns the highest value that a majority has reached, given the leader's own.
func (n *node) quorumValue(own int, of func(*progress) int) int {
	values := []int{own}
	for _, p := range n.progress {
		values = append(values, of(p))
	}
	sort.Ints(values)
	return values[len(values)-n.quorum()]
}

// Elections

func (n *node) resetTimeout() {
	n.timeoutAt = time.Now().Add(electionTimeout + time.Duration(n.random.Int63n(int64(electionTimeout))))
}

func (n *node) becomeFollower(term int, leaderID string) {
	if term > n.term {
		n.setTerm(term, "")
	}
	if n.role == leader {
		// Requests that are already in the log may yet commit, so those get no answer.
		for _, r := range n.batch {
			n.refuse(r)
		}
		for _, r := range n.reads {
			n.refuse(r.request)
		}
		n.batch, n.reads, n.waiting, n.progress = nil, nil, nil, nil
		n.resetTimeout()
	}
	n.role, n.leader = follower, leaderID
}

// campaign starts a poll, for a preCandidate, or a real election, for a candidate.
func (n *node) campaign(as role) {
	ask := rpc{Type: "Poll", Term: n.term + 1, Index: n.lastIndex(), LogTerm: n.lastTerm()}
	if as == candidate {
		ask.Type = "Elect"
		n.setTerm(n.term+1, n.id)
	}
	n.role, n.leader, n.votes = as, "", map[string]bool{}
	n.resetTimeout()
	n.report()
	for _, peer := range n.peers {
		n.send(peer, ask)
	}
	n.countVote(n.id)
}

func (n *node) countVote(from string) {
	n.votes[from] = true
	if len(n.votes) < n.quorum() {
		return
	}
	if n.role == preCandidate {
		n.campaign(candidate)
	} else {
		n.becomeLeader()
	}
}

func (n *node) upToDate(m rpc) bool {
	return m.LogTerm > n.lastTerm() || m.LogTerm == n.lastTerm() && m.Index >= n.lastIndex()
}

func (n *node) onPoll(from string, m rpc) {
	hasLeader := n.role == leader || n.leader != "" && time.Since(n.heardAt) < electionTimeout
	if m.Term > n.term && !hasLeader && n.upToDate(m) {
		n.send(from, rpc{Type: "PollAck", Term: m.Term, OK: true})
	} else {
		n.send(from, rpc{Type: "PollAck", Term: n.term})
	}
}

func (n *node) onElect(from string, m rpc) {
	grant := m.Term == n.term && (n.vote == "" || n.vote == from) && n.upToDate(m)
	if grant {
		n.setTerm(n.term, from)
		n.role = follower
		n.resetTimeout()
	}
	n.send(from, rpc{Type: "ElectAck", Term: n.term, OK: grant})
}

func (n *node) becomeLeader() {
	n.role, n.leader = leader, n.id
	n.progress, n.waiting = map[string]*progress{}, map[int]caller{}
	for _, peer := range n.peers {
		n.progress[peer] = &progress{next: n.lastIndex() + 1}
	}
	n.timeoutAt = time.Now().Add(quorumInterval)
	n.setEntries(n.lastIndex(), []entry{{n.term, command{Type: "noop"}}})
	n.broadcast()
}

func (n *node) checkQuorum() {
	active := 1
	for _, p := range n.progress {
		if p.active {
			active++
		}
		p.active = false
	}
	n.timeoutAt = time.Now().Add(quorumInterval)
	if active < n.quorum() {
		n.becomeFollower(n.term, "")
	}
}

// Replication

// broadcast appends the batch to the log, and starts a new round of heartbeats.
func (n *node) broadcast() {
	var entries []entry
	for _, r := range n.batch {
		entries = append(entries, entry{n.term, r.command})
		n.waiting[n.lastIndex()+len(entries)] = r.caller
	}
	if len(entries) > 0 {
		n.setEntries(n.lastIndex(), entries)
	}
	n.batch = nil
	n.round++
	n.broadcastAt = time.Now().Add(heartbeatInterval)
	n.advance()
	for _, peer := range n.peers {
		n.sendAppend(peer)
	}
}

// sendAppend assumes that the entries will arrive. If they don't, the next message is refused.
func (n *node) sendAppend(peer string) {
	p := n.progress[peer]
	prev := p.next - 1
	entries := n.log[p.next:min(p.next+maxEntries, len(n.log))]
	p.next += len(entries)
	n.send(peer, rpc{
		Type: "Append", Term: n.term, Index: prev, LogTerm: n.log[prev].Term,
		Entries: entries, Commit: n.commit, Round: n.round,
	})
}

func (n *node) onAppend(from string, m rpc) {
	if m.Term < n.term {
		// No round: the sender may lead our term by the time that this arrives.
		n.send(from, rpc{Type: "AppendAck", Term: n.term})
		return
	}
	n.becomeFollower(m.Term, from)
	n.heardAt = time.Now()
	n.resetTimeout()
	if m.Index > n.lastIndex() || n.log[m.Index].Term != m.LogTerm {
		hint := min(m.Index-1, n.lastIndex())
		for n.log[hint].Term > m.LogTerm {
			hint--
		}
		n.send(from, rpc{Type: "AppendAck", Term: n.term, Index: hint, Round: m.Round})
		return
	}
	for i, e := range m.Entries {
		if index := m.Index + 1 + i; index > n.lastIndex() || n.log[index].Term != e.Term {
			n.setEntries(index-1, m.Entries[i:])
			break
		}
	}
	match := m.Index + len(m.Entries)
	n.commitThrough(min(m.Commit, match))
	n.send(from, rpc{Type: "AppendAck", Term: n.term, Index: match, Round: m.Round, OK: true})
}

func (n *node) onAppendAck(from string, m rpc) {
	if n.role != leader || m.Term != n.term || m.Round == 0 {
		return
	}
	p := n.progress[from]
	p.active, p.round = true, max(p.round, m.Round)
	if m.OK && m.Index > p.match {
		p.match, p.next = m.Index, max(p.next, m.Index+1)
		if p.next <= n.lastIndex() {
			n.sendAppend(from)
		}
	} else if next := max(m.Index, p.match) + 1; !m.OK && next < p.next {
		p.next = next
		n.sendAppend(from)
	}
	n.advance()
}

// advance commits what a majority has stored, and serves the reads that a majority has confirmed.
func (n *node) advance() {
	stored := n.quorumValue(n.lastIndex(), func(p *progress) int { return p.match })
	if n.log[stored].Term == n.term {
		n.commitThrough(stored)
	}
	if n.log[n.commit].Term != n.term {
		return // Until the no-op commits, our commit index may be behind an earlier leader's.
	}
	confirmed := n.quorumValue(n.round, func(p *progress) int { return p.round })
	for len(n.reads) > 0 && n.reads[0].round <= confirmed {
		n.answer(n.reads[0].caller, n.store.execute(n.reads[0].command))
		n.reads = n.reads[1:]
	}
}

func (n *node) commitThrough(index int) {
	n.commit = max(n.commit, index)
	for n.applied < n.commit {
		n.applied++
		r := n.store.apply(n.log[n.applied].Command)
		if c, ok := n.waiting[n.applied]; ok {
			delete(n.waiting, n.applied)
			n.answer(c, r)
		}
	}
}

// Clients

func (n *node) onRequest(r request) {
	if n.role != leader {
		// The network can duplicate a forwarded request, so forward only those that are safe to repeat.
		repeatable := r.command.Type == "read" || r.command.Client != ""
		if repeatable && n.leader != "" && r.caller.Via == "" {
			r.caller.Via = n.id
			n.send(n.leader, rpc{Type: "Forward", Caller: &r.caller, Command: &r.command})
		} else {
			n.refuse(r)
		}
		return
	}
	if r.command.Type == "read" {
		n.reads = append(n.reads, pendingRead{r, n.round + 1})
	} else {
		n.batch = append(n.batch, r)
	}
	if soon := time.Now().Add(batchDelay); soon.Before(n.broadcastAt) {
		n.broadcastAt = soon
	}
}

// refuse turns down a request that we haven't logged. Another copy of a forwarded write may have been.
func (n *node) refuse(r request) {
	if r.caller.Via != "" && r.command.Type != "read" {
		n.answer(r.caller, failure(errIndefinite))
	} else {
		n.answer(r.caller, failure(errUnavailable))
	}
}

func (n *node) answer(c caller, r result) {
	r.InReplyTo = c.MsgID
	if c.Via == "" {
		n.send(c.Client, r)
	} else {
		n.send(c.Via, rpc{Type: "Relay", Caller: &c, Result: &r})
	}
}

// The event loop

func (n *node) onMessage(m message) {
	var head struct {
		Type    string   `json:"type"`
		MsgID   int      `json:"msg_id"`
		NodeID  string   `json:"node_id"`
		NodeIDs []string `json:"node_ids"`
	}
	check(json.Unmarshal(m.Body, &head))
	sender := caller{Client: m.Src, MsgID: head.MsgID}
	switch head.Type {
	case "init":
		n.start(head.NodeID, head.NodeIDs)
		n.answer(sender, result{Type: "init_ok"})
	case "read", "write", "cas":
		var c command
		check(json.Unmarshal(m.Body, &c))
		n.onRequest(request{sender, c})
	case "Poll", "PollAck", "Elect", "ElectAck", "Append", "AppendAck", "Forward", "Relay":
		var r rpc
		check(json.Unmarshal(m.Body, &r))
		n.onRPC(m.Src, r)
	default:
		if head.MsgID != 0 {
			n.answer(sender, failure(errNotSupported))
		}
	}
}

func (n *node) onRPC(from string, m rpc) {
	// A poll, and a yes to one, carry a term that hasn't begun.
	proposed := m.Type == "Poll" || m.Type == "PollAck" && m.OK
	if m.Term > n.term && !proposed {
		n.becomeFollower(m.Term, "")
	}
	switch m.Type {
	case "Poll":
		n.onPoll(from, m)
	case "PollAck":
		if n.role == preCandidate && m.OK && m.Term == n.term+1 {
			n.countVote(from)
		}
	case "Elect":
		n.onElect(from, m)
	case "ElectAck":
		if n.role == candidate && m.OK && m.Term == n.term {
			n.countVote(from)
		}
	case "Append":
		n.onAppend(from, m)
	case "AppendAck":
		n.onAppendAck(from, m)
	case "Forward":
		n.onRequest(request{*m.Caller, *m.Command})
	case "Relay":
		n.send(m.Caller.Client, m.Result)
	}
}

func (n *node) start(id string, ids []string) {
	n.id = id
	for _, peer := range ids {
		if peer != id {
			n.peers = append(n.peers, peer)
		}
	}
	seed := fnv.New64()
	fmt.Fprint(seed, id, os.Getpid(), time.Now().UnixNano())
	n.random = rand.New(rand.NewSource(int64(seed.Sum64())))
	n.log = []entry{{}}
	n.store = store{map[int]int{}, map[string]session{}}
	dir := os.Getenv("NETSPLIT_DISK")
	if dir == "" {
		log.Fatal("NETSPLIT_DISK must name a folder for the log file")
	}
	n.load(dir)
	n.resetTimeout()
	n.report()
	if len(n.peers) == 0 {
		n.campaign(candidate)
	}
}

func (n *node) deadline() time.Time {
	if n.role == leader && n.broadcastAt.Before(n.timeoutAt) {
		return n.broadcastAt
	}
	return n.timeoutAt
}

func (n *node) onTimer() {
	now := time.Now()
	if !now.Before(n.timeoutAt) {
		if n.role == leader {
			n.checkQuorum()
		} else {
			n.campaign(preCandidate)
		}
	}
	if n.role == leader && !now.Before(n.broadcastAt) {
		n.broadcast()
	}
}

// send queues a message, which leaves after the report of the state that led to it.
func (n *node) send(dest string, body any) {
	n.outbox = append(n.outbox, message{n.id, dest, encode(body)})
}

func (n *node) write(m message) {
	_, err := n.out.Write(append(encode(m), '\n'))
	check(err)
}

func (n *node) report() {
	if os.Getenv("NETSPLIT") != "1" {
		return
	}
	terms := make([]int, 0, len(n.log))
	for _, e := range n.log[1:] {
		terms = append(terms, e.Term)
	}
	name := [...]string{"follower", "follower", "candidate", "leader"}[n.role]
	state := object{"type": "state", "role": name, "term": n.term, "log": terms, "commit": n.commit}
	state["leader"] = nil
	if n.leader != "" {
		state["leader"] = n.leader
	}
	if body := encode(state); !bytes.Equal(body, n.shown) {
		n.shown = body
		n.write(message{n.id, "netsplit", body})
	}
}

func (n *node) flush() {
	n.report()
	for _, m := range n.outbox {
		n.write(m)
	}
	n.outbox = nil
	check(n.out.Flush())
}

func main() {
	inbox := make(chan message)
	go func() {
		defer close(inbox)
		for decoder := json.NewDecoder(os.Stdin); decoder.More(); {
			var m message
			check(decoder.Decode(&m))
			inbox <- m
		}
	}()
	n := &node{out: bufio.NewWriter(os.Stdout)}
	for m, open := <-inbox; open; m, open = n.next(inbox) {
		n.onMessage(m)
		n.flush()
	}
}

// next runs the timers until a message arrives.
func (n *node) next(inbox <-chan message) (message, bool) {
	for {
		timer := time.NewTimer(time.Until(n.deadline()))
		select {
		case m, open := <-inbox:
			timer.Stop()
			return m, open
		case <-timer.C:
			n.onTimer()
			n.flush()
		}
	}
}

func encode(value any) []byte {
	data, err := json.Marshal(value)
	check(err)
	return data
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func min(a, b int) int {
	if a < b {
		return a
	}
	return b
}

func max(a, b int) int {
	if a > b {
		return a
	}
	return b
}
