package schedule

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

const (
	// UsualMembers is the default cluster size.
	UsualMembers = 3
	maxMembers   = 9
	maxEvents    = 1000
	maxQuoted    = 80 // how many characters of an event an error quotes
)

// fileKeys are the keys of a schedule's file.
var fileKeys = []string{"seed", "members", "aged", "events"}

// Save writes a schedule into a directory. It returns the command that replays it with these flags, which are quoted already.
func Save(s harness.Schedule, dir string, flags []string) (command string, err error) {
	path := filepath.Join(dir, "schedule.yaml")
	if err := os.WriteFile(path, []byte(s.String()), 0o644); err != nil {
		return "", fmt.Errorf("save the schedule: %w", err)
	}
	return strings.Join(append([]string{"firedrill chaos --replay", words.Quote(path)}, flags...), " "), nil
}

// Read is the inverse of harness.Schedule.String. It refuses a schedule that the model or the limits do not allow, and
// names the line.
func Read(file io.Reader, limits Limits) (harness.Schedule, error) {
	s := harness.Schedule{Seed: 1, Members: cmp.Or(limits.Members, UsualMembers)}
	top, err := yamlfile.Read(file)
	switch {
	case err != nil:
		return s, err
	case top == nil:
		return s, withExample(errors.New("the file is empty"))
	case top.Kind != yaml.MappingNode:
		return s, withExample(fmt.Errorf("line %d: a schedule must be a mapping with the keys %s", top.Line, words.And(fileKeys)))
	}
	events := top
	for i := 0; i < len(top.Content); i += 2 {
		key := top.Content[i]
		value := top.Content[i+1]
		if !slices.Contains(fileKeys, key.Value) {
			return s, fmt.Errorf("line %d: unknown key %q; valid keys are %s", key.Line, key.Value, words.And(fileKeys))
		}
		switch key.Value {
		case "seed":
			if s.Seed, err = strconv.ParseInt(value.Value, 10, 64); err != nil {
				return s, fmt.Errorf("line %d: seed must be a whole number, got %q", key.Line, value.Value)
			}
		case "members":
			if s.Members, err = readMembers(value.Value, limits); err != nil {
				return s, fmt.Errorf("line %d: %w", key.Line, err)
			}
		case "aged":
			if err := value.Decode(&s.Aged); err != nil {
				return s, fmt.Errorf("line %d: aged must be true or false, got %q", key.Line, value.Value)
			}
		case "events":
			events = value
		}
	}
	s.Events, err = readEvents(events, NewModel(s.Members), limits)
	return s, err
}

func withExample(err error) error {
	return hint.Add(err, "firedrill chaos --dry-run prints an example schedule")
}

func readMembers(text string, limits Limits) (int, error) {
	switch members, err := strconv.Atoi(text); {
	case err != nil || members < 1 || members > maxMembers:
		return 0, fmt.Errorf("members must be from 1 to %d, got %q", maxMembers, text)
	case limits.Members != 0 && members != limits.Members:
		return 0, hint.Add(fmt.Errorf("members is %d, but the cluster has %d", members, limits.Members), "remove this line to use the cluster's member count")
	default:
		return members, nil
	}
}

func readEvents(list *yaml.Node, m Model, limits Limits) (events []harness.ScheduleEvent, err error) {
	if list.Kind == yaml.ScalarNode && list.Value != "" {
		list = &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{list}}
	}
	if list.Kind != yaml.SequenceNode || len(list.Content) == 0 || len(list.Content) > maxEvents {
		return nil, withExample(fmt.Errorf("line %d: a schedule requires the key events, with a list of 1 to %d events", list.Line, maxEvents))
	}
	for _, item := range list.Content {
		if item.Kind != yaml.ScalarNode || item.Value == "" {
			return nil, hint.Add(fmt.Errorf("line %d: an event must be a single line without a colon", item.Line), syntax)
		}
		e, err := readEvent(item.Value, m, limits)
		if err != nil {
			return nil, fmt.Errorf("line %d: %s: %w", item.Line, words.Clip(item.Value, maxQuoted), err)
		}
		events = append(events, e)
		m = m.After(e)
	}
	return events, nil
}

func readEvent(text string, m Model, limits Limits) (harness.ScheduleEvent, error) {
	e, err := parseEvent(text)
	if err != nil {
		return e, err
	}
	if reason := limits.WhyNot(e.Kind); reason != "" {
		return e, errors.New("the event cannot run here: " + reason)
	}
	return e, m.Check(e)
}
