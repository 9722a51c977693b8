// Prints its processors, and during how many of its syncs a goroutine that was ready has run.
package main

import (
	"os"
	"runtime"
	"sync/atomic"
	"time"
)

func main() {
	file, _ := os.Create("log")
	overtaken := 0
	for i := 0; i < 20; i++ {
		var hasRun int32
		go atomic.StoreInt32(&hasRun, 1)
		file.Sync()
		overtaken += int(atomic.LoadInt32(&hasRun))
		time.Sleep(time.Millisecond)
	}
	println(runtime.NumCPU(), overtaken)
	println("ready")
	time.Sleep(time.Hour)
}
