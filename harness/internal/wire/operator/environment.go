//go:build unix

package operator

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// These environment variables are the only link from an operator's program to its drill.
const (
	BastionVariable = "FIREDRILL_BASTION" // the path of the socket
	ByVariable      = "FIREDRILL_BY"      // the author of the commands
)

// nowhere is the invalid endpoint that etcdctl gets while the drill has none. Otherwise etcdctl would default to
// 127.0.0.1:2379, which may be the user's real etcd.
const nowhere = "http://no-endpoint-is-known.invalid:2379"

// Facts are the drill's information for the operator, in the environment. An empty fact becomes an empty variable, so that
// a script under `set -u` can read it. An empty token or backup directory stays unset, because a script would make a wrong
// command or path from it.
type Facts struct {
	Bastion string // the path of the drill's control socket
	By      string // the author of the commands, e.g. the program's name

	Endpoints []string // client URLs for etcdctl on this machine; if empty, an invalid URL is used
	Token     string   // the initial cluster token
	Backups   string   // a directory, or the s3:// URL of a bucket; "": no backups
	S3        *S3      // the drill's own S3 server, if it stores the backups

	// Hosts names the cluster's original hosts and those created since. Each of them is in either Up or Lost. Spares names the
	// hosts that are ready for use.
	Hosts, Up, Lost, Spares []string
	// PeerURLs and ClientURLs map host names to the URLs that the hosts use among themselves.
	PeerURLs, ClientURLs map[string]string
}

// S3 describes an S3 server that the drill runs. Formatting it never reveals the secret key.
type S3 struct{ Endpoint, Region, AccessKey, SecretKey string }

// Format prints a fixed placeholder for every verb.
func (S3) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, "(S3 server)") }

// defaultPath is used if the caller's environment has no PATH.
const defaultPath = "/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin"

// Environment returns the complete environment for an operator's program, such as a runbook, that runs in the workspace d.
// It starts from own, the caller's variables ("NAME=value"), and drops those that refer to another drill, another cluster or
// the caller's working directory. It then sets these variables:
//
//	PATH                         the workspace's bin directory, followed by the caller's PATH
//	ETCDCTL_ENDPOINTS            etcd's client URLs, separated by commas
//	ETCDCTL_CACERT, _CERT, _KEY  the client's TLS files, once Certify has written them
//	KUBECONFIG                   selects the drill's Kubernetes cluster, or an invalid server if there is none
//	FIREDRILL_BASTION            the path of the drill's control socket
//	FIREDRILL_BY                 the name under which the program's commands are recorded
//	FIREDRILL_HOSTS, _HOSTS_UP, _HOSTS_LOST, _SPARES
//	                             host names, separated by spaces
//	FIREDRILL_BACKUPS            the location of the backups, if there are any
//	FIREDRILL_CLUSTER_TOKEN      the initial cluster token, if there is one
//	FIREDRILL_PEER_URL_<host>, FIREDRILL_CLIENT_URL_<host>
//	                             the URLs of each host; a "-" in the host name is written as "_"
//
// If the drill runs an S3 server, that server's address and credentials replace all of the caller's AWS_* variables.
func (d *Desk) Environment(own []string, f Facts) []string { return d.Kit(f).Environment(own) }

// Kit holds the variables that a drill adds to the environment, so that they can be sent to another process, which starts a shell in the
// user's terminal. Its JSON form includes the secrets in Facts.
type Kit struct {
	Bin string            `json:"bin"` // the directory of firedrill, etcdctl and etcdutl
	Set map[string]string `json:"set"` // the variables to set, except PATH
	// Workstation is true if the hosts are system containers. The shell then runs on their workstation instead of this machine.
	Workstation bool `json:"workstation,omitempty"`
	// Greeting describes the cluster to a person who joins a game day.
	Greeting string `json:"greeting,omitempty"`
	// News is the path of a socket on which a join call streams the game day's updates, up to the verdict.
	News string `json:"news,omitempty"`
}

