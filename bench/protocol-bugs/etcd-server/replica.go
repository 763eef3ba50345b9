// A replica does no I/O of its own, so the server and the scheduler run the same code.

package main

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type host interface {
	send(to uint64, message []byte)
	append(record []byte)
	checkpoint(record []byte)
	applied(index uint64, id string, digest uint32)
}

type settings struct {
	members                []uint64
	snapshotEntries, batch uint64
	preVote                bool
	logger                 raft.Logger
}

type request struct {
	command
	respond func(response)
	// Of a read, once a quorum has confirmed the leader.
	index uint64
}

type replica struct {
	*raft.RawNode
	settings
	host    host
	store   *store
	state   state
	applied uint64
	pending []*request
}

func recoverReplica(id uint64, s settings, records [][]byte, h host) *replica {
	r := &replica{settings: s, host: h, store: recoverStore(s.members, records, h)}
	r.install(must(r.store.Snapshot()))
	r.RawNode = must(raft.NewRawNode(&raft.Config{
		ID: id, ElectionTick: 10, HeartbeatTick: 2, Storage: r.store, Applied: r.applied,
		MaxSizePerMsg: s.batch, MaxCommittedSizePerReady: 1 << 20, MaxInflightMsgs: 256,
		PreVote: s.preVote, CheckQuorum: s.preVote, Logger: s.logger,
	}))
	return r
}

func (r *replica) install(snapshot pb.Snapshot) {
	r.state, r.applied = decodeState(snapshot.Data), snapshot.Metadata.Index
}

func (r *replica) leads() bool { return r.BasicStatus().RaftState == raft.StateLeader }

func (r *replica) status() string {
	if leader := r.BasicStatus().Lead; leader != raft.None {
		return fmt.Sprintf(`{"leads":%t,"leader":%d}`, r.leads(), leader)
	}
	return `{"leads":false,"leader":null}`
}

func (r *replica) receive(bytes []byte) {
	var message pb.Message
	check(message.Unmarshal(bytes))
	check(r.Step(message))
}

// The leader serves reads with ReadIndex.
func (r *replica) submit(c command, respond func(response)) {
	if r.leads() && c.method == http.MethodGet {
		r.ReadIndex([]byte(c.id))
	} else if !r.leads() || r.Propose(pack(c.id, c.method, c.key, c.body)) != nil {
		respond(response{http.StatusServiceUnavailable, r.status()})
		return
	}
	r.pending = append(r.pending, &request{command: c, respond: respond})
}

func (r *replica) find(id string) int {
	return slices.IndexFunc(r.pending, func(one *request) bool { return one.id == id })
}

func (r *replica) apply(entry pb.Entry) {
	// A leader begins its term with an empty entry.
	c := command{id: strconv.FormatUint(entry.Term, 10)}
	if fields := unpack(entry.Data); len(fields) > 1 {
		c = command{fields[0], fields[1], fields[2], fields[3]}
	}
	result := r.state.apply(c)
	r.applied = entry.Index
	r.host.applied(entry.Index, c.id, r.state.digest)
	if i := r.find(c.id); i >= 0 {
		r.pending[i].respond(result)
		r.pending = slices.Delete(r.pending, i, i+1)
	}
}

func (r *replica) handle(ready raft.Ready) {
	r.store.save(ready)
	if !raft.IsEmptySnap(ready.Snapshot) {
		r.install(ready.Snapshot)
		r.logger.Infof("installed snapshot at %d", r.applied)
	}
	for _, confirmed := range ready.ReadStates {
		if i := r.find(string(confirmed.RequestCtx)); i >= 0 {
			r.pending[i].index = confirmed.Index
		}
	}
	for _, entry := range ready.CommittedEntries {
		r.apply(entry)
	}
	r.Advance(ready)
	for _, message := range ready.Messages {
		r.host.send(message.To, must(message.Marshal()))
		// If the snapshot is lost, the follower rejects the next append and gets another.
		if message.Type == pb.MsgSnap {
			r.ReportSnapshot(message.To, raft.SnapshotFinish)
		}
	}
}

// Persists, sends and applies the results of the other calls.
func (r *replica) flush() {
	for r.HasReady() {
		r.handle(r.Ready())
	}
	leads := r.leads()
	r.pending = slices.DeleteFunc(r.pending, func(one *request) bool {
		isReadable := 0 < one.index && one.index <= r.applied
		if isReadable {
			one.respond(r.state.read(one.key))
		} else if !leads {
			one.respond(response{status: http.StatusGatewayTimeout})
		}
		return isReadable || !leads
	})
	if r.applied >= must(r.store.FirstIndex())-1+r.snapshotEntries {
		r.store.compact(r.applied, r.state.encode())
	}
}
