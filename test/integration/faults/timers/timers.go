// The timers of Go's runtime; see timers.test.ts for the protocol.
package main

import (
	"fmt"
	"os"
	"time"
)

func main() {
	span, _ := time.ParseDuration(os.Args[1] + "ms")
	fmt.Println("ready")
	for {
		from := time.Now()
		<-time.After(span)
		fmt.Println("timer", time.Since(from).Milliseconds())
	}
}
