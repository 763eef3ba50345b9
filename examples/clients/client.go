// A Dissent client: one JSON operation per line on stdin, one outcome per line on stdout. Adapt execute to your service.
package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
)

type operation struct {
	F, Key string
	Value  json.RawMessage
}

type outcome = map[string]any

var client = http.Client{Transport: &http.Transport{}} // Ignores HTTP_PROXY.

func execute(op operation) outcome {
	method := map[string]string{"read": "GET", "write": "PUT", "delete": "DELETE"}[op.F]
	if op.F == "delete" {
		op.Value = nil
	}
	address := "http://" + os.Args[1] + ":" + os.Args[2] + "/kv/" + url.PathEscape(op.Key)
	request, _ := http.NewRequest(method, address, bytes.NewReader(op.Value))
	response, err := client.Do(request)
	if err != nil { // It may have taken effect.
		return outcome{"type": "info", "error": err.Error()}
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch status := response.StatusCode; {
	case status == 421 || status == 503: // Not executed, so another node may be tried.
		return outcome{"type": "fail", "error": response.Status, "retry": true}
	case status == 404 && op.F != "write", status < 300 && op.F != "read":
		return outcome{"type": "ok", "value": nil}
	case status < 300 && err == nil && json.Valid(body):
		return outcome{"type": "ok", "value": json.RawMessage(body)}
	}
	return outcome{"type": "info", "error": response.Status + ": " + string(body)}
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for op := (operation{}); in.Decode(&op) == nil; op = (operation{}) {
		out.Encode(execute(op))
	}
}
