package salts

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
)

// Known are the salts with which this machine can compare stored checksums.
type Known struct {
	plan    planfile.Salt
	private Private
}

// Read returns the salt of a plan, and the private one in a file. It creates nothing.
func Read(plan planfile.Plan, privateFile string) Known {
	private, _ := ReadPrivate(privateFile) // then every private checksum is foreign
	return Known{plan.Salt(), private}
}

// Same reports whether a stored checksum is of the same input as a plain one.
func (k Known) Same(stored, plain string) bool {
	if IsPrivate(stored) {
		return stored == k.private.Apply(plain)
	}
	return stored == plain || stored == k.plan.Apply(plain)
}

// IsForeign reports whether a stored checksum has another machine's private salt, and so cannot be compared.
func (k Known) IsForeign(stored string) bool {
	return IsPrivate(stored) && !strings.HasSuffix(stored, k.private.suffix())
}

// Differs reports whether a stored checksum is known to be of another input than a plain one.
func (k Known) Differs(stored, plain string) bool {
	if k.IsForeign(stored) {
		return plain == ""
	}
	return !k.Same(stored, plain)
}

// Shown returns a plain checksum as a command shows it that stores no result.
func (k Known) Shown(plain string, isPrivate bool) string {
	if isPrivate {
		return k.private.Apply(plain)
	}
	return k.plan.Apply(plain)
}

// These phrases explain a private salt in messages.
const (
	ForeignProblem = "it ran with another machine's salt"
	ForeignAdvice  = "repeat it here, or " + Help
	Help           = "see `firedrill help salt`"
)
