// Writes its own stack, as Go's runtime sees it, to a file. Some of its calls are inlined.
package main

import (
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"
)

var file *os.File

//go:noinline
func describeCallers() (text string) {
	addresses := make([]uintptr, 32)
	frames := runtime.CallersFrames(addresses[:runtime.Callers(2, addresses)])
	for frame, _ := frames.Next(); strings.HasPrefix(frame.Function, "main."); frame, _ = frames.Next() {
		text += frame.Function + " " + frame.File + ":" + strconv.Itoa(frame.Line) + "\n"
	}
	return text
}

//go:noinline
func write() {
	file.WriteString(describeCallers())
}

func inner() {
	write()
}

func outer() {
	inner()
}

func main() {
	file, _ = os.Create("stack")
	outer()
	println("ready")
	time.Sleep(time.Hour)
}
