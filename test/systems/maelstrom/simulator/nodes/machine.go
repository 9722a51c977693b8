// Small programs that depend on the machine beneath Go's runtime. The first argument chooses one.
package main

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"
	"time"
)

func main() {
	rest := os.Args[2:]
	switch os.Args[1] {
	case "become":
		panic(syscall.Exec(rest[0], rest, os.Environ()))
	case "launch":
		child := exec.Command(rest[0], rest[1:]...)
		child.Stdin, child.Stdout = os.Stdin, os.Stdout
		child.Run()
		eachLine(func() { fmt.Println("launcher") })
	case "sync":
		processors, _ := strconv.Atoi(rest[0])
		runtime.GOMAXPROCS(processors)
		file, _ := os.Create("synced")
		go fmt.Println("meanwhile")
		file.Sync()
		fmt.Println("synced")
	case "race":
		count := 0
		eachLine(func() {
			id := count + 1
			fmt.Fprintln(os.Stderr, "gives out", id)
			count = id
			fmt.Println(id)
		})
	case "collect":
		collect()
	}
}

func eachLine(handle func()) {
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		go handle()
	}
}

// The threads of the garbage collector wait for each other without calling the kernel.
func collect() {
	blocks := make(chan []byte)
	for worker := 0; worker < 8; worker++ {
		go func() {
			for size := 1; ; size++ {
				blocks <- make([]byte, 20*size)
				if size%50 == 0 {
					time.Sleep(time.Millisecond)
				}
			}
		}()
	}
	for count := 1; count <= 8000; count++ {
		if block := <-blocks; count%100 == 0 {
			fmt.Println(len(block))
		}
	}
}
