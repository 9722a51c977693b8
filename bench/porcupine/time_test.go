// How long Porcupine takes for the etcd logs of its own tests. bench/etcd.ts builds and runs it.

package porcupine

import (
	"fmt"
	"os"
	"syscall"
	"testing"
)

func processorMs() float64 {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e6
}

func TestTime(t *testing.T) {
	var logs [][]Event
	for number := 0; number <= 102; number++ {
		file := fmt.Sprintf("test_data/jepsen/etcd_%03d.log", number)
		if _, err := os.Stat(file); err == nil && number != 95 {
			logs = append(logs, parseJepsenLog(file))
		}
	}
	for round := 0; round < 5; round++ {
		before := processorMs()
		for _, events := range logs {
			CheckEvents(etcdModel, events)
		}
		fmt.Printf("%d logs: %.0f ms\n", len(logs), processorMs()-before)
	}
}
