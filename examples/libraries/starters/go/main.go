// A stepped node without replication: n1 serves everything. See docs/stepped-nodes.md.
package main

import "encoding/json"

// TODO: delete this line once the node runs your algorithm. Until then, faults are refused.
type node struct {
	*IO
	store Store
}

func main() {
	Serve(func(io *IO, start Start) Node {
		n := &node{IO: io}
		// TODO: create your algorithm from start.Nodes and start.Records.
		for _, record := range start.Records {
			n.store.Apply(io, Decode[Request](record))
		}
		if io.Name == "n1" {
			io.Role("leader", 1)
		}
		return n
	})
}

// TODO: advance its timers.
func (n *node) Tick() {}

// TODO: pass on what another node gave to Send.
func (n *node) Receive(from string, body json.RawMessage) {}

// TODO: propose the request, and apply it on every node once it is committed.
func (n *node) Request(request Request) {
	if n.Name != "n1" {
		n.Refuse(request.ID, "n1")
		return
	}
	n.Write(request)
	n.store.Apply(n.IO, request)
}
