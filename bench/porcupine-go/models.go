// The models of packages/porcupine-ts/src/models/register.ts and kv.ts, for Porcupine.

package main

import (
	"hash/maphash"

	"github.com/anishathalye/porcupine"
)

// A request is an operation's input. Its response is nil if it is unknown or has no result.
type request interface {
	apply(state, response any) (legal bool, next any)
}

// absent is the value of a register before its first write.
type absent struct{}

type load struct{}

func (load) apply(state, response any) (bool, any) {
	return response == nil || response == state, state
}

type store struct{ value any }

func (s store) apply(_, _ any) (bool, any) { return true, s.value }

// The response to a swap is whether it succeeded.
type swap struct{ from, to any }

func (s swap) apply(state, response any) (bool, any) {
	swaps := state == s.from
	if swaps {
		state = s.to
	}
	return response == nil || response == swaps, state
}

type extend struct{ suffix string }

func (e extend) apply(state, _ any) (bool, any) { return true, state.(string) + e.suffix }

// keyed is a request for one of several independent objects.
type keyed struct {
	key string
	request
}

func step(state, input, response any) (bool, any) {
	return input.(request).apply(state, response)
}

// byKey returns the events of each key, in the order in which the keys first occur.
func byKey(events []porcupine.Event) (parts [][]porcupine.Event) {
	partOfKey := map[string]int{}
	// The builder numbers operations from 0.
	partOfCall := make([]int, len(events))
	for _, event := range events {
		if call, isCall := event.Value.(keyed); isCall {
			if _, known := partOfKey[call.key]; !known {
				partOfKey[call.key] = len(parts)
				parts = append(parts, nil)
			}
			partOfCall[event.Id] = partOfKey[call.key]
		}
		part := &parts[partOfCall[event.Id]]
		*part = append(*part, event)
	}
	return parts
}

var seed = maphash.MakeSeed()

var models = map[string]porcupine.Model{
	"register": {Init: func() any { return absent{} }, Step: step},
	"kv": {
		Init:           func() any { return "" },
		Step:           step,
		PartitionEvent: byKey,
		Hash:           func(state any) uint64 { return maphash.String(seed, state.(string)) },
	},
}
