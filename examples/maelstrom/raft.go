// A Maelstrom key-value node on plain Raft, after figure 2 of the paper (https://raft.github.io/raft.pdf):
// no snapshots, fixed members.
// Try: go build raft.go && npx ordeal run --node ./raft --workload lin-kv --faults partition,kill
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"sort"
	"sync"
	"time"
)

const (
	tickInterval      = 10 * time.Millisecond
	heartbeatInterval = 50 * time.Millisecond
	electionTimeout   = 150 * time.Millisecond // Up to twice this.
	entriesPerMessage = 16
)

type Object = map[string]any

type Command struct {
	ID    string          `json:"id"`
	Type  string          `json:"type"`
	Key   json.RawMessage `json:"key"`
	Value json.RawMessage `json:"value,omitempty"`
	From  json.RawMessage `json:"from,omitempty"`
	To    json.RawMessage `json:"to,omitempty"`
}

type Entry struct {
	Term    int     `json:"term"`
	Command Command `json:"command"`
}

// Body has the fields of every incoming message. The decoder ignores case, so most need no tag.
type Body struct {
	Type                                    string
	MsgID                                   int      `json:"msg_id"`
	NodeID                                  string   `json:"node_id"`
	NodeIDs                                 []string `json:"node_ids"`
	Key, Value, From, To                    json.RawMessage
	Term, LastLogIndex, LastLogTerm         int
	PrevLogIndex, PrevLogTerm, LeaderCommit int
	MatchIndex, RetryAfter                  int
	VoteGranted, Success                    bool
	Entries                                 []Entry
	Command                                 Command
}

type Message struct {
	Src  string
	Body Body
}

type Raft struct {
	mutex        sync.Mutex
	id           string
	nodes, peers []string
	majority     int
	journal      *os.File

	// These three survive a restart. Indexes begin at 1, so entry i is log[i-1].
	term int
	vote string
	log  []Entry

	role, leader              string
	commitIndex, appliedIndex int
	electionDue, heartbeatDue time.Time
	votes, appliedIDs         map[string]bool
	nextIndex, matchIndex     map[string]int
	values                    map[string]json.RawMessage
	waiting                   map[string]Message // The requests of this node's clients, by command id.
}

func main() {
	rand.Seed(time.Now().UnixNano())
	log.SetFlags(0)
	r := &Raft{role: "follower", log: []Entry{}, appliedIDs: map[string]bool{},
		values: map[string]json.RawMessage{}, waiting: map[string]Message{}}
	handlers := map[string]func(Message){
		"init": r.onInit, "raft_state": r.onRaftState,
		"read": r.onOperation, "write": r.onOperation, "cas": r.onOperation, "Forward": r.onForward,
		"RequestVote": r.onRequestVote, "RequestVoteReply": r.onRequestVoteReply,
		"AppendEntries": r.onAppendEntries, "AppendEntriesReply": r.onAppendEntriesReply,
	}
	for input := json.NewDecoder(os.Stdin); input.More(); {
		var m Message
		must(input.Decode(&m))
		r.mutex.Lock()
		if m.Body.Term > r.term {
			r.role, r.leader = "follower", ""
			r.setTermAndVote(m.Body.Term, "")
		}
		handlers[m.Body.Type](m)
		r.mutex.Unlock()
	}
}

func (r *Raft) onInit(m Message) {
	r.id, r.nodes = m.Body.NodeID, m.Body.NodeIDs
	r.majority = len(r.nodes)/2 + 1
	for _, node := range r.nodes {
		if node != r.id {
			r.peers = append(r.peers, node)
		}
	}
	r.restore()
	r.resetElectionTimer()
	r.reply(m, Object{"type": "init_ok"})
	go r.runTimer()
}

func (r *Raft) runTimer() {
	for range time.Tick(tickInterval) {
		r.mutex.Lock()
		if r.role == "leader" && time.Until(r.heartbeatDue) <= 0 {
			r.heartbeat()
		} else if r.role != "leader" && time.Until(r.electionDue) <= 0 {
			r.campaign()
		}
		r.mutex.Unlock()
	}
}

func (r *Raft) tell(peer, kind string, body Object) {
	body["type"], body["term"] = kind, r.term
	writeLine(os.Stdout, Object{"src": r.id, "dest": peer, "body": body})
}

func (r *Raft) reply(request Message, body Object) {
	body["in_reply_to"] = request.Body.MsgID
	writeLine(os.Stdout, Object{"src": r.id, "dest": request.Src, "body": body})
}

// Durable state: one JSON record a line. A message promises the state it was made from, so Sync comes first.

