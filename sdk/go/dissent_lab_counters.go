// Separates the global counters of a solution of MIT's lab; see docs/courses.md.
// It needs dissent_async.go and no edits.
package main

import (
	"reflect"
	"slices"
	"unsafe"
)

// separateLabCounters gives each incarnation its own range of the solution's global counters, from
// which many take the IDs of clerks. These are then unique, as in the course's tester, but do not
// depend on the earlier tests of the process. The build lists the counters in a method of ClientEnd.
func separateLabCounters(end reflect.Type) {
	var counters []reflect.Value
	for _, pointer := range reflect.New(end).Interface().(interface{ DissentCounters() []any }).DissentCounters() {
		counter := reflect.ValueOf(pointer).Elem()
		if counter.Kind() == reflect.Struct && counter.Type().PkgPath() == "sync/atomic" {
			value := counter.FieldByName("v")
			counter = reflect.NewAt(value.Type(), unsafe.Pointer(value.UnsafeAddr())).Elem()
		}
		if (counter.CanInt() || counter.CanUint()) && counter.Type().Bits() >= 32 {
			counters = append(counters, counter)
		}
	}
	if len(counters) > 0 {
		asyncEnter = labCounters{counters, map[steppedKey]*labCounts{}}.enter
	}
}

type labCounters struct {
	globals []reflect.Value
	own     map[steppedKey]*labCounts
}

type labCounts struct {
	driver *asyncDriver
	values []int64
}

// The ranges of a thousand clerks and of the servers fit into an int32.
const labRange, labClerkRanges, labServerRanges = 1e5, 1000, 20000

func (c labCounters) enter(d *asyncDriver) (leave func()) {
	key := steppedKey{d.io.cluster, d.io.Name}
	own := c.own[key]
	if own == nil || own.driver != d {
		number := Number(key.name)
		if key.name[0] != 'c' {
			number = labClerkRanges + d.seed%labServerRanges
		}
		own = &labCounts{d, slices.Repeat([]int64{int64(number * labRange)}, len(c.globals))}
		c.own[key] = own
	}
	swap := func() {
		for i, global := range c.globals {
			previous := global.Convert(reflect.TypeFor[int64]()).Int()
			global.Set(reflect.ValueOf(own.values[i]).Convert(global.Type()))
			own.values[i] = previous
		}
	}
	swap()
	return swap
}
