package main

import (
	"encoding/json"
	"net/http"
	"time"

	"github.com/hashicorp/raft"
)

// serveAdmin offers leadership transfers and membership changes. A node's ID is its peer address.
func serveAdmin(node *raft.Raft) {
	handle := func(route string, change func(raft.ServerID, raft.ServerAddress) raft.Future) {
		http.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) {
			peer := r.PathValue("peer")
			if err := change(raft.ServerID(peer), raft.ServerAddress(peer)).Error(); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
		})
	}
	handle("PUT /leader/{peer}", node.LeadershipTransferToServer)
	handle("PUT /members/{peer}", func(id raft.ServerID, address raft.ServerAddress) raft.Future {
		return node.AddVoter(id, address, 0, time.Second)
	})
	handle("DELETE /members/{peer}", func(id raft.ServerID, _ raft.ServerAddress) raft.Future {
		return node.RemoveServer(id, 0, time.Second)
	})
	http.HandleFunc("GET /members", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(node.GetConfiguration().Configuration().Servers)
	})
}