func (r *Raft) restore() {
	journal, err := os.OpenFile("journal", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	r.journal = journal
	data, err := io.ReadAll(journal)
	must(err)
	// A crash can tear the last line. It was never synced, so it is cut off.
	whole := data[:bytes.LastIndexByte(data, '\n')+1]
	must(journal.Truncate(int64(len(whole))))
	must(journal.Sync())
	for records := json.NewDecoder(bytes.NewReader(whole)); records.More(); {
		var record struct {
			Term, Index int
			Vote        string
			Entry       *Entry
		}
		must(records.Decode(&record))
		if record.Entry != nil {
			r.log = append(r.log[:record.Index-1], *record.Entry)
		} else {
			r.term = record.Term
			r.vote = record.Vote
		}
	}
	log.Printf("starts in term %d with %d entries and a vote for %q", r.term, len(r.log), r.vote)
}

func (r *Raft) setTermAndVote(term int, vote string) {
	r.term, r.vote = term, vote
	writeLine(r.journal, Object{"term": term, "vote": vote})
	must(r.journal.Sync())
}

// putEntry drops all later entries. The caller syncs, so that a batch needs only one fsync.
func (r *Raft) putEntry(index int, entry Entry) {
	if index <= len(r.log) {
		log.Printf("drops entries %d to %d", index, len(r.log))
	}
	r.log = append(r.log[:index-1], entry)
	writeLine(r.journal, Object{"index": index, "entry": entry})
}

// termAt is -1 beyond the end of the log, which matches no term.
func (r *Raft) termAt(index int) int {
	if index > len(r.log) {
		return -1
	} else if index == 0 {
		return 0
	}
	return r.log[index-1].Term
}

// Elections

func (r *Raft) resetElectionTimer() {
	r.electionDue = time.Now().Add(electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout))))
}

func (r *Raft) campaign() {
	r.role, r.leader, r.votes = "candidate", "", map[string]bool{}
	r.setTermAndVote(r.term+1, r.id)
	r.resetElectionTimer()
	for _, peer := range r.peers {
		r.tell(peer, "RequestVote", Object{"lastLogIndex": len(r.log), "lastLogTerm": r.termAt(len(r.log))})
	}
	r.countVote(r.id)
}

func (r *Raft) onRequestVote(m Message) {
	lastTerm := r.termAt(len(r.log))
	upToDate := m.Body.LastLogTerm > lastTerm || m.Body.LastLogTerm == lastTerm && m.Body.LastLogIndex >= len(r.log)
	granted := m.Body.Term == r.term && (r.vote == "" || r.vote == m.Src) && upToDate
	if granted {
		r.setTermAndVote(r.term, m.Src)
		r.resetElectionTimer()
		log.Printf("votes for %s; its own log ends at entry %d of term %d", m.Src, len(r.log), lastTerm)
	}
	r.tell(m.Src, "RequestVoteReply", Object{"voteGranted": granted})
}

func (r *Raft) onRequestVoteReply(m Message) {
	if r.role == "candidate" && m.Body.Term == r.term && m.Body.VoteGranted {
		r.countVote(m.Src)
	}
}

func (r *Raft) countVote(voter string) {
	r.votes[voter] = true
	if len(r.votes) < r.majority {
		return
	}
	r.role, r.leader = "leader", r.id
	r.nextIndex, r.matchIndex = map[string]int{}, map[string]int{}
	var voters []string
	for _, node := range r.nodes {
		r.nextIndex[node] = len(r.log) + 1
		if r.votes[node] {
			voters = append(voters, node)
		}
	}
	log.Printf("leads term %d with the votes of %v", r.term, voters)
	r.heartbeat()
}

// Replication

func (r *Raft) heartbeat() {
	r.heartbeatDue = time.Now().Add(heartbeatInterval)
	r.resetElectionTimer() // Otherwise a deposed leader would campaign at once.
	for _, peer := range r.peers {
		r.replicate(peer)
	}
}

func (r *Raft) replicate(peer string) {
	prevIndex := r.nextIndex[peer] - 1
	entries := r.log[min(prevIndex, len(r.log)):min(prevIndex+entriesPerMessage, len(r.log))]
	r.tell(peer, "AppendEntries", Object{"prevLogIndex": prevIndex, "prevLogTerm": r.termAt(prevIndex),
		"entries": entries, "leaderCommit": r.commitIndex})
}

