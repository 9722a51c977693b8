// Porcupine's side of the benchmark, with the models of models.ts. `peer MODEL FILE LIMIT_MS` checks one history
// several times. It prints the verdict, and the processor milliseconds of the first check and of the fastest.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"syscall"
	"time"

	"github.com/anishathalye/porcupine"
)

const repeatForMs = 600

type request struct {
	F     string
	Value struct {
		Records, Body, From, To, Amount int
		Status, Shelf                   int
		Job                             string
		At                              *int
		Token, Fence                    *string
	}
}

// An answer is a list of numbers. It is empty after a timeout.
type answer []int

func (a *answer) UnmarshalJSON(text []byte) error {
	if text[0] != '[' {
		text = []byte("[" + string(text) + "]")
	}
	return json.Unmarshal(text, (*[]int)(a))
}

type stream struct {
	tail, hash int
	token      string
}

func stepStream(state, input, output any) (bool, any) {
	s, in, out := state.(stream), input.(*request), output.(answer)
	if in.F == "read" {
		return out[0] == s.tail && out[1] == s.hash, state
	}
	v := &in.Value
	if (v.At != nil && *v.At != s.tail) || (v.Token != nil && *v.Token != s.token) {
		return len(out) == 0, state
	}
	s.tail += v.Records
	if len(out) > 0 && out[0] != s.tail {
		return false, state
	}
	s.hash = (s.hash*1009 + v.Body) % 2147483647
	if v.Fence != nil {
		s.token = *v.Fence
	}
	return true, s
}

func stepAccounts(state, input, output any) (bool, any) {
	balances, in := state.([5]int), input.(*request)
	if in.F == "read" {
		return balances == *(*[5]int)(output.(answer)), state
	}
	balances[in.Value.From] -= in.Value.Amount
	balances[in.Value.To] += in.Value.Amount
	return true, balances
}

type jobs map[string]int

func stepJobs(state, input, output any) (bool, any) {
	statuses, in, out := state.(jobs), input.(*request), output.(answer)
	before := statuses[in.Value.Job]
	if len(out) > 0 && out[0] != before {
		return false, state
	}
	if in.F == "read" || in.Value.Status != before+1 {
		return true, state
	}
	next := make(jobs, len(statuses)+1)
	for job, status := range statuses {
		next[job] = status
	}
	next[in.Value.Job] = in.Value.Status
	return true, next
}

func areJobsEqual(a, b any) bool {
	first, second := a.(jobs), b.(jobs)
	for job, status := range first {
		if second[job] != status {
			return false
		}
	}
	return len(first) == len(second)
}

type shelf struct {
	item              string
	stock, deliveries int
}

type shelves [500]shelf

func initShelves() any {
	all := new(shelves)
	for at := range all {
		all[at].item = fmt.Sprint("item-", at)
	}
	return all
}

func stepShelves(state, input, output any) (bool, any) {
	all, in, out := state.(*shelves), input.(*request), output.(answer)
	if len(out) > 0 && out[0] != all[in.Value.Shelf].stock {
		return false, state
	}
	if in.F == "read" {
		return true, state
	}
	next := *all
	next[in.Value.Shelf].stock += in.Value.Amount
	next[in.Value.Shelf].deliveries++
	return true, &next
}

var models = map[string]porcupine.Model{
	"stream":      {Init: func() any { return stream{} }, Step: stepStream},
	"accounts":    {Init: func() any { return [5]int{1000, 1000, 1000, 1000, 1000} }, Step: stepAccounts},
	"jobs":        {Init: func() any { return jobs{} }, Step: stepJobs, Equal: areJobsEqual},
	"jobs-in-map": {Init: func() any { return jobs{} }, Step: stepJobs, Equal: areJobsEqual},
	"shelves":     {Init: initShelves, Step: stepShelves, Equal: func(a, b any) bool { return *a.(*shelves) == *b.(*shelves) }},
}

var verdicts = map[porcupine.CheckResult]string{
	porcupine.Ok:      "pass",
	porcupine.Illegal: "violation",
	porcupine.Unknown: "unknown",
}

func requireSuccess(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func readHistory(path string) (history []porcupine.Operation) {
	text, err := os.ReadFile(path)
	requireSuccess(err)
	var records []struct {
		Input        *request
		Output       answer
		Call, Return int64
	}
	requireSuccess(json.Unmarshal(text, &records))
	for _, r := range records {
		if r.Return == 0 {
			r.Return = math.MaxInt64
		}
		history = append(history, porcupine.Operation{Input: r.Input, Output: r.Output, Call: r.Call, Return: r.Return})
	}
	return history
}

func measureProcessorMs() float64 {
	var usage syscall.Rusage
	requireSuccess(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e6
}

func main() {
	history := readHistory(os.Args[2])
	limit, err := time.ParseDuration(os.Args[3] + "ms")
	requireSuccess(err)
	var result porcupine.CheckResult
	var first, fastest, total float64
	for total < repeatForMs {
		before := measureProcessorMs()
		result = porcupine.CheckOperationsTimeout(models[os.Args[1]], history, limit)
		ms := measureProcessorMs() - before
		if total == 0 {
			first, fastest = ms, ms
		}
		fastest = math.Min(fastest, ms)
		total += ms
	}
	fmt.Println(verdicts[result], first, fastest)
}
