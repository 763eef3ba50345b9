package main

import (
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime/debug"
)

func fail(http.ResponseWriter, *http.Request) { panic("no entry") }

func main() {
	switch os.Args[1] {
	case "panic":
		fail(nil, nil)
	case "handler":
		http.Get(httptest.NewServer(http.HandlerFunc(fail)).URL)
	case "handled":
		defer func() { log.Printf("request failed: %v\n%s", recover(), debug.Stack()) }()
		fail(nil, nil)
	}
}
