package main

import (
	"sync"

	"github.com/hashicorp/memberlist"
)

// forwarder spreads the messages of the application, because memberlist does not forward them.
//
// As with the user events of Serf, each process queues a message when it sees it for the first time. memberlist then
// takes it from the queue for its rounds of gossip and for its probes, until the retransmit limit is reached.
type forwarder struct {
	// isDirect turns the forwarding off, because the origin sends the message to each member itself.
	isDirect bool
	seen     sync.Map
	queue    memberlist.TransmitLimitedQueue
}

func newForwarder(retransmitMult int, countMembers func() int) *forwarder {
	return &forwarder{queue: memberlist.TransmitLimitedQueue{RetransmitMult: retransmitMult, NumNodes: countMembers}}
}

func (f *forwarder) NotifyMsg(buffer []byte) {
	// This copies the bytes, because memberlist may use its buffer again.
	text := string(buffer)
	if _, isDuplicate := f.seen.LoadOrStore(text, true); isDuplicate {
		return
	}
	report("received", text)
	if !f.isDirect {
		f.queue.QueueBroadcast(rumor(text))
	}
}

func (f *forwarder) GetBroadcasts(overhead, limit int) [][]byte {
	return f.queue.GetBroadcasts(overhead, limit)
}

func (f *forwarder) NodeMeta(int) []byte           { return nil }
func (f *forwarder) LocalState(bool) []byte        { return nil }
func (f *forwarder) MergeRemoteState([]byte, bool) {}

// rumor is a message in the queue. It never replaces another one.
type rumor string

func (r rumor) Message() []byte                       { return []byte(r) }
func (r rumor) Invalidates(memberlist.Broadcast) bool { return false }
func (r rumor) UniqueBroadcast()                      {}
func (r rumor) Finished()                             {}
