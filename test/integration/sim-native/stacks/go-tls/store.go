package main

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

var lock sync.Mutex

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func apply(w http.ResponseWriter, r *http.Request) {
	lock.Lock()
	defer lock.Unlock()
	key, value, isWrite := strings.Cut(r.URL.Path[1:], "=")
	if isWrite {
		check(os.WriteFile("new", []byte(value), 0o600))
		check(os.Rename("new", key))
	}
	stored, err := os.ReadFile(key)
	if err != nil {
		stored = []byte("null")
	}
	w.Write(stored)
}

func main() {
	clientPort, peer, primary, certificate, key := os.Args[1], os.Args[2], os.Args[3], os.Args[4], os.Args[5]
	pem, err := os.ReadFile(certificate)
	check(err)
	config := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "store"}
	config.RootCAs.AppendCertsFromPEM(pem)
	client := http.Client{
		Timeout:   500 * time.Millisecond,
		Transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true},
	}
	go func() { check(http.ListenAndServeTLS(peer, certificate, key, http.HandlerFunc(apply))) }()
	check(http.ListenAndServe("127.0.0.1:"+clientPort, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body []byte
		response, err := client.Post("https://"+primary+r.URL.Path, "", nil)
		if err == nil {
			defer response.Body.Close()
			body, err = io.ReadAll(response.Body)
		}
		if err != nil {
			http.Error(w, err.Error(), 500)
			return
		}
		w.Write(body)
	})))
}
