// A server around a library that has its own sockets and files. See docs/own-sockets.md.
package main

import "errors"

func main() {
	replica := NewReplica()
	// TODO: start a node of the library, with `go` if that blocks. It listens at replica.Address,
	// and keeps its files in replica.Dir. replica.Number is its ID from 1. replica.Peers has the
	// Number and Address of the other nodes, and replica.Cluster of all.

	// TODO: pass each committed command to replica.Apply, in order, on every node.

	replica.Serve(func(command string) error {
		// TODO: propose the command. If the library did not take it, as on a follower, return
		// ErrRefused. For integers, use ServeIntegers.
		return errors.New("dissent-node/main.go does not propose commands yet")
	})
}
