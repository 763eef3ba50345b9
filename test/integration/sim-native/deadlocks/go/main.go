// Responds to GET, and blocks each PUT on a lock.
package main

import (
	"net/http"
	"os"
	"sync"
)

var mutex sync.Mutex

func put() {
	mutex.Lock() // waits
}

func serve(w http.ResponseWriter, r *http.Request) {
	if r.Method == "PUT" {
		put() // calls
	}
	w.Write([]byte("null"))
}

func main() {
	mutex.Lock()
	http.ListenAndServe("127.0.0.1:"+os.Args[1], http.HandlerFunc(serve))
}
