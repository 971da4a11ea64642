package cli

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	"filippo.io/age"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// addUnpackingFlags adds the flags with which rehearse and extract open a backup.
func addUnpackingFlags(f *pflag.FlagSet, u *snapshot.Unpacking, maxUnpacked *string, skipHashCheck *bool) {
	f.StringVar(&u.AgeIdentity, "age-identity", "", "decrypt an age-encrypted backup with the keys in this `file` (default: ~/"+ageIdentityName+")")
	f.StringVar(&u.DecryptCommand, "decrypt-command", "", "decrypt other backups with this shell `command`, from standard input to standard output, such as 'gpg --decrypt'")
	f.StringVar(maxUnpacked, "max-unpacked", policy.Size(dbsize.DefaultMaxUnpacked).String(), "reject a backup that extracts to more than this `size`")
	f.BoolVar(skipHashCheck, "skip-hash-check", false, "accept a database without a checksum, such as member/snap/db from a data directory")
}

// completeUnpacking sets the limit from --max-unpacked, and the default key.
func completeUnpacking(u *snapshot.Unpacking, maxUnpacked string) error {
	limit, err := policy.ParseSize(maxUnpacked)
	if err != nil {
		return fmt.Errorf("--max-unpacked: %w", err)
	}
	u.MaxBytes = int64(limit)
	if u.AgeIdentity == "" && u.DecryptCommand == "" {
		u.AgeIdentity = defaultAgeIdentity()
	}
	return nil
}

// ageIdentityName is the file in the user's home directory from which the starter runbooks read the private key.
const ageIdentityName = "etcd-backup.key"

// defaultAgeIdentity returns that file, or "" if it has no usable key. The backups may need none.
func defaultAgeIdentity() string {
	home, err := os.UserHomeDir()
	if err != nil {
		return ""
	}
	file := filepath.Join(home, ageIdentityName)
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	text, _ := wholefile.Read(file) // an unreadable file has no key
	if _, err := age.ParseIdentities(bytes.NewReader(text)); err != nil {
		return ""
	}
	return file
}
