package etcdhelp

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Refusal is etcd's reason for refusing a configuration.
type Refusal struct {
	Key    string // "": it is not known
	Reason string
}

// Parser runs etcd with a configuration file, and returns its output: see realhost.Images.EtcdWithConfig.
//
// etcd has no flag that only validates its configuration. So each file gets one deliberately invalid setting, which makes etcd
// exit after it has checked the others: see configFromFile and Validate in server/embed/config.go.
type Parser func(ctx context.Context, config []byte) (string, error)

const (
	// stop is the value of the deliberately invalid setting.
	stop = "firedrill-stops-here"
	// noDirectory would keep etcd from starting even if it accepted stop.
	noDirectory = "/dev/null/" + stop
	maxRefusals = 10
)

// Validated lists the settings that CheckValues checks. etcd validates them without opening a file, which is not true of
// log-outputs, for example.
var Validated = strings.Fields(`listen-peer-urls listen-client-urls listen-client-http-urls listen-metrics-urls
	initial-advertise-peer-urls advertise-client-urls initial-cluster-state heartbeat-interval election-timeout
	log-level logger feature-gates`)

// CheckTypes returns the keys of a configuration file that etcd cannot decode. It stops etcd at listen-peer-urls, which etcd
// parses right after decoding.
func (p Parser) CheckTypes(ctx context.Context, keys map[string]any) ([]Refusal, error) {
	return p.check(ctx, maps.Clone(keys), "listen-peer-urls")
}

// CheckValues returns the settings in Validated that etcd rejects. It stops etcd at auto-compaction-mode, which etcd validates
// after them.
func (p Parser) CheckValues(ctx context.Context, keys map[string]any) ([]Refusal, error) {
	chosen := maps.Clone(keys)
	maps.DeleteFunc(chosen, func(key string, _ any) bool { return !slices.Contains(Validated, key) })
	return p.check(ctx, chosen, "auto-compaction-mode")
}

// check runs etcd repeatedly, and removes the rejected key each time, because etcd reports only its first error.
func (p Parser) check(ctx context.Context, keys map[string]any, stopAt string) (refusals []Refusal, _ error) {
	// etcd ignores the case of a key.
	maps.DeleteFunc(keys, func(key string, _ any) bool {
		return strings.EqualFold(key, stopAt) || strings.EqualFold(key, "data-dir")
	})
	for range maxRefusals {
		file := map[string]any{stopAt: stop, "data-dir": noDirectory}
		maps.Copy(file, keys)
		config, err := json.Marshal(file) // JSON is YAML
		if err != nil {
			return refusals, err
		}
		output, err := p(ctx, config)
		if err != nil || strings.Contains(output, stop) {
			return refusals, err
		}

		reason := reasonIn(output)
		if reason == "" {
			return refusals, fmt.Errorf("etcd printed %q", words.LastLine(output))
		}
		key := keyIn(reason, keys)
		refusals = append(refusals, Refusal{Key: key, Reason: inPlainWords(reason)})
		if key == "" {
			break
		}
		delete(keys, key)
		if key == "heartbeat-interval" || key == "election-timeout" { // etcd would compare the other one with a default
			delete(keys, "heartbeat-interval")
			delete(keys, "election-timeout")
		}
	}
	return refusals, nil
}

// plainReason matches the errors that etcd does not log as JSON. The first form is that of etcd 3.4.
var plainReason = lazyregexp.New(`error verifying flags, (.*)\. See |(unexpected error setting up .*)|^panic: (.*)`)

// reasonIn returns the error with which etcd has exited, or "".
func reasonIn(output string) string {
	for line := range strings.Lines(output) {
		var entry struct{ Error string }
		if json.Unmarshal([]byte(line), &entry) == nil && entry.Error != "" {
			return entry.Error
		}
		if m := plainReason.FindStringSubmatch(line); m != nil {
			return strings.Join(m[1:], "")
		}
	}
	return ""
}

// keyIn returns the first key that an error names, or else the key whose value it quotes, or "".
func keyIn(reason string, keys map[string]any) string {
	for _, word := range strings.FieldsFunc(reason, func(c rune) bool { return strings.ContainsRune(" .:[", c) }) {
		if key := strings.TrimLeft(word, "-"); strings.Contains(key, "-") || strings.Contains(reason, "."+key) {
			if _, given := keys[key]; given {
				return key
			}
		}
	}
	for _, key := range Validated {
		values, _ := keys[key].(string)
		for value := range strings.SplitSeq(values, ",") {
			if value != "" && strings.Contains(reason, value) {
				return key
			}
		}
	}
	return ""
}

var wrongType = lazyregexp.New(`cannot unmarshal (\w+).* into Go struct field \S*\.([\w-]+) of type (\S+)`)

// inPlainWords rewrites the error about a value of the wrong type, which names Go's types.
func inPlainWords(reason string) string {
	m := wrongType.FindStringSubmatch(reason)
	if m == nil {
		return reason
	}
	switch key, kind := m[2], m[3]; {
	case strings.HasPrefix(kind, "[]"):
		return key + " must be a list"
	case kind == "string":
		return key + " must be one string, in quotes"
	case kind == "bool":
		return key + " must be true or false, without quotes"
	case kind == "time.Duration":
		return key + " must be a number of nanoseconds"
	case strings.Contains(kind, "int"):
		return key + " must be a whole number, without quotes or a unit"
	}
	return reason
}
