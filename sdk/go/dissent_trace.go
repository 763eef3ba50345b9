// The tracer of docs/source-lines.md. Projects have no copy: Dissent adds it to a traced build.
//
// A traced run must take the same execution, so the tracer uses no lock, channel or goroutine.
// That also excludes the packages fmt and json, whose caches have locks.
package main

import (
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	_ "unsafe" // Other packages reach the probes through go:linkname.
)

// dissentTrace is the trace of one incarnation. Its places, stacks and effects are JSON.
type dissentTrace struct {
	io      *IO
	state   dissentState
	effects []string // Not yet in the output.
	blocks  []string
	hasRun  map[int]bool
	causes  map[string]string // By goroutine: the stack for effects that the glue emits by itself.
	sends   []dissentSent
}

// dissentSent is an ApplyMsg of MIT's lab that the glue has not received yet.
type dissentSent struct {
	known reflect.Value // Fields that the probe could not read are zero.
	stack string
}

var (
	dissentTraces = map[string]*dissentTrace{} // By cluster and name.
	dissentPlaces = map[int]string{}           // By block.
	dissentFiles  = map[string]bool{}          // Those in which a block has run.
	// dissentCurrent is nil between steps and during a probe. Without the runtime overlay,
	// a goroutine that preempts a probe therefore skips its own.
	dissentCurrent atomic.Pointer[dissentTrace]
)

func dissentProbe(probe func(*dissentTrace)) {
	if t := dissentCurrent.Swap(nil); t != nil {
		probe(t)
		dissentCurrent.CompareAndSwap(nil, t)
	}
}

// dissentStep begins the handling of an input, and returns the function that ends it.
func dissentStep(io *IO, isLast bool) func() {
	key := io.Name + " " + strconv.FormatInt(io.cluster, 10)
	t := dissentTraces[key]
	if t == nil || t.io != io {
		t = &dissentTrace{io: io, hasRun: map[int]bool{}, causes: map[string]string{}}
		dissentTraces[key] = t
	}
	dissentCurrent.Store(t)
	return func() {
		dissentChange(0)
		dissentCurrent.Store(nil)
		if isLast && len(t.blocks) > 0 {
			t.add("blocks", `"blocks":[`+strings.Join(t.blocks, ",")+"]")
			t.blocks, t.hasRun = nil, map[int]bool{}
		}
		t.flush()
	}
}

// add defers an effect, because a probe may run in a MarshalJSON, in the middle of another effect.
func (t *dissentTrace) add(kind, fields string) {
	t.effects = append(t.effects, `{"type":"`+kind+`","node":"`+t.io.Name+`",`+fields+"}")
}

func (t *dissentTrace) flush() {
	for _, effect := range t.effects {
		if steppedEffects[len(steppedEffects)-1] != '[' {
			steppedEffects = append(steppedEffects, ',')
		}
		steppedEffects = append(steppedEffects, effect...)
	}
	t.effects = nil
}

// dissentEffect adds the stack to the fields of an effect.
func dissentEffect(kind string, fields []any) []any {
	if kind == "log" || kind == "timer" {
		return fields
	}
	dissentProbe(func(t *dissentTrace) {
		t.flush()
		stack := dissentStack(0)
		if stack == "" {
			stack = t.causes[dissentGoroutine()]
		}
		fields = append(fields, "stack", encodedJSON("["+stack+"]"))
	})
	return fields
}

//go:linkname dissentBlock
func dissentBlock(id int) {
	dissentProbe(func(t *dissentTrace) {
		if t.hasRun[id] {
			return
		}
		if dissentPlaces[id] == "" {
			var caller [1]uintptr
			runtime.Callers(4, caller[:]) // Skips Callers, this closure, dissentProbe and dissentBlock.
			frame, _ := runtime.CallersFrames(caller[:]).Next()
			dissentPlaces[id], dissentFiles[frame.File] = dissentPlace(frame), true
		}
		t.hasRun[id], t.blocks = true, append(t.blocks, dissentPlaces[id])
	})
}

// dissentChange attributes all new changes to a line of its caller, or with 0 to no place.
//
//go:linkname dissentChange
func dissentChange(line int) {
	dissentProbe(func(t *dissentTrace) {
		if changes := t.state.update(t.io.node); changes != "" {
			stack := ""
			if line > 0 {
				stack = dissentStack(line)
			}
			t.add("state", `"changes":{`+changes+`},"stack":[`+stack+"]")
		}
	})
}

// dissentReturn precedes the return of a handler, whose response the glue then sends.
//
//go:linkname dissentReturn
func dissentReturn() {
	dissentProbe(func(t *dissentTrace) { t.causes[dissentGoroutine()] = dissentStack(0) })
}

// dissentSend precedes a send on a channel.
//
//go:linkname dissentSend
func dissentSend(line int, channel, known any) {
	if reflect.TypeOf(channel).Elem().Name() != "ApplyMsg" {
		return
	}
	dissentProbe(func(t *dissentTrace) {
		t.sends = append(t.sends, dissentSent{reflect.ValueOf(known), dissentStack(line)})
	})
}

// dissentReceive finds the sender of an ApplyMsg by its contents, because senders overtake each other.
func dissentReceive(message reflect.Value) {
	dissentProbe(func(t *dissentTrace) {
		stack := ""
		for i := len(t.sends) - 1; i >= 0 && stack == ""; i-- {
			if t.sends[i].matches(message) {
				stack = t.sends[i].stack
				t.sends = append(t.sends[:i], t.sends[i+1:]...)
			}
		}
		t.causes[dissentGoroutine()] = stack
	})
}

func (s dissentSent) matches(message reflect.Value) bool {
	if !s.known.IsValid() || s.known.Type() != message.Type() {
		return !s.known.IsValid()
	}
	for i := 0; i < message.NumField(); i++ {
		field := s.known.Field(i)
		if (field.CanInt() || field.Kind() == reflect.Bool) && !field.IsZero() && !field.Equal(message.Field(i)) {
			return false
		}
	}
	return true
}

// dissentGoroutine returns the ID in the header "goroutine 7 [running]".
func dissentGoroutine() string {
	var header [32]byte
	return strings.Fields(string(header[:runtime.Stack(header[:], false)]))[1]
}

// dissentStack returns the frames in traced files, except the call of Serve.
// A line other than 0 replaces that of the first.
func dissentStack(line int) string {
	var callers [32]uintptr
	var places []string
	for frames, more := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])]), true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); dissentFiles[frame.File] && frame.Function != "main.main" {
			if line > 0 && places == nil {
				frame.Line = line
			}
			places = append(places, dissentPlace(frame))
		}
	}
	return strings.Join(places, ",")
}

func dissentPlace(frame runtime.Frame) string {
	_, name, _ := strings.Cut(frame.Function[strings.LastIndex(frame.Function, "/")+1:], ".")
	name = strings.Replace(strings.TrimPrefix(name, "(*"), ")", "", 1)
	return `{"file":` + dissentQuote(frame.File) + `,"line":` + strconv.Itoa(frame.Line) + `,"function":` + dissentQuote(name) + "}"
}

// dissentQuote returns a JSON string.
func dissentQuote(text string) string {
	const digits = "0123456789abcdef"
	quoted := []byte{'"'}
	for _, c := range []byte(text) {
		if c < ' ' || c == '"' || c == '\\' {
			quoted = append(quoted, '\\', 'u', '0', '0', digits[c>>4], digits[c&15])
		} else {
			quoted = append(quoted, c)
		}
	}
	return string(append(quoted, '"'))
}
