// A library that the test plays through stdin and stdout; see ../own-sockets.test.ts.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path"
	"strconv"
	"strings"
)

func propose(command string) error {
	fmt.Println(command)
	if path.Base(command) == "block" {
		select {}
	}
	return map[string]error{"refuse": ErrRefused, "fail": errors.New("lost\nleadership")}[path.Base(command)]
}

func main() {
	replica := NewReplica()
	if os.Getenv("INTEGERS") == "" {
		go replica.Serve(propose)
	} else {
		go replica.ServeIntegers(func(integer int) error { return propose(strconv.Itoa(integer)) })
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		switch call, text, _ := strings.Cut(lines.Text(), " "); call {
		case "apply":
			replica.Apply([]byte(text))
		case "integer":
			integer, _ := strconv.Atoi(text)
			replica.Apply(integer)
		case "read":
			replica.Read(text)
		case "restore":
			replica.Restore([]byte(text))
		case "role":
			replica.Role(text, 3)
		default:
			replica.Persist()
		}
		fmt.Printf("%s\n", replica.Snapshot())
	}
}
