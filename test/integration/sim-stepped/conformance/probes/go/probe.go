// The probes of all variants for Go, as variant.ts defines them. The argument chooses one.
package main

import (
	cryptorand "crypto/rand"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"math/rand"
	"os"
	"os/signal"
	"strings"
	"syscall"
)

var stdoutLogger = log.New(os.Stdout, "", 0)

func init() { fmt.Print("noise at import\nnoise without a newline") }

func main() {
	log.SetFlags(0)
	switch os.Args[1] {
	case "sync":
		Serve(func(io *IO, s Start) Node { return &syncProbe{probe: newProbe(io, s)} },
			func(io *IO, _ Start) Node { return &syncClient{IO: io} })
	case "async":
		ServeAsync(func(a *Async, s Start) AsyncNode { return &asyncProbe{probe: newProbe(a.IO, s), async: a} },
			func(a *Async, _ Start) AsyncClient { return asyncClient{a} })
	case "lab":
		ServeLab(makeRaft)
	case "idioms":
		fmt.Println("\n" + idioms())
	}
}

type blob struct{ Data []byte }

type binaryText struct{}

func (binaryText) MarshalText() ([]byte, error) { return []byte{255}, nil }

var someBytes = blob{[]byte{0, 255, 10}}

// actAnywhere performs the actions that need no glue, and returns what to log.
func actAnywhere(action string) string {
	switch action {
	case "random":
		return cryptorand.Text()
	case "panic":
		panic("boom")
	case "print":
		fmt.Println("noise from print")
		stdoutLogger.Print("noise from a logger")
		Must(syscall.Write(1, []byte("noise from descriptor\n")))
	case "signal":
		signal.Notify(make(chan os.Signal, 1), os.Interrupt)
		return "installed"
	}
	return ""
}

func mapOrder() (order string) {
	keys := map[string]bool{}
	for i := range 20 {
		keys[fmt.Sprint(i)] = true
	}
	for key := range keys {
		order += key
	}
	return order
}

type probe struct {
	*IO
	start   Start
	store   Store
	refuses bool
}

func newProbe(io *IO, s Start) *probe {
	p := &probe{IO: io, start: s}
	for _, record := range s.Records {
		p.logBytes(record)
	}
	return p
}

func (p *probe) logBytes(body json.RawMessage) bool {
	if body[0] == '{' {
		p.Logf("%x", Decode[blob](body).Data)
	}
	return body[0] == '{'
}

func (p *probe) Request(r Request) {
	if p.refuses {
		p.Refuse(r.ID, "n2")
	} else {
		p.store.Apply(p.IO, r)
	}
}

func (p *probe) act(action string, send func(any), otherwise func(string) string) {
	switch action {
	case "start":
		records := strings.Trim(string(Encode(p.start.Records)), "[]")
		p.Logf("%s %s %s %v", p.Name, strings.Join(p.start.Nodes, ","), records, p.start.Options["size"])
	case "send":
		send("hello")
	case "events":
		p.Role("leader", 2)
		p.Applied(3, "x")
		p.InstalledSnapshot(4)
		p.Members(p.start.Nodes)
	case "store":
		p.Write(1)
		p.Replace(2)
	case "snapshot":
		p.store = Decode[Store](Encode(p.store))
	case "refuse":
		p.refuses = true
	case "bytes":
		send(someBytes)
		p.Write(someBytes)
	case "unicode":
		send([]any{"\ufffd \\ufffd", someBytes})
	case "binary key":
		p.Write([]any{"\ufffd", &map[string]int{"a\xffb": 1}})
	case "binary text":
		send(json.RawMessage(Encode(binaryText{})))
	case "binary string":
		send("\xff")
	case "struct key":
		send(map[struct{ Round int }]int{{1}: 2})
	case "infinity":
		p.Write(math.Inf(1))
	case "interface":
		Decode[struct{ Err error }]([]byte(`{"Err":{}}`))
	default:
		if text := otherwise(action); text != "" {
			p.Logf("%s", text)
		}
	}
}

type syncProbe struct {
	*probe
	ticks, flushes int
}

func (p *syncProbe) Tick()   { p.ticks++ }
func (p *syncProbe) Flush()  { p.flushes++ }
func (p *syncProbe) Synced() { p.Logf("durable") }

func (p *syncProbe) Receive(_ string, body json.RawMessage) {
	if p.logBytes(body) {
		return
	}
	switch action := Decode[string](body); action {
	case "write":
		p.WriteAsync(1)
	case "choices":
		folder := Must(os.MkdirTemp(".", ""))
		defer os.Remove(folder)
		p.Logf("%s %d %s", mapOrder(), rand.Int(), folder)
	case "ticks":
		p.Logf("%d %d %d", p.ticks, p.flushes, p.Now)
	default:
		p.act(action, func(body any) { p.Send("n2", body) }, actAnywhere)
	}
}
