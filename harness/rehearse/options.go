package rehearse

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/encryption"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/secretpath"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Options select the snapshot to rehearse, and the limits that it must meet. A limit of 0 is not checked.
type Options struct {
	Snapshot    string      // a file, a directory or a remote location; see snapshot.Locate
	S3Endpoint  string      // URL of the S3 server; "" means Amazon's
	Credentials Credentials // credentials for the S3 server; if zero, they come from the environment
	Members     int         // the size of the temporary cluster, 1 to 9; 0 means DefaultMembers
	EtcdArgs    []string    // further server flags for every member, "--name=value"
	As          Login       // the etcd user, root by default; without a password, a client certificate is used
	// SkipHashCheck accepts a database without a checksum: the member/snap/db of a data directory.
	SkipHashCheck bool
	// EncryptionConfig is the file of a Kubernetes API server's encryption configuration, to be tested; "" means none.
	EncryptionConfig string
	// MoreEncryptionConfigs are the files of further API servers. Each is tried by itself.
	MoreEncryptionConfigs []string
	// TokenFile has the server token of K3s or RKE2, to be tested; "" means none.
	TokenFile string
	// Kubernetes starts an API server on the restored cluster, and reads every object through it. The program
	// must call process.Main first, on any runtime.
	Kubernetes bool
	// KubernetesBin is the directory that has kube-apiserver; see programs.Find.
	KubernetesBin string
	// Unpacking has the keys for an encrypted backup, and the limit of its size.
	Unpacking Unpacking
	// Member is the name of a member of the cluster whose backup is wanted; "" means any cluster.
	Member string
	// Prefixes are key prefixes that must each match at least one key.
	Prefixes []string
	// Verify is a program that is run with the restored cluster as ETCDCTL_ENDPOINTS; "" means none.
	Verify string
	// ShowOutput reports etcd's reason for an exit, and the last line of a failed Verify, as they are. Otherwise the words that
	// may be the snapshot's data are withheld.
	ShowOutput bool
	// SkipUnidentified lets the rehearsal pass although it skipped a newer file that it could not identify.
	SkipUnidentified bool
	// Random takes any of the snapshots at a location, and not the newest.
	Random  bool
	NoKeys  bool   // name no Kubernetes resource in the checks and the notes
	Version string // firedrill's version

	MaxAge   time.Duration // the maximum age of the newest backup and of its content
	RTO      time.Duration // from the beginning of the fetch until every member serves the same data
	MinKeys  int64         // the least number of keys
	Revision int64         // the least revision

	Progress func(harness.Event) // called for each line of progress, one at a time
}

// DefaultMembers is the default size of the temporary cluster.
const DefaultMembers = 3

// maxMembers is the size of the largest cluster. etcd advises seven at most.
const maxMembers = 9

// Validate returns an error if the options are invalid. If the token file or an encryption configuration is a pipe, which can
// be read only once, these files are left for Run to check.
func (o Options) Validate() error {
	isPipe := func(path string) bool {
		info, err := os.Stat(path)
		return err == nil && !info.Mode().IsRegular() && !info.IsDir()
	}
	if files := append([]string{o.TokenFile, o.EncryptionConfig}, o.MoreEncryptionConfigs...); slices.ContainsFunc(files, isPipe) {
		o.TokenFile = ""
		o.EncryptionConfig = ""
		o.MoreEncryptionConfigs = nil
	}
	_, err := newPlan(o)
	return err
}

// plan holds the values that are derived from the options.
type plan struct {
	encryption encryption.Check
	password   string // the password part of the server token
	hosts      []string
	args       []string // server flags without dashes
}

