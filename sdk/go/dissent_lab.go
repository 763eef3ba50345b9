// Runs the Raft lab of MIT 6.824 or 6.5840 as an async node; see docs/courses.md. It needs no edits.
// In the build, Dissent adds a hook to the course's ClientEnd and Persister, and changes no file.
package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"log"
	"reflect"
	"slices"
	"strings"
)

type labRaft interface {
	Start(command any) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
}

type labPersister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

type labNode struct {
	*Async
	raft          labRaft
	methods       map[string]reflect.Value
	state         labState
	snapshotEvery int
	isCandidate   bool // GetState does not tell, so it is inferred from the RPCs.
	hasRejected   bool // The state machine then stops, so that one bug causes one failure.
}

// labState is the state machine, and as JSON its snapshot.
type labState struct {
	Store
	Index int
}

// ServeLab takes the function Make of your Raft.
func ServeLab[End, Persister, Message any, Raft labRaft](makeRaft func([]*End, int, *Persister, chan Message) Raft) {
	prepareLab(reflect.TypeFor[End]())
	ServeAsync(func(a *Async, s Start) AsyncNode {
		every, isGiven := s.Options["snapshotEvery"].(float64)
		if !isGiven || every < 0 {
			every = []float64{3, 10, 100}[a.Rand.IntN(3)]
		}
		n := &labNode{Async: a, snapshotEvery: int(every), methods: map[string]reflect.Value{}}
		peers := labEnds(reflect.TypeFor[[]*End](), s.Nodes, n.call).Interface().([]*End)
		disk, applied := new(Persister), make(chan Message)
		if snapshot := n.recover(any(disk).(labPersister), s.Records); len(snapshot) > 0 {
			n.restore(snapshot)
		}
		n.raft = makeRaft(peers, slices.Index(s.Nodes, a.Name), disk, applied)
		n.addMethods(n.raft)
		go func() {
			for message := range applied {
				n.apply(reflect.ValueOf(message))
			}
		}()
		return n
	})
}

func prepareLab(end reflect.Type) {
	if _, ok := end.FieldByName("Dissent"); !ok {
		log.Fatal("error: only the `build` of dissent.yaml can build this program, so omit --skip-build")
	}
	// Gob numbers types in the order of their first use, which must not depend on earlier tests.
	Check(gob.NewEncoder(&bytes.Buffer{}).Encode([]any{}))
}

func setLabHook(target reflect.Value, hook any) {
	target.Elem().FieldByName("Dissent").Set(reflect.ValueOf(hook))
}

// labEnds returns a slice of the course's *ClientEnd, with one for each node.
func labEnds(of reflect.Type, nodes []string, call func(to, method string, args, reply any) bool) reflect.Value {
	ends := reflect.MakeSlice(of, len(nodes), len(nodes))
	for i, name := range nodes {
		ends.Index(i).Set(reflect.New(of.Elem().Elem()))
		setLabHook(ends.Index(i), func(method string, args, reply any) bool { return call(name, method, args, reply) })
	}
	return ends
}

func (n *labNode) addMethods(service any) {
	receiver := reflect.ValueOf(service)
	for i := range receiver.NumMethod() {
		n.methods[receiver.Elem().Type().Name()+"."+receiver.Type().Method(i).Name] = receiver.Method(i)
	}
}

// recover fills the persister, has it write each later save, and returns its snapshot.
func (n *labNode) recover(disk labPersister, records []json.RawMessage) []byte {
	var saved [2][]byte
	for _, record := range records {
		saved = Decode[[2][]byte](record)
		if newer, ok := disk.(interface{ Save(_, _ []byte) }); ok {
			newer.Save(saved[0], saved[1])
		} else {
			disk.(interface{ SaveStateAndSnapshot(_, _ []byte) }).SaveStateAndSnapshot(saved[0], saved[1])
		}
	}
	setLabHook(reflect.ValueOf(disk), func() {
		now := [2][]byte{disk.ReadRaftState(), disk.ReadSnapshot()}
		if !slices.EqualFunc(now[:], saved[:], bytes.Equal) {
			saved = now
			// A save takes no time in the lab, so the node's later effects wait instead of its caller.
			n.IO.Replace(now)
		}
	})
	return saved[1]
}

func (n *labNode) call(to, method string, args, reply any) bool {
	n.isCandidate = n.isCandidate || strings.HasSuffix(method, ".RequestVote")
	return n.Call(to, method, encodeLab(args), &labReply{reply}) == nil
}

