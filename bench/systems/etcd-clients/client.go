// Registers on etcd's JSON gateway.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"sync"
	"syscall"
	"time"
)

type object = map[string]any

type request struct {
	ID      int
	URL     string
	F       string
	Args    []json.RawMessage
	Options struct{ Reads string }
}

type response struct {
	Message  string
	Kvs      []struct{ Value []byte }
	Leader   string
	RaftTerm json.Number
	Header   struct {
		MemberID string `json:"member_id"`
	}
}

var etcd = http.Client{Timeout: 3 * time.Second, Transport: &http.Transport{MaxIdleConnsPerHost: 100}}

func ask(r request, path string, fields object) (answer response, err error) {
	body, _ := json.Marshal(fields)
	got, err := etcd.Post(r.URL+"/v3/"+path, "application/json", bytes.NewReader(body))
	if err != nil {
		return
	}
	defer got.Body.Close()
	if body, err = io.ReadAll(got.Body); err == nil {
		err = json.Unmarshal(body, &answer)
	}
	if err == nil && got.StatusCode != http.StatusOK {
		err = errors.New(answer.Message)
	}
	return
}

func perform(r request) (any, error) {
	switch r.F {
	case "write":
		_, err := ask(r, "kv/put", object{"key": []byte(r.Args[0]), "value": []byte(r.Args[1])})
		return nil, err
	case "read":
		found, err := ask(r, "kv/range", object{"key": []byte(r.Args[0]), "serializable": r.Options.Reads == "serializable"})
		if len(found.Kvs) == 0 {
			return nil, err
		}
		return json.RawMessage(found.Kvs[0].Value), err
	default:
		node, err := ask(r, "maintenance/status", object{})
		role := "follower"
		if node.Leader == node.Header.MemberID {
			role = "leader"
		}
		return object{"role": role, "term": node.RaftTerm}, err
	}
}

func main() {
	var lock sync.Mutex
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	output.Encode(object{"ready": []string{"read", "write", "status"}})
	for {
		var r request
		if input.Decode(&r) != nil {
			return
		}
		go func() {
			reply := object{"id": r.ID}
			if result, err := perform(r); err == nil {
				reply["ok"] = result
			} else if errors.Is(err, syscall.ECONNREFUSED) {
				reply["fail"] = err.Error()
			} else {
				reply["unknown"] = err.Error()
			}
			lock.Lock()
			defer lock.Unlock()
			output.Encode(reply)
		}()
	}
}
