//go:build ignore

// A client for Ordeal. Each line of input is a request; each gets one line in reply, in any order.
// The build constraint keeps it out of your own build. Ordeal starts it with "go run".
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"syscall"
	"time"
)

type object = map[string]any

type request struct {
	ID   int
	URL  string
	F    string
	Args []any
}

var store = http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 100}}

// A key that was never written must be read as null.
func perform(r request) (*http.Response, error) {
	url := fmt.Sprint(r.URL, "/", r.Args[0])
	switch r.F {
	case "write":
		return call("PUT", url, object{"value": r.Args[1]})
	case "cas":
		return call("PUT", url, object{"expected": r.Args[1], "value": r.Args[2]})
	default:
		return call("GET", url, nil)
	}
}

func call(method, url string, change object) (*http.Response, error) {
	var body []byte
	if change != nil {
		body, _ = json.Marshal(change)
	}
	outgoing, _ := http.NewRequest(method, url, bytes.NewReader(body))
	response, err := store.Do(outgoing)
	if err == nil && response.Request.Method != method {
		response.Body.Close()
		return nil, fmt.Errorf("a redirect turned %s into GET; only 307 and 308 keep the method", method)
	}
	return response, err
}

func readResult(response *http.Response) (json.RawMessage, error) {
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("HTTP %d: %s", response.StatusCode, body)
	}
	return body, err
}

func answer(r request) object {
	var result json.RawMessage
	reply := object{"id": r.ID}
	response, err := perform(r)
	if err == nil {
		reply["node"] = response.Request.URL.String() // Who answered, after any redirects.
		result, err = readResult(response)
	}
	switch {
	case err == nil:
		reply["ok"] = result
	case errors.Is(err, syscall.ECONNREFUSED):
		reply["fail"] = err.Error() // It surely did not happen.
	default:
		reply["unknown"] = err.Error() // It may have happened.
	}
	return reply
}

func main() {
	var lock sync.Mutex
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	output.Encode(object{"ready": []string{"read", "write", "cas"}})
	for {
		var r request
		if input.Decode(&r) != nil {
			return
		}
		go func() {
			reply := answer(r)
			lock.Lock()
			defer lock.Unlock()
			output.Encode(reply)
		}()
	}
}
