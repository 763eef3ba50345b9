// Each case prints the same natively and in the simulator. Usage: conformance CASE DIRECTORY
package main

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

var cases = map[string]func(){}

var startDirectory = must(os.Getwd())

func main() {
	if err := os.Chdir(os.Args[2]); err != nil {
		panic(err)
	}
	cases[os.Args[1]]()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// show prints an error without the addresses and paths around it.
func show(label string, err error) {
	var errno syscall.Errno
	switch {
	case errors.As(err, &errno):
		err = errno
	case errors.Is(err, os.ErrDeadlineExceeded):
		err = os.ErrDeadlineExceeded
	}
	fmt.Println(label+":", err)
}
