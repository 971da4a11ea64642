// Command firedrill breaks a real etcd cluster, recovers it, and verifies the result. Package harness/cli implements it.
package main

import (
	"embed"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/cli"
)

//go:embed manual/*.md manual/reference/*.md
var manual embed.FS

func main() {
	if !cli.RunHostProgram(os.Args) {
		os.Exit(cli.Main(os.Args[1:], manual))
	}
}
