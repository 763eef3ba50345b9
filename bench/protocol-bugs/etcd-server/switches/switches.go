// Package switches selects mutants at run time. Only one goroutine may run mutated code.
package switches

import "slices"

var active, reached [len(names)]bool

// Select ignores other names, such as "none".
func Select(chosen ...string) {
	clear(active[:])
	clear(reached[:])
	for _, name := range chosen {
		if id, found := slices.BinarySearch(names[:], name); found {
			active[id] = true
		}
	}
}

// Reached lists the switches that were evaluated since the last Select.
func Reached() (found []string) {
	for id, name := range names {
		if reached[id] {
			found = append(found, name)
		}
	}
	return found
}

func On(id int) bool {
	reached[id] = true
	return active[id]
}