// Kit returns the environment additions for the workspace d and the facts f.
func (d *Desk) Kit(f Facts) Kit {
	set := map[string]string{
		BastionVariable: f.Bastion, ByVariable: f.By,
		"FIREDRILL_HOSTS":      strings.Join(f.Hosts, " "),
		"FIREDRILL_HOSTS_UP":   strings.Join(f.Up, " "),
		"FIREDRILL_HOSTS_LOST": strings.Join(f.Lost, " "),
		"FIREDRILL_SPARES":     strings.Join(f.Spares, " "),
		"ETCDCTL_ENDPOINTS":    cmp.Or(strings.Join(f.Endpoints, ","), nowhere),
		"KUBECONFIG":           filepath.Join(d.dir, kubeconfigFile),
	}
	for name, value := range map[string]string{"FIREDRILL_CLUSTER_TOKEN": f.Token, "FIREDRILL_BACKUPS": f.Backups} {
		if value != "" {
			set[name] = value
		}
	}
	for host, url := range f.PeerURLs {
		set["FIREDRILL_PEER_URL_"+variable(host)] = url
	}
	for host, url := range f.ClientURLs {
		set["FIREDRILL_CLIENT_URL_"+variable(host)] = url
	}
	if d.certs.Load() {
		pki := filepath.Join(d.dir, pkiDir)
		set["ETCDCTL_CACERT"] = filepath.Join(pki, caFile)
		set["ETCDCTL_CERT"] = filepath.Join(pki, certFile)
		set["ETCDCTL_KEY"] = filepath.Join(pki, keyFile)
	}
	if s := f.S3; s != nil {
		set[s3Variable] = s.Endpoint
		set["AWS_ACCESS_KEY_ID"] = s.AccessKey
		set["AWS_SECRET_ACCESS_KEY"] = s.SecretKey
		set["AWS_REGION"] = s.Region
		set["AWS_DEFAULT_REGION"] = s.Region
	}
	return Kit{Bin: filepath.Join(d.dir, binDir), Set: set}
}

// Exports returns the variables in k.Set as POSIX shell commands, one per line: `export NAME='VALUE'`.
func (k Kit) Exports() string {
	var lines strings.Builder
	for _, name := range slices.Sorted(maps.Keys(k.Set)) {
		fmt.Fprintf(&lines, "export %s=%s\n", name, words.SingleQuote(k.Set[name]))
	}
	return lines.String()
}

// s3Variable holds the address of the drill's S3 server, if the drill runs one.
const s3Variable = "AWS_ENDPOINT_URL"

// Environment combines the caller's variables, own, with those of the kit. Desk.Environment describes the result.
func (k Kit) Environment(own []string) []string {
	_, drillHasS3 := k.Set[s3Variable]
	path := defaultPath
	var env []string
	for _, entry := range own {
		name, value, ok := strings.Cut(entry, "=")
		replacedByDrill := drillHasS3 && strings.HasPrefix(name, "AWS_")
		switch {
		case !ok || foreign(name) || replacedByDrill: // drop the variable
		case name == "PATH":
			path = cmp.Or(value, path)
		default:
			env = append(env, entry)
		}
	}
	env = append(env, "PATH="+k.Bin+":"+path)
	for _, name := range slices.Sorted(maps.Keys(k.Set)) {
		env = append(env, name+"="+k.Set[name])
	}
	return env
}

// foreign reports whether an inherited variable must not reach the program: a shell's variables for its directory and
// its last command, another drill's variables, and those that make etcdctl connect to another cluster.
func foreign(name string) bool {
	return slices.Contains([]string{"", "PWD", "OLDPWD", "_"}, name) ||
		strings.HasPrefix(name, "FIREDRILL_") || strings.HasPrefix(name, "ETCDCTL_")
}

// variable converts a host name for use in the name of an environment variable.
func variable(host string) string { return strings.ReplaceAll(host, "-", "_") }
