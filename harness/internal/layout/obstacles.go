package layout

import (
	"errors"
	"fmt"
	"strings"
)

// Obstacles is an error that lists all configuration problems ("obstacles") that prevent a drill from using a cluster's files.
type Obstacles struct {
	List []error
	// Cluster is the partly valid cluster, for use in a dry run only. It is nil if the files do not show how a member's etcd is
	// started.
	Cluster *Cluster

	hostnames  []string // the nodes' names, used to merge a problem that several nodes share
	ofSettings int      // how many obstacles, at the start of List, are mistakes in cluster.yaml
}

// Add adds errors to the list, skipping nil and duplicates. It splits errors created by errors.Join.
func (o *Obstacles) Add(errs ...error) {
	for _, err := range errs {
		if err == nil {
			continue
		}
		if parts := partsOf(err); parts != nil {
			o.Add(parts...)
		} else {
			o.addOnce(err)
		}
	}
}

// partsOf returns the errors that errors.Join has joined, or nil for any other error.
func partsOf(err error) []error {
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok || errors.Join(joined.Unwrap()...).Error() != err.Error() {
		return nil
	}
	return joined.Unwrap()
}

// maxListed is how many obstacles an error lists.
const maxListed = 30

func (o *Obstacles) Error() string {
	if len(o.List) == 1 {
		return o.List[0].Error()
	}
	var text strings.Builder
	fmt.Fprintf(&text, "the cluster has %d configuration problems:", len(o.List))
	for _, err := range o.List[:min(len(o.List), maxListed)] {
		text.WriteString("\n- " + strings.ReplaceAll(err.Error(), "\n", "\n  "))
	}
	if more := len(o.List) - maxListed; more > 0 {
		fmt.Fprintf(&text, "\n- and %d more", more)
	}
	if o.ofSettings > 0 && o.ofSettings < len(o.List) {
		text.WriteString("\nFix " + settingsFile + " first: its invalid keys were ignored, which may cause other problems.")
	}
	return text.String()
}

func (o *Obstacles) Unwrap() []error { return o.List }

// AllowsDryRun tells the command line whether a dry run can go on, and look for further problems.
func (o *Obstacles) AllowsDryRun() bool { return o.Cluster != nil }

// Obstruct adds an obstacle to a cluster that has been read.
func (c *Cluster) Obstruct(err error) {
	if c.Obstacles == nil {
		c.Obstacles = &Obstacles{Cluster: c}
	}
	c.Obstacles.Add(err)
}

// endWith adds an obstacle after which nothing more can be read, and returns all obstacles.
func (o *Obstacles) endWith(err error) error {
	o.Add(err)
	o.Cluster = nil
	return o
}
