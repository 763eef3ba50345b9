// Runs the Clerk of MIT's lab as the program's own client; see docs/courses.md.
// It needs dissent_lab.go and no edits.
package main

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// labMaxDelay is that of a request in the course's unreliable network.
const labMaxDelay = 27 * time.Millisecond

type labClerk struct {
	*Async
	clerk    any
	servers  int64
	attempts atomic.Int64 // Of the Clerk's current method.
}

func newLabClerk(a *Async, s Start, makeClerk reflect.Value) *labClerk {
	// The course's Call has no timeout, because its network reports every loss. A real one needs one.
	if a.CallTimeout = 2 * time.Second; s.Network == "rpc" {
		a.CallTimeout = 24 * time.Hour
	}
	nodes := s.Nodes
	c := &labClerk{Async: a, servers: int64(len(nodes))}
	first := makeClerk.Type().In(0)
	if first.Kind() == reflect.Slice {
		c.clerk = makeClerk.Call([]reflect.Value{labEnds(first, nodes, c.call)})[0].Interface()
		return c
	}
	// Since 2025, a clerk calls servers by their names.
	var names []string
	for i := range nodes {
		names = append(names, "server-0-"+strconv.Itoa(i))
	}
	network := reflect.New(first.Elem())
	setLabHook(network, func(to, method string, args, reply any) bool {
		return slices.Contains(names, to) && c.call(nodes[slices.Index(names, to)], method, args, reply)
	})
	c.clerk = makeClerk.Call([]reflect.Value{network, reflect.ValueOf(slices.Clone(names))})[0].Interface()
	return c
}

// call delays a clerk that has tried every server, because many retry without a pause.
func (c *labClerk) call(to, method string, args, reply any) bool {
	body := encodeLab(args)
	if c.attempts.Add(1) > c.servers {
		time.Sleep(rand.N(labMaxDelay))
	}
	return c.Call(to, method, body, &labReply{reply}) == nil
}

func (c *labClerk) invoke(method string, arguments ...any) []reflect.Value {
	c.attempts.Store(0)
	function := reflect.ValueOf(c.clerk).MethodByName(method)
	var values []reflect.Value
	for i, argument := range arguments {
		values = append(values, reflect.ValueOf(argument).Convert(function.Type().In(i)))
	}
	return function.Call(values)
}

func (c *labClerk) Request(r Request) {
	isVersioned := reflect.ValueOf(c.clerk).MethodByName("Put").Type().NumIn() == 3
	switch {
	case isVersioned && r.F != "delete":
		c.update(r)
	case r.F == "write":
		// The mark tells the empty string from a missing key.
		c.invoke("Put", r.Key, "="+r.Value)
		c.Respond(r.ID, nil)
	case r.F == "append":
		c.invoke("Append", r.Key, r.Value+",")
		c.Respond(r.ID, nil)
	case r.F == "read":
		c.Respond(r.ID, labValueOf(c.invoke("Get", r.Key)[0].String()))
	default:
		c.emit("unsupported", "what", "call", "text", r.F+", which the lab's Clerk lacks; remove it from `operations`")
	}
}

func labValueOf(text string) any {
	if value, isWritten := strings.CutPrefix(text, "="); isWritten {
		return value
	} else if text != "" {
		return "[" + strings.TrimSuffix(text, ",") + "]"
	}
	return nil
}

// labVersion is what a key has since 2025. It is stored as "version/by writer/value".
type labVersion struct {
	number        uint64 // 0 for a missing key.
	writer, value string // The writer has the ID of the request.
}

// labWriter finds the writer in a command.
var labWriter = regexp.MustCompile(`"\d+/by (\d{1,15})/`)

func (c *labClerk) get(key string) labVersion {
	results := c.invoke("Get", key)
	text, number, err := results[0].String(), results[1].Uint(), results[2].String()
	if err == "ErrNoKey" {
		return labVersion{}
	}
	parts := strings.SplitN(text, "/", 3)
	if err != "OK" {
		panic(fmt.Sprintf("Clerk.Get returned %q, but must retry until it gets OK or ErrNoKey", err))
	} else if len(parts) < 3 || parts[0] != strconv.FormatUint(number, 10) {
		panic(fmt.Sprintf("Clerk.Get returned version %d with %q, which no Put has stored at that version", number, text))
	}
	return labVersion{number, parts[1], parts[2]}
}

// update reads, computes and puts. It repeats that only if the Put has certainly had no effect, so
// a wrong ErrVersion shows in the next Get, or else as an operation that is applied twice.
func (c *labClerk) update(r Request) {
	id := "by " + strconv.FormatUint(r.ID, 10)
	for old := c.get(r.Key); ; {
		store := Store{Values: map[string]string{}}
		if old.number > 0 {
			store.Values[r.Key] = old.value
		}
		result := store.execute(r)
		if r.F == "read" || result == false {
			c.Respond(r.ID, result)
			return
		}
		next := old.number + 1
		err := c.invoke("Put", r.Key, fmt.Sprintf("%d/%s/%s", next, id, store.Values[r.Key]), old.number)[0].String()
		if err != "OK" {
			c.Logf("Clerk.Put of %q at version %d returned %s", r.Key, old.number, err)
			old = c.get(r.Key)
		}
		isRefused := err == "ErrVersion" || err == "ErrNoKey"
		if isRefused && old.writer == id {
			panic("Clerk.Put returned " + err + ", but has stored its value; after a retry it must return ErrMaybe")
		} else if err == "OK" || old.writer == id {
			c.Respond(r.ID, result)
			return
		} else if !isRefused && old.number != next {
			c.Indeterminate(r.ID, err)
			return
		}
	}
}
