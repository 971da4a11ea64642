package main

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// shard is a part of the drills that a command asks for; the others are for other machines. The zero value is all
// of them.
type shard struct{ number, of int }

// Set, String and Type are those of a pflag.Value.
func (s *shard) Set(text string) error {
	number, of, _ := strings.Cut(text, "/")
	n, notNumber := strconv.Atoi(number)
	all, notCount := strconv.Atoi(of)
	if notNumber != nil || notCount != nil || n < 0 || n > all || all < 1 {
		return fmt.Errorf("it must be K/N with K from 1 to N, such as 2/5 for the second of five")
	}
	if n == 0 { // Kubernetes counts the pods of a Job from 0
		n = all
	}
	*s = shard{n, all}
	return nil
}

func (s *shard) String() string {
	if s.of == 0 {
		return ""
	}
	return fmt.Sprintf("%d/%d", s.number, s.of)
}

func (*shard) Type() string { return "K/N" }

// shardOf returns the shard that a drill is in; both count from 1. Related scenarios follow each other in the catalogue
// and take about as long, so the drills are dealt out like cards.
func shardOf(drill, shards int) int { return (drill-1)%shards + 1 }

// choose returns the jobs of the shard.
func (s shard) choose(jobs []job) ([]job, error) {
	if s.of > len(jobs) {
		return nil, hint.Add(fmt.Errorf("--shard %s: %d drills cannot be split into %d shards", &s, len(jobs), s.of), "no shard may be empty")
	}
	var chosen []job
	for i, j := range jobs {
		if s.of == 0 || shardOf(i+1, s.of) == s.number {
			chosen = append(chosen, j)
		}
	}
	return chosen, nil
}
