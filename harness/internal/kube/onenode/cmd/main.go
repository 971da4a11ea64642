package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/onenode"
)

func main() {
	onenode.Main()
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	c, err := onenode.Start(ctx)
	if err != nil {
		return err
	}
	fmt.Printf("export KUBECONFIG=%s %s=%s # until Ctrl-C here\n", c.Kubeconfig, onenode.Running, c.Dir)
	<-ctx.Done()
	return c.Close()
}