func (r *Raft) onAppendEntries(m Message) {
	if m.Body.Term < r.term {
		r.tell(m.Src, "AppendEntriesReply", Object{"success": false, "retryAfter": r.commitIndex})
		return
	}
	r.role, r.leader = "follower", m.Src
	r.resetElectionTimer()
	index := m.Body.PrevLogIndex
	if r.termAt(index) != m.Body.PrevLogTerm {
		retryAfter := r.commitIndex
		if index > len(r.log) {
			retryAfter = len(r.log)
		}
		r.tell(m.Src, "AppendEntriesReply", Object{"success": false, "retryAfter": retryAfter})
		return
	}
	for _, entry := range m.Body.Entries {
		index++
		if r.termAt(index) != entry.Term {
			r.putEntry(index, entry)
		}
	}
	if len(m.Body.Entries) > 0 {
		must(r.journal.Sync())
	}
	r.commit(min(m.Body.LeaderCommit, index))
	r.tell(m.Src, "AppendEntriesReply", Object{"success": true, "matchIndex": index})
}

func (r *Raft) onAppendEntriesReply(m Message) {
	if r.role != "leader" || m.Body.Term != r.term {
		return
	}
	if !m.Body.Success {
		if next := max(m.Body.RetryAfter, r.matchIndex[m.Src]) + 1; next < r.nextIndex[m.Src] {
			r.nextIndex[m.Src] = next
			r.replicate(m.Src)
		}
	} else if m.Body.MatchIndex > r.matchIndex[m.Src] {
		r.countMatch(m.Src, m.Body.MatchIndex)
		if m.Body.MatchIndex < len(r.log) {
			r.replicate(m.Src)
		}
	}
}

func (r *Raft) countMatch(node string, matchIndex int) {
	r.matchIndex[node], r.nextIndex[node] = matchIndex, matchIndex+1
	var matches []int
	for _, member := range r.nodes {
		matches = append(matches, r.matchIndex[member])
	}
	sort.Ints(matches)
	if index := matches[len(matches)-r.majority]; r.termAt(index) == r.term {
		r.commit(index)
	}
}

func (r *Raft) commit(index int) {
	r.commitIndex = max(r.commitIndex, index)
	for ; r.appliedIndex < min(r.commitIndex, len(r.log)); r.appliedIndex++ {
		// A forwarded command can arrive twice, and so be in the log twice; only the first counts.
		if command := r.log[r.appliedIndex].Command; !r.appliedIDs[command.ID] {
			r.appliedIDs[command.ID] = true
			result := r.apply(command)
			if request, ok := r.waiting[command.ID]; ok {
				delete(r.waiting, command.ID)
				r.reply(request, result)
			}
		}
	}
}

// Clients

func (r *Raft) apply(command Command) Object {
	key := string(command.Key)
	current, exists := r.values[key]
	switch {
	case command.Type == "write":
		r.values[key] = command.Value
	case !exists:
		return Object{"type": "error", "code": 20, "text": "the key does not exist"}
	case command.Type == "read":
		return Object{"type": "read_ok", "value": current}
	case !bytes.Equal(current, command.From):
		return Object{"type": "error", "code": 22, "text": "the key holds another value"}
	default:
		r.values[key] = command.To
	}
	return Object{"type": command.Type + "_ok"}
}

// Reads go through the log like writes. The node that was asked answers when it applies the command.
func (r *Raft) onOperation(m Message) {
	if r.leader == "" {
		r.reply(m, Object{"type": "error", "code": 11, "text": "no leader is known"})
		return
	}
	id := fmt.Sprintf("%s.%x", r.id, rand.Int63()) // A counter would repeat its ids after a restart.
	command := Command{id, m.Body.Type, m.Body.Key, m.Body.Value, m.Body.From, m.Body.To}
	r.waiting[id] = m
	if r.role == "leader" {
		r.propose(command)
	} else {
		r.tell(r.leader, "Forward", Object{"command": command})
	}
}

func (r *Raft) onForward(m Message) {
	if r.role == "leader" {
		r.propose(m.Body.Command)
	}
}

func (r *Raft) propose(command Command) {
	index := len(r.log) + 1
	r.putEntry(index, Entry{r.term, command})
	must(r.journal.Sync())
	// A peer that still owes an answer gets the entry after that answer, or with the next heartbeat.
	for _, peer := range r.peers {
		if r.nextIndex[peer] == index {
			r.replicate(peer)
		}
	}
	r.countMatch(r.id, index)
}

func (r *Raft) onRaftState(m Message) {
	state := Object{"type": "raft_state_ok", "role": r.role, "term": r.term, "vote": nil,
		"log": r.log, "commit_index": r.commitIndex}
	if r.vote != "" {
		state["vote"] = r.vote
	}
	r.reply(m, state)
}

func writeLine(file *os.File, value Object) { must(json.NewEncoder(file).Encode(value)) }

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Go has min and max built in only from 1.21.
func min(a, b int) int {
	if a < b {
		return a
	}
	return b
}

func max(a, b int) int { return -min(-a, -b) }
