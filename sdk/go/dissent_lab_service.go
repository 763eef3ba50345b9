// Runs the key-value server of MIT's lab over the solution's own Raft; see docs/courses.md.
// It needs the other files dissent_lab*.go, and no edits.
package main

import (
	"bytes"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"unsafe"
)

// labService is a server. Its own state machine reads applyCh, so the glue only observes that.
type labService struct {
	*labNode
	server  any // For the tracer.
	disk    labPersister
	applyCh uintptr
	// next is the index that must follow, or 0 after a restart with a snapshot, whose index is unknown.
	next int
	// Until 2022, CondInstallSnapshot may refuse a snapshot, so that is only offered at first.
	isConditional bool
	offered       []byte
	offeredIndex  int
}

// ServeLabService takes the functions Make, StartKVServer and MakeClerk of any year.
func ServeLabService(makeRaft, startServer, makeClerk any) {
	raft, start := reflect.TypeOf(makeRaft), reflect.ValueOf(startServer)
	end := raft.In(0).Elem().Elem()
	prepareLab(end)
	separateLabCounters(end)
	_, isConditional := raft.Out(0).MethodByName("CondInstallSnapshot")
	raftPackage := strings.TrimSuffix(runtime.FuncForPC(reflect.ValueOf(makeRaft).Pointer()).Name(), ".Make")
	ServeAsync(func(a *Async, s Start) AsyncNode {
		n := &labService{labNode: &labNode{Async: a, methods: map[string]reflect.Value{}}, isConditional: isConditional}
		disk := reflect.New(raft.In(2).Elem())
		if n.disk = disk.Interface().(labPersister); len(n.recover(n.disk, s.Records)) == 0 {
			n.next = 1
		}
		n.observe(raft.In(3).Elem(), raftPackage)
		arguments := []reflect.Value{labEnds(raft.In(0), s.Nodes, n.call)}
		if start.Type().NumIn() == 5 {
			arguments = append(arguments, reflect.Zero(start.Type().In(1))) // The group, since 2025.
		}
		// A server that takes no snapshots need not read any, so -1 is for all nodes or none.
		limit, _ := s.Options["maxraftstate"].(float64)
		if limit == 0 {
			limit = []float64{1000, 1000, 4000}[a.Rand.IntN(3)]
		}
		me := reflect.ValueOf(slices.Index(s.Nodes, a.Name))
		n.register(start.Call(append(arguments, me, disk, reflect.ValueOf(int(limit))))[0])
		return n
	}, func(a *Async, s Start) AsyncClient { return newLabClerk(a, s, reflect.ValueOf(makeClerk)) })
}

// register takes the receivers of RPCs: a list since 2025, and before that a server with a field rf.
func (n *labService) register(started reflect.Value) {
	var receivers []any
	if started.Kind() == reflect.Slice {
		for _, receiver := range started.Seq2() {
			receivers = append(receivers, receiver.Interface())
		}
	} else if raft := started.Elem().FieldByName("rf"); raft.IsValid() {
		receivers = []any{started.Interface(), reflect.NewAt(raft.Type(), unsafe.Pointer(raft.UnsafeAddr())).Elem().Interface()}
	}
	for _, receiver := range receivers {
		n.addMethods(receiver)
		if raft, ok := receiver.(labRaft); ok {
			n.raft = raft
		}
	}
	if n.raft == nil {
		n.emit("unsupported", "what", "call", "text", "StartKVServer, whose result lacks the Raft that the course's tester takes from it")
		select {}
	}
	n.server = receivers[0]
}

// observe takes for applyCh the first channel from which code outside Raft receives an ApplyMsg.
func (n *labService) observe(message reflect.Type, raftPackage string) {
	group, ok := n.node.(*asyncDriver).group.(interface{ Observe(any, func(uintptr, any)) })
	if !ok {
		return
	}
	group.Observe(reflect.Zero(message).Interface(), func(channel uintptr, value any) {
		if n.applyCh == 0 && !strings.HasPrefix(labReceiver(), raftPackage+".") {
			n.applyCh = channel
		}
		if channel == n.applyCh {
			n.report(reflect.ValueOf(value))
		}
	})
}

// labReceiver returns the name of the function that has received from a channel.
func labReceiver() string {
	var callers [8]uintptr
	for frames := runtime.CallersFrames(callers[:runtime.Callers(3, callers[:])]); ; {
		if frame, more := frames.Next(); !more || !strings.HasPrefix(frame.Function, "runtime.") {
			return frame.Function
		}
	}
}

// labMaxSkipped bounds the effects for a wrong index.
const labMaxSkipped = 100

// report lets Dissent check what Raft delivers, so that a failure names its layer.
func (n *labService) report(message reflect.Value) {
	if n.hasRejected {
		return
	}
	field := message.FieldByName
	if valid := field("SnapshotValid"); valid.IsValid() && valid.Bool() {
		n.reportSnapshot(field("SnapshotIndex"), field("Snapshot"))
		return
	}
	index := int(field("CommandIndex").Int())
	if n.isOffered() && index > n.offeredIndex {
		n.installed(n.offeredIndex)
	}
	if !field("CommandValid").Bool() || n.isConditional && index < max(1, n.next) {
		return
	}
	if n.hasRejected = index < max(1, n.next); n.hasRejected {
		n.emit("apply", "index", max(0, index), "value", "", "expected", max(1, n.next))
		return
	}
	// A Raft may keep its no-ops from its own service, but then every node skips the same indexes.
	for skipped := n.next; skipped > 0 && skipped < min(index, n.next+labMaxSkipped); skipped++ {
		n.IO.Applied(uint64(skipped), "(skipped)")
	}
	n.next = index + 1
	command := string(Encode(labSent(field("Command"), true)))
	if writer := labWriter.FindStringSubmatch(command); writer != nil {
		n.AppliedRequest(uint64(index), command, Must(strconv.ParseUint(writer[1], 10, 64)))
	} else {
		n.IO.Applied(uint64(index), command)
	}
}

func (n *labService) reportSnapshot(index, data reflect.Value) {
	if !index.CanInt() || index.Int() <= 0 || data.Kind() != reflect.Slice {
		n.next = 0 // A service may keep the index in its snapshot instead.
	} else if n.isConditional {
		n.offered, n.offeredIndex = data.Bytes(), int(index.Int())
	} else {
		n.installed(int(index.Int()))
	}
}

func (n *labService) isOffered() bool { return n.offered != nil && n.offeredIndex >= n.next }

func (n *labService) installed(index int) {
	n.next, n.offered = index+1, nil
	n.InstalledSnapshot(uint64(index))
}

func (n *labService) Report() {
	if n.isOffered() && bytes.Equal(n.offered, n.disk.ReadSnapshot()) {
		n.installed(n.offeredIndex)
	}
	n.labNode.Report()
}
