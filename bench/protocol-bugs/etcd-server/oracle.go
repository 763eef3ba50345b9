// Recognizes harm in a cluster with one register, to which each request writes its own ID.

package main

import (
	"cmp"
	"net/http"
)

// The oracle ends a schedule by panicking with one.
type harm string

type oracle struct {
	digests map[uint64]uint32
	// The log index of each applied command.
	indexes map[string]uint64
	// The index of the latest write that a client knows of.
	observed uint64
	isHealed bool
	// Of the requests that began after healing.
	hasRead    bool
	firstWrite uint64
}

func (o *oracle) applied(index uint64, id string, digest uint32) {
	if first, found := o.digests[index]; found && first != digest {
		panic(harm("divergence"))
	}
	o.digests[index], o.indexes[id] = digest, index
}

func (o *oracle) invoked(c command) func(response) {
	floor, isHealed := o.observed, o.isHealed
	return func(result response) {
		if result.status >= http.StatusInternalServerError {
			return
		}
		index := o.indexes[cmp.Or(result.body, c.id)]
		if index < floor {
			panic(harm("stale read"))
		}
		o.observed = max(o.observed, index)
		if isHealed && c.method == http.MethodGet {
			o.hasRead = true
		} else if isHealed {
			o.firstWrite = cmp.Or(o.firstWrite, index)
		}
	}
}
