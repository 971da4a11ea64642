package runtimes

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/process"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// EtcdBin is the value of --etcd-bin, as a comma-separated list. The first plain directory applies to all hosts, HOST=DIR
// overrides it for one host, and a second plain directory contains the version to upgrade to.
type EtcdBin string

func (b *EtcdBin) String() string { return string(*b) }

// Type is "list", so that the configuration file may give several values.
func (*EtcdBin) Type() string { return "list" }

// Replace replaces all values.
func (b *EtcdBin) Replace(values []string) error {
	*b = EtcdBin(strings.Join(values, ","))
	return nil
}

// Set adds the value of one --etcd-bin.
func (b *EtcdBin) Set(value string) error {
	if strings.TrimSpace(value) == "" {
		return errors.New("the value is empty")
	}
	more := EtcdBin(strings.TrimPrefix(string(*b)+","+value, ","))
	seen := map[string]int{}
	for _, part := range more.parts() {
		seen[part.host]++
		switch {
		case part.dir == "":
			return errors.New("the directory is missing: pass DIR or m2=DIR")
		case part.host != "" && seen[part.host] > 1:
			return fmt.Errorf("two directories are specified for %s", part.host)
		case seen[part.host] > 2:
			return errors.New("at most two directories can apply to all hosts: the initial etcd and the upgrade target")
		}
	}
	*b = more
	return nil
}

// hostDir is the directory with the etcd of a host, or of all hosts if host is "".
type hostDir struct{ host, dir string }

var onHost = lazyregexp.New(`^(m[1-9][0-9]*)=(.*)$`)

func (b EtcdBin) parts() (parts []hostDir) {
	if _, err := os.Stat(string(b)); err == nil { // the directory name may contain a comma
		return []hostDir{{dir: string(b)}}
	}
	for part := range strings.SplitSeq(string(b), ",") {
		of := hostDir{dir: part}
		if m := onHost.FindStringSubmatch(part); m != nil {
			of = hostDir{m[1], m[2]}
		}
		parts = append(parts, of)
	}
	return parts
}

// Single returns an error if there is a second directory for all hosts.
func (b EtcdBin) Single() error {
	if o := b.options(true); o.UpgradeTo != "" {
		return hint.Add(fmt.Errorf("--etcd-bin specifies two directories for all hosts, %s and %s, but no drill upgrades etcd", o.EtcdBin, o.UpgradeTo),
			"pass one directory; use --etcd-bin m2=DIR to run a different etcd on one host")
	}
	return nil
}

// same returns an error unless all hosts get the same etcd, as --cluster requires.
func (b EtcdBin) same() error {
	if parts := b.parts(); len(parts) > 1 || parts[0].host != "" {
		return hint.Add(fmt.Errorf("with --cluster all hosts must run the same etcd, but --etcd-bin is %s", b), "pass one directory")
	}
	return nil
}

// options returns the settings of the process runtime. Without an upgrade, the last plain directory wins, because a sweep from
// an earlier firedrill release may have stored two.
func (b EtcdBin) options(upgrade bool) process.Options {
	on := map[string]string{}
	o := process.Options{EtcdOn: &on}
	for _, of := range b.parts() {
		switch {
		case of.host != "":
			on[of.host] = of.dir
		case o.EtcdBin == "" || !upgrade:
			o.EtcdBin = of.dir
		default:
			o.UpgradeTo = of.dir
		}
	}
	return o
}

// Fits returns an error unless the directories suit the scenario. An upgrade needs two versions of etcd, one minor version
// apart, and cannot share a command with other scenarios.
func (b EtcdBin) Fits(sc harness.Scenario, upgrade bool) error {
	o := b.options(upgrade)
	switch {
	case !sc.TwoVersions && o.UpgradeTo == "":
		return nil
	case !sc.TwoVersions:
		return hint.Add(fmt.Errorf("%s does not upgrade etcd, but --etcd-bin specifies two directories for all hosts", sc.Name),
			"run the upgrade scenarios in a separate command")
	case o.UpgradeTo == "":
		return hint.Add(fmt.Errorf("%s requires two versions of etcd, the old version first", sc.Name),
			"`make etcd VERSION=3.5.36` and `make etcd VERSION=3.6.17` build them; then: firedrill run %s --etcd-bin bin/etcd-3.5.36 --etcd-bin bin/etcd-3.6.17", sc.Name)
	}
	from, err := minorIn(o.EtcdBin)
	if err != nil {
		return err
	}
	to, err := minorIn(o.UpgradeTo)
	if err == nil && to != from+1 {
		err = hint.Add(fmt.Errorf("%s cannot upgrade from etcd 3.%d to 3.%d", sc.Name, from, to),
			"etcd is upgraded by one minor version at a time: --etcd-bin OLD --etcd-bin NEW")
	}
	return err
}

var minorVersion = lazyregexp.New(`^etcd Version: 3\.(\d+)\.`)

// minorIn returns the minor version of the etcd in a directory: 6 for 3.6.17.
func minorIn(dir string) (int, error) {
	path, err := filepath.Abs(filepath.Join(dir, "etcd"))
	if err != nil {
		return 0, err
	}
	out, err := exec.CommandContext(context.Background(), path, "--version").Output()
	if err != nil {
		return 0, hint.Add(fmt.Errorf("query the version of %s: %w", path, err), "`make etcd VERSION=3.6.17` builds bin/etcd-3.6.17")
	}
	m := minorVersion.FindSubmatch(out)
	if m == nil {
		return 0, fmt.Errorf("%s is not etcd 3: its version output is %q", path, out)
	}
	return strconv.Atoi(string(m[1]))
}