// newPlan validates the options, and reads the files that they name.
func newPlan(o Options) (plan, error) {
	members := cmp.Or(o.Members, DefaultMembers)
	if err := errors.Join(
		secretpath.Check("token-file", o.TokenFile),
		secretpath.Check("encryption-config", append([]string{o.EncryptionConfig}, o.MoreEncryptionConfigs...)...),
	); err != nil {
		return plan{}, fmt.Errorf("rehearse: %w", err)
	}
	switch {
	case userdir.HasPrivateKey([]byte(o.Unpacking.AgeIdentity)): // the file itself is needed only once there is a backup
		return plan{}, hint.Add(errors.New("rehearse: --age-identity got a private key instead of a path"), "save the key in a file, and pass its path")
	case userdir.HasPrivateKey([]byte(o.Snapshot)), strings.Contains(o.Snapshot, "\n"): // any later error would quote it
		return plan{}, hint.Add(errors.New("rehearse: got the content of a file instead of the snapshot's path"),
			"pass a snapshot file, and the path of its key as --age-identity")
	case o.Snapshot == "":
		return plan{}, hint.Add(errors.New("rehearse: no snapshot was specified"),
			"pass a snapshot file, a directory of snapshots, s3://BUCKET/PREFIX, or rclone:REMOTE:PATH")
	case o.Snapshot == snapshot.StandardInput && o.MaxAge != 0:
		return plan{}, hint.Add(errors.New("rehearse: standard input has no modification time, so --max-age cannot be checked"),
			"omit --max-age, or pass the file's path")
	case strings.Contains(o.Snapshot, "://") && !harness.InS3(o.Snapshot) && !strings.HasPrefix(o.Snapshot, "rclone:"):
		// The location is not repeated, because it may hold a password.
		return plan{}, hint.Add(errors.New("rehearse: the snapshot is neither a path nor an s3:// URL"),
			"pass a snapshot file, a directory of snapshots, s3://BUCKET/PREFIX, or rclone:REMOTE:PATH")
	case o.S3Endpoint != "" && !harness.InS3(o.Snapshot):
		return plan{}, hint.Add(errors.New("rehearse: an S3 endpoint was given, but the snapshot is a path"), "pass s3://BUCKET/PREFIX, or omit the endpoint")
	case members < 1 || members > maxMembers:
		return plan{}, hint.Add(fmt.Errorf("rehearse: a cluster cannot have %d members", members), "set --members to a number from 1 to %d", maxMembers)
	case o.MaxAge < 0 || o.RTO < 0:
		return plan{}, hint.Add(errors.New("rehearse: a time limit is negative"), "pass a duration such as 90s, 15m or 26h")
	case o.MinKeys < 0 || o.Revision < 0:
		return plan{}, hint.Add(errors.New("rehearse: the numbers of keys and revisions cannot be negative"), "pass a positive number, or omit the flag")
	case slices.Contains(o.Prefixes, ""):
		return plan{}, hint.Add(errors.New("rehearse: an --expect-key prefix is empty"), "pass a key prefix, such as /registry/secrets/")
	case o.As.Name == "" && o.As.Password != "":
		return plan{}, hint.Add(errors.New("rehearse: a password was given without a user"), "pass --user NAME:PASSWORD")
	}

	args, err := harness.UserFlags(o.EtcdArgs)
	if err != nil {
		return plan{}, fmt.Errorf("rehearse: %w", err)
	}
	if settings.OpensPlainGateway(args) {
		return plan{}, hint.Add(errors.New("rehearse: other users could read the restored data, because --etcd-arg opens a port without TLS"),
			"omit --listen-client-http-urls")
	}
	p := plan{args: args, hosts: harness.HostNames(1, members)}

	if o.EncryptionConfig != "" || len(o.MoreEncryptionConfigs) > 0 {
		var configs []*encryption.Config
		for _, path := range append([]string{o.EncryptionConfig}, o.MoreEncryptionConfigs...) {
			config, err := encryption.Read(path)
			if err != nil {
				return plan{}, fmt.Errorf("rehearse: %w", err)
			}
			configs = append(configs, config)
		}
		p.encryption = encryption.Check{Config: configs[0], More: configs[1:], OmitResources: o.NoKeys}
	}

	if o.TokenFile != "" {
		text, err := wholefile.Read(o.TokenFile)
		parts := serverToken.FindSubmatch(text)
		if err == nil && parts == nil {
			err = fmt.Errorf("%s must contain exactly one line", o.TokenFile)
		}
		if err != nil {
			return plan{}, hint.Add(fmt.Errorf("rehearse: read --token-file: %w", err),
				"pass a copy of /var/lib/rancher/k3s/server/token or /var/lib/rancher/rke2/server/token")
		}
		p.password = string(parts[1])
	}

	if o.Verify != "" {
		if _, err := exec.LookPath(o.Verify); err != nil {
			return plan{}, hint.Add(fmt.Errorf("rehearse: %w", err), "--verify requires an executable file")
		}
	}
	return p, nil
}

// Query returns how the snapshot is found.
func (o Options) Query() snapshot.Query {
	return snapshot.Query{Random: o.Random, Member: o.Member, Unpacking: snapshot.Unpacking(o.Unpacking), S3: o.s3()}
}

func (o Options) s3() store.Options {
	return store.Options{Endpoint: o.S3Endpoint, Credentials: store.Credentials(o.Credentials)}
}
