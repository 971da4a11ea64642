package drillclient

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// completionLimit is how long the Tab key may wait for the names of hosts.
const completionLimit = 2 * time.Second

// hosts returns the hosts of the drill that this process runs in, or nil if it does not answer.
func hosts(ctx context.Context) []bastion.Host {
	socket := os.Getenv(realstep.SocketVariable)
	if socket == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, completionLimit)
	defer cancel()
	call := bastion.Call{By: bastion.ByCompletion, Verb: bastion.List, Args: []string{bastion.OptionJSON}}
	var answer bytes.Buffer
	if code, err := bastion.Do(ctx, socket, call, harness.Streams{Out: &answer}); code != 0 || err != nil {
		return nil
	}
	var all []bastion.Host
	if err := json.Unmarshal(answer.Bytes(), &all); err != nil {
		return nil
	}
	return all
}

// completeHosts completes the first n arguments as host names.
func completeHosts(n int) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) >= n {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		var names []string
		for _, h := range hosts(c.Context()) {
			if !slices.Contains(args, h.Name) {
				names = append(names, cobra.CompletionWithDesc(h.Name, string(h.Power)))
			}
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
}

// completeCopy completes the arguments of cp: hosts, with a colon, and local files.
func completeCopy(c *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
	if len(args) >= 2 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	if strings.ContainsAny(word, "/.:") {
		return nil, cobra.ShellCompDirectiveDefault
	}
	var names []string
	for _, h := range hosts(c.Context()) {
		if name := h.Name + ":"; strings.HasPrefix(name, word) {
			names = append(names, cobra.CompletionWithDesc(name, string(h.Power)))
		}
	}
	return names, cobra.ShellCompDirectiveNoSpace
}