type labReply struct{ target any }

func (r *labReply) UnmarshalJSON(text []byte) error {
	decodeLab(text, r.target)
	return nil
}

func (n *labNode) Handle(from, name string, body json.RawMessage) any {
	method, ok := n.methods[name]
	if !ok {
		panic("unknown RPC method " + name)
	}
	n.isCandidate = n.isCandidate && from[0] == 'c' // A clerk's call does not end a candidacy.
	args, reply := reflect.New(method.Type().In(0)), reflect.New(method.Type().In(1).Elem())
	decodeLab(body, args.Interface())
	method.Call([]reflect.Value{args.Elem(), reply})
	return encodeLab(reply.Interface())
}

func (n *labNode) Request(r Request) {
	if _, _, isLeader := n.raft.Start(string(Encode(r))); !isLeader {
		n.Refuse(r.ID, "")
	}
}

func (n *labNode) Report() {
	if term, isLeader := n.raft.GetState(); isLeader {
		n.isCandidate = false
		n.Role("leader", uint64(term))
	} else if n.isCandidate {
		n.Role("candidate", uint64(term))
	} else {
		n.Role("follower", uint64(max(0, term)))
	}
}

// apply demands of an ApplyMsg what the course's tester does. Its fields differ between years.
func (n *labNode) apply(message reflect.Value) {
	if n.hasRejected {
		return
	}
	field := message.FieldByName
	older, isConditional := n.raft.(interface{ CondInstallSnapshot(int, int, []byte) bool })
	if valid := field("SnapshotValid"); valid.IsValid() && valid.Bool() {
		data := field("Snapshot").Bytes()
		if !isConditional || older.CondInstallSnapshot(int(field("SnapshotTerm").Int()), int(field("SnapshotIndex").Int()), data) {
			n.restore(data)
		}
		return
	}
	index := int(field("CommandIndex").Int())
	if !field("CommandValid").Bool() || isConditional && index <= n.state.Index {
		return
	}
	if index != n.state.Index+1 {
		n.hasRejected = true
		n.emit("apply", "index", max(0, index), "value", "", "expected", n.state.Index+1)
		return
	}
	n.state.Index = index
	command, _ := field("Command").Interface().(string)
	n.Applied(uint64(index), command)
	// Anything else is a no-op of the solution.
	if r := (Request{}); json.Unmarshal([]byte(command), &r) == nil && r.F != "" {
		n.state.Apply(n.IO, r)
	}
	if raft, ok := n.raft.(interface{ Snapshot(int, []byte) }); ok && n.snapshotEvery > 0 && index%n.snapshotEvery == 0 {
		raft.Snapshot(index, Encode(n.state))
	}
}

func (n *labNode) restore(snapshot []byte) {
	n.state = labState{}
	if json.Unmarshal(snapshot, &n.state) != nil {
		n.hasRejected = true
		n.emit("snapshot", "index", 0, "foreign", true)
		return
	}
	n.InstalledSnapshot(uint64(n.state.Index))
}

const labGobField = `,"_gob":`

// encodeLab uses JSON, which is several times faster than the lab's gob, and which the rules read.
// That loses the type of a command other than a string, so such commands are added as gob.
func encodeLab(message any) encodedJSON {
	commands, isExact := []any{}, true
	walkLab(reflect.ValueOf(message), func(v reflect.Value) {
		if v.Kind() == reflect.Interface {
			_, isString := v.Interface().(string)
			commands, isExact = append(commands, v.Interface()), isExact && (isString || v.IsNil())
		}
	})
	if isExact {
		return Encode(message)
	}
	text, err := json.Marshal(message)
	if err != nil {
		text = Encode(labSent(reflect.ValueOf(message), false))
	}
	if text[0] != '{' {
		return text
	}
	var data bytes.Buffer
	Check(gob.NewEncoder(&data).Encode(commands))
	return append(appendJSON(append(text[:len(text)-1], labGobField...), data.Bytes()), '}')
}

