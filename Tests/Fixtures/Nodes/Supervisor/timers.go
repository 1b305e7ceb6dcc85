// Prints from several goroutines, with real timers and randomness, and echoes its input.
package main

import (
	"bufio"
	cryptorand "crypto/rand"
	"fmt"
	"math/rand"
	"os"
	"time"
)

func tick(name string) {
	token := make([]byte, 8)
	for {
		time.Sleep(time.Duration(50+rand.Intn(100)) * time.Millisecond)
		cryptorand.Read(token)
		fmt.Printf("tick %s %d %x\n", name, time.Now().UnixNano(), token)
	}
}

func main() {
	rand.Seed(time.Now().UnixNano())
	// Go iterates over a map in a random order.
	for name := range map[string]bool{"a": true, "b": true, "c": true} {
		go tick(name)
	}
	scanner := bufio.NewScanner(os.Stdin)
	for scanner.Scan() {
		line := scanner.Text()
		time.AfterFunc(time.Duration(rand.Intn(20))*time.Millisecond, func() { fmt.Println("echo", line) })
	}
}
