package zkserver

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zkensemble/zookeeper-operator/internal/shellword"
)

const mainClass = "org.apache.zookeeper.server.quorum.QuorumPeerMain"

// JVM describes how to run a server.
type JVM struct {
	Java  string // the java in PATH if empty
	Jars  string // the directory with the server and its libraries
	Flags []string
}

// SmallJVM starts quickly and needs little memory. Tests use it.
func SmallJVM(jars string, flags ...string) JVM {
	return JVM{Jars: jars, Flags: append([]string{"-Xmx128m", "-XX:TieredStopAtLevel=1"}, flags...)}
}

// BenchmarkJVM has the flags that the operator sets, and the [Collector] of a member with this heap.
// The paths may be relative to the current directory.
func BenchmarkJVM(jars, logback string, heapMiB int) (JVM, error) {
	jars, err := filepath.Abs(jars)
	if err != nil {
		return JVM{}, err
	}
	logback, err = filepath.Abs(logback)
	return JVM{Jars: jars, Flags: []string{
		fmt.Sprintf("-Xmx%dm", heapMiB), Collector(heapMiB), "-XX:+ExitOnOutOfMemoryError",
		"-Dlogback.configurationFile=" + logback, "-Djava.net.preferIPv4Stack=true",
	}}, err
}

// Collector returns the flag for the garbage collector of a new member whose heap is 60% of its memory.
func Collector(heapMiB int) string {
	const smallContainerMiB = 750
	if heapMiB*100/60 < smallContainerMiB {
		return "-XX:+UseSerialGC"
	}
	return "-XX:+UseG1GC"
}

// Line returns the command line without a main class. Its last word is the class path.
func (j JVM) Line() []string {
	return slices.Concat([]string{cmp.Or(j.Java, "java")}, j.Flags, []string{"-cp", j.Jars + "/*"})
}

// Command returns the command that runs a server in dir, which contains conf/zoo.cfg.
func (j JVM) Command(ctx context.Context, dir string) *exec.Cmd {
	line := append(j.Line(), mainClass, filepath.Join(dir, "conf/zoo.cfg"))
	command := exec.CommandContext(ctx, line[0], line[1:]...)
	command.Dir = dir
	return command
}

// Script returns a replacement for zkServer.sh, which an agent calls with start-foreground and the path of zoo.cfg.
// It runs the shell commands in setup first. Unlike [StartScript], it adds no JVM flags of its own.
func (j JVM) Script(setup string) string {
	words := j.Line()
	for i, word := range words {
		words[i] = shellword.Quote(word)
	}
	return fmt.Sprintf(`#!/bin/sh
%s
exec %s:"$CLASSPATH" $SERVER_JVMFLAGS $JVMFLAGS %s "$2"
`, setup, strings.Join(words, " "), mainClass)
}
