package planfile

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/yamlfile"
)

// Disaster is one entry of a plan.
type Disaster struct {
	Name     string
	Place    string             // its file and line
	Settings map[string]Setting // by key, with those of the file's top
}

// Setting has the values of one key.
type Setting struct {
	Values   []string
	Place    string
	FromFlag bool // the values are not from the file

	written []string // with the paths as the file has them
}

// Digest identifies the disasters of a plan with their settings.
func Digest(disasters []Disaster) string {
	sum := sha256.New()
	for _, d := range disasters {
		for _, key := range slices.Sorted(maps.Keys(d.Settings)) {
			fmt.Fprintf(sum, "%s %s %q\n", d.Name, key, d.Settings[key].written)
		}
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}

// Reader reads a plan.
type Reader struct {
	Path      string
	Disasters []string // the names that it may have
	Clusters  []string // the values of cluster that are not paths

	// ValidateHazard returns an error for a wrong value of accept-hazard.
	ValidateHazard func(name string) error
}

// Read returns the disasters in the order of the file. Each has a runbook.
func (r Reader) Read() ([]Disaster, error) {
	f, err := os.Open(r.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, hint.Add(fmt.Errorf("there is no %s", r.Path), "firedrill init writes an example, and --plan names another file")
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	top, err := yamlfile.Read(f)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", r.Path, err)
	}
	disasters, err := r.readTop(top)
	if err == nil && len(disasters) == 0 {
		err = hint.Add(fmt.Errorf("%s has no disaster", r.Path), "add one, such as `disasters: {quorum-lost: {runbook: restore.sh}}`")
	}
	return disasters, err
}

func (r Reader) readTop(top *yaml.Node) (disasters []Disaster, err error) {
	entries, err := r.entries(top)
	if err != nil {
		return nil, err
	}
	var listed []entry
	if at := slices.IndexFunc(entries, func(e entry) bool { return e.key == disastersKey }); at >= 0 {
		if listed, err = r.entries(entries[at].value); err != nil {
			return nil, err
		}
		entries = slices.Delete(entries, at, at+1)
	}
	shared := map[string]Setting{}
	if err := r.readSettings(entries, append([]string{disastersKey}, option.PlanKeys(option.Top)...), shared); err != nil {
		return nil, err
	}
	for _, e := range listed {
		d, err := r.readDisaster(e, shared)
		if err != nil {
			return nil, err
		}
		disasters = append(disasters, d)
	}
	return disasters, nil
}

func (r Reader) readDisaster(e entry, shared map[string]Setting) (Disaster, error) {
	d := Disaster{Name: e.key, Place: e.place, Settings: maps.Clone(shared)}
	if !slices.Contains(r.Disasters, d.Name) {
		return d, fmt.Errorf("%s: %w", d.Place, usage.Unknown("disaster", d.Name, r.Disasters, "the disasters are "+strings.Join(r.Disasters, ", ")))
	}
	entries, err := r.entries(e.value)
	if err != nil {
		return d, err
	}
	if err := r.readSettings(entries, option.PlanKeys(option.Disaster), d.Settings); err != nil {
		return d, err
	}
	if _, ok := d.Settings["runbook"]; !ok {
		return d, hint.Add(fmt.Errorf("%s: %s has no runbook", d.Place, d.Name), "add `runbook: FILE` below it, or remove it")
	}
	return d, nil
}

func (r Reader) readSettings(entries []entry, known []string, into map[string]Setting) error {
	for _, e := range entries {
		switch {
		case slices.Contains(known, e.key):
		case option.Named(e.key).Plan == option.Top:
			return hint.Add(fmt.Errorf("%s: %s is the same for all disasters", e.place, e.key), "move it to the top of the file")
		case option.Named(e.key).Plan == option.Disaster:
			return hint.Add(fmt.Errorf("%s: %s belongs to one disaster", e.place, e.key), "indent it below that disaster")
		default:
			return fmt.Errorf("%s: %w", e.place, usage.Unknown("key", e.key, known, "the keys here are "+strings.Join(known, ", ")))
		}
		values, err := r.values(e)
		if err != nil {
			return err
		}
		s := Setting{Place: e.place, written: values}
		for _, value := range values {
			s.Values = append(s.Values, r.resolve(e.key, value))
		}
		if option.Named(e.key).Is(option.AddsUp) {
			s.Values = slices.Concat(into[e.key].Values, s.Values)
			s.written = slices.Concat(into[e.key].written, s.written)
		}
		into[e.key] = s
	}
	return nil
}

// values returns the value or the list of a key, as it is written.
func (r Reader) values(e entry) (values []string, err error) {
	items := []*yaml.Node{e.value}
	if e.value.Kind == yaml.SequenceNode {
		items = e.value.Content
	} else if e.value.ShortTag() == "!!null" {
		return nil, nil
	}
	for _, item := range items {
		if item.Kind != yaml.ScalarNode {
			return nil, hint.Add(fmt.Errorf("%s: %s takes a value or a list of values", r.place(item), e.key), "write each as for --%s, and quote one that has a colon or a brace", e.key)
		}
		if e.key == AcceptHazard {
			if err := r.ValidateHazard(item.Value); err != nil {
				return nil, fmt.Errorf("%s: %w", r.place(item), err)
			}
		}
		values = append(values, item.Value)
	}
	return values, nil
}

// resolve returns a relative path as it is reached from the working directory.
func (r Reader) resolve(key, value string) string {
	dir, isBuiltIn := filepath.Dir(r.Path), key == "cluster" && slices.Contains(r.Clusters, value)
	if !option.Named(key).Is(option.Path) || isBuiltIn || dir == "." || filepath.IsAbs(value) || strings.TrimSpace(value) == "" {
		return value
	}
	if value = filepath.Join(dir, value); key == "cluster" && filepath.IsLocal(value) {
		return "./" + value // it may be called kubeadm
	}
	return value
}

// entry is a key with its value.
type entry struct {
	key, place string
	value      *yaml.Node
}

// entries returns the keys of a mapping.
func (r Reader) entries(n *yaml.Node) (entries []entry, err error) {
	if n == nil || n.ShortTag() == "!!null" {
		return nil, nil
	}
	if n.Kind != yaml.MappingNode {
		return nil, hint.Add(fmt.Errorf("%s: keys with their values are wanted here", r.place(n)), "firedrill test --help shows an example")
	}
	for pair := range slices.Chunk(n.Content, 2) {
		entries = append(entries, entry{key: pair[0].Value, place: r.place(pair[0]), value: pair[1]})
	}
	return entries, nil
}

func (r Reader) place(n *yaml.Node) string { return fmt.Sprintf("%s, line %d", r.Path, n.Line) }
