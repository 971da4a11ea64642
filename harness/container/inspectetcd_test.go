//go:build linux

package container

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

func TestEachQuestionToEtcdIsAskedOnce(t *testing.T) {
	runs := 0
	var failure error
	run := cacheOutput(func(context.Context, []byte, ...string) (string, error) {
		runs++
		return fmt.Sprint("run ", runs), failure
	})

	for _, step := range []struct {
		name    string
		flag    string
		config  []byte
		failure error
		want    string
	}{
		{name: "a timeout", flag: "--help", failure: context.DeadlineExceeded, want: "run 1"},
		{name: "the command after its timeout", flag: "--help", want: "run 2"},
		{name: "another command", flag: "--version", want: "run 3"},
		{name: "a configuration file", flag: "--help", config: []byte("name: m1"), want: "run 4"},
		{name: "another file", flag: "--help", config: []byte("name: m2"), want: "run 5"},
		{name: "the first file again", flag: "--help", config: []byte("name: m1"), want: "run 4"},
		{name: "the first command again", flag: "--help", want: "run 2"},
	} {
		failure = step.failure
		got, err := run(t.Context(), step.config, step.flag)
		if got != step.want || !errors.Is(err, step.failure) {
			t.Errorf("%s: got %q and the error %v, want %q and %v", step.name, got, err, step.want, step.failure)
		}
	}
}
