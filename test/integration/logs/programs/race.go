// Separate from reports.go, because -race recompiles every imported package.
package main

import "time"

var count int

func main() {
	go func() { count++ }()
	time.Sleep(500 * time.Millisecond)
	count++
}
