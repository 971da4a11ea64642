package userdir

import (
	"crypto/sha256"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// Checksum returns a SHA-256 of the chosen files. It covers only what Git keeps: names, contents and whether a file is
// executable. So two checkouts of one commit have the same checksum.
func (c Copy) Checksum(chosen func(name string) bool) (string, error) {
	sum := sha256.New()
	for _, f := range c.Files {
		isDirectory := f.Mode.IsDir() && f.Link == ""
		if isDirectory || temporaryFile.MatchString(f.Name) || !chosen(f.Name) {
			continue
		}
		if f.Link != "" {
			fmt.Fprintf(sum, "%q %q\n", f.Name, f.Link)
			continue
		}
		content, err := c.Read(f.Name)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(sum, "%q %t %x\n", f.Name, f.Mode&0o100 != 0, sha256.Sum256(content))
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}

// temporaryFile matches the files that editors, Python, Ansible and macOS leave in a directory.
var temporaryFile = lazyregexp.New(`(~|\.sw[op]|\.retry)$|(^|/)(\.DS_Store$|__pycache__/)`)
