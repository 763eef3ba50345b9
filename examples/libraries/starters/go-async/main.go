// An async node without replication: n1 serves everything. See docs/sdk-go.md.
package main

import (
	"encoding/json"
	"sync"
)

// TODO: delete this line once the node runs your algorithm. Until then, faults are refused.
type node struct {
	*Async
	mutex sync.Mutex
	store Store
}

func main() {
	ServeAsync(func(io *Async, start Start) AsyncNode {
		n := &node{Async: io}
		// TODO: start your library from start.Nodes and start.Records.
		// Its transport uses io.Call or io.Send, and its storage io.Write.
		for _, record := range start.Records {
			n.store.Apply(n.IO, Decode[Request](record))
		}
		return n
	})
}

// TODO: pass the message on, and return the response if it is a call.
func (n *node) Handle(from, method string, body json.RawMessage) any { return nil }

// TODO: propose the request, and apply it on every node once it is committed.
func (n *node) Request(request Request) {
	if n.Name != "n1" {
		n.Refuse(request.ID, "n1")
		return
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.Write(request)
	n.store.Apply(n.IO, request)
}

// TODO: report its role and term.
func (n *node) Report() {
	if n.Name == "n1" {
		n.Role("leader", 1)
	}
}