// labSent returns what gob sends of a value, in a form that JSON can encode. Within a command, it
// omits the fields that are empty, so that the sender's copy equals that of each recipient.
func labSent(v reflect.Value, isCommand bool) any {
	switch kind := v.Kind(); {
	case !v.IsValid() || kind == reflect.Chan || kind == reflect.Func:
		return nil
	case kind == reflect.Pointer || kind == reflect.Interface:
		return labSent(v.Elem(), isCommand || kind == reflect.Interface)
	case kind == reflect.Struct:
		fields := map[string]any{}
		for i := range v.NumField() {
			if field := v.Field(i); field.CanInterface() && !(isCommand && labIsEmpty(field)) {
				fields[v.Type().Field(i).Name] = labSent(field, isCommand)
			}
		}
		return fields
	case kind == reflect.Map:
		entries := map[string]any{}
		for key, value := range v.Seq2() {
			entries[fmt.Sprint(key)] = labSent(value, isCommand)
		}
		return entries
	case kind == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		items := make([]any, v.Len())
		for i := range items {
			items[i] = labSent(v.Index(i), isCommand)
		}
		return items
	}
	return v.Interface()
}

// labIsEmpty reports whether gob omits a field with this value.
func labIsEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Chan, reflect.Func:
		return true
	case reflect.Slice, reflect.Map:
		return v.Len() == 0
	case reflect.Pointer:
		return v.IsNil() || labIsEmpty(v.Elem())
	case reflect.Struct:
		return len(labSent(v, true).(map[string]any)) == 0
	}
	return v.IsZero()
}

// decodeLab stores a message in the target as gob would.
func decodeLab(text []byte, target any) {
	sent := reflect.New(reflect.TypeOf(target).Elem())
	steppedUnmarshal(text, sent.Interface())
	if _, data, ok := bytes.Cut(text, []byte(labGobField)); ok {
		var commands []any
		Check(gob.NewDecoder(bytes.NewReader(Decode[[]byte](data[:len(data)-1]))).Decode(&commands))
		walkLab(sent, func(v reflect.Value) {
			if v.Kind() == reflect.Interface && len(commands) > 0 {
				v.Set(reflect.ValueOf(&commands[0]).Elem())
				commands = commands[1:]
			}
		})
	}
	mergeLab(reflect.ValueOf(target).Elem(), sent.Elem())
}

// mergeLab follows gob, which clears nothing: it skips empty fields, adds to maps, and reuses
// pointers and the memory of slices. A reply that is used twice therefore keeps old values.
func mergeLab(target, source reflect.Value) {
	_, decodesItself := target.Addr().Interface().(json.Unmarshaler)
	switch kind := target.Kind(); {
	case decodesItself:
		target.Set(source)
	case kind == reflect.Struct:
		for i := range target.NumField() {
			if field := target.Field(i); field.CanSet() && labIsSent(source.Field(i)) {
				mergeLab(field, source.Field(i))
			}
		}
	case kind == reflect.Pointer:
		if source.IsNil() {
			panic("gob cannot encode a nil element of type " + source.Type().String())
		} else if target.IsNil() {
			target.Set(reflect.New(target.Type().Elem()))
		}
		mergeLab(target.Elem(), source.Elem())
	case kind == reflect.Map && !target.IsNil():
		for key, value := range source.Seq2() {
			target.SetMapIndex(key, value)
		}
	case kind == reflect.Slice || kind == reflect.Array:
		if n := source.Len(); kind == reflect.Slice && target.Cap() < n {
			target.Set(reflect.MakeSlice(target.Type(), n, n))
		} else if kind == reflect.Slice {
			target.SetLen(n)
		}
		if target.Type().Elem().Kind() == reflect.Uint8 {
			reflect.Copy(target, source)
			return
		}
		for i := range source.Len() {
			mergeLab(target.Index(i), source.Index(i))
		}
	default:
		target.Set(source)
	}
}

// labIsSent reports whether gob sends a field. An empty slice arrives as nil, by which solutions
// recognize a heartbeat.
func labIsSent(field reflect.Value) bool {
	switch field.Kind() {
	case reflect.Slice:
		return field.Len() > 0
	case reflect.Pointer:
		return !field.IsNil() && labIsSent(field.Elem())
	case reflect.Array:
		return true
	case reflect.Struct:
		_, encodesItself := field.Interface().(json.Marshaler)
		return !encodesItself || !field.IsZero()
	}
	return !field.IsZero()
}

// walkLab visits a value and its exported parts.
func walkLab(v reflect.Value, visit func(reflect.Value)) {
	if !v.IsValid() || !v.CanInterface() {
		return
	}
	visit(v)
	switch v.Kind() {
	case reflect.Pointer:
		walkLab(v.Elem(), visit)
	case reflect.Struct:
		for i := range v.NumField() {
			walkLab(v.Field(i), visit)
		}
	case reflect.Slice:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			walkLab(v.Index(i), visit)
		}
	}
}
