package clusterimport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// compareFacts compares the node with cluster.yaml.
func (h hostComparison) compareFacts() {
	user := cmp.Or(h.base.User, h.all.dir.SSHUser)
	if user != h.node.user {
		h.all.note(h.finding("the PATH, sudo and client certificates were not compared, because the ssh user is %s instead of %s", h.node.user, user))
		h.next.User = user
		h.all.update.baseline.Hosts[h.node.hostname] = h.next
	}

	stated := statedFacts(h.all.dir, h.copied)
	stated[certificatesKey] = certificateItems(h.drilledCertificates())
	for _, f := range comparedFacts {
		switch {
		case f.ofMember && !h.isMember():
		case f.ofMember && f.isGlobal && !h.copied.HasEtcd: // the other members compare it
		case f.ofLogin && user != h.node.user, f.key == clientsKey && len(h.all.failures) > 0:
			h.keepBaselineOf(f)
		case h.compareFact(f, stated[f.key]) == leaveOpen:
			h.keepBaselineOf(f)
		}
	}
}

func (h hostComparison) keepBaselineOf(f fact) {
	delete(h.next.Facts, f.key)
	if before, isRecorded := h.base.Facts[f.key]; isRecorded {
		h.next.Facts[f.key] = before
	}
}

func (h hostComparison) compareFact(f fact, stated []string) decision {
	c := h.all
	before, isRecorded := h.base.Facts[f.key]
	now, isObserved := c.facts[h.node.hostname][f.key]
	if !isObserved {
		h.reportUnobserved(f, isRecorded || (!h.base.exists() && stated != nil))
		return leaveOpen
	}
	if f.key == usersKey {
		before = h.relevantUsers(before)
		stated = h.relevantUsers(stated)
		now.items = h.relevantUsers(now.items)
	}
	assumesAllTools := (f.key == toolsKey || f.key == utilitiesKey) && stated == nil && !isRecorded
	if slices.Equal(stated, now.items) && !assumesAllTools {
		return keepDirectory
	}

	finding := h.finding("%s", f.describe(stated, now.items))
	isUnedited := slices.Equal(before, stated) || (f.isGlobal && c.wasOnAnyHost(f, stated))
	o := originOf(isUnedited, slices.Equal(before, now.items))
	switch {
	case f.key == authKey && c.dir.Auth == layout.UnknownAuth && now.items != nil: // a login has shown the method
		if !c.nodesAgree(f, now) {
			return keepDirectory
		}
		o = neverStated
	case isRecorded && o == byUnknown: // the nodes have differed from each other since the baseline
		if !c.nodesAgree(f, now) {
			c.note(finding)
			return keepDirectory
		}
		o = byNode
	case isRecorded:
	case stated == nil && !f.isAlwaysStated:
		o = neverStated
		value := words.Few(now.items, maxListedItems, len(now.items))
		finding = h.finding("%s was not recorded, and is %s", f.key, cmp.Or(value, "empty"))
	default:
		o = byUnknown
	}

	if f.isGlobal && o != byUser && !c.nodesAgree(f, now) {
		if c.keepsDirectory(byUnknown) {
			return c.decide(byUnknown, finding)
		}
		c.differ(finding, f.disagreementAdvice())
		return leaveOpen
	}
	d := c.decide(o, finding)
	if d == takeNode {
		c.takeFact(f, h.node, now)
	}
	return d
}

const maxListedItems = 5

// reportUnobserved reports a fact that the node has not revealed. That is a failure if it has done so before.
func (h hostComparison) reportUnobserved(f fact, wasObserved bool) {
	finding := h.finding("could not determine %s", f.noun)
	if why := map[string]error{authKey: h.node.authError, versionKey: h.node.versionError}[f.key]; why != nil {
		finding.Text += ": " + why.Error()
	}
	switch {
	case f.isOptional:
	case f.key == authKey && !h.base.exists(): // the import asks the user for this key if etcd's gateway is off
		h.all.note(finding)
	case wasObserved, f.key == versionKey:
		h.all.unread(finding)
	default:
		h.all.note(finding)
	}
}

// relevantUsers omits the users that no file mentions, because personal accounts come and go.
func (h hostComparison) relevantUsers(users []string) []string {
	text := "root etcd " + joinContents(h.node.survey.Files())
	mentioned := userWord.FindAllString(text, -1)
	return slices.DeleteFunc(slices.Clone(users), func(user string) bool { return !slices.Contains(mentioned, user) })
}

var userWord = lazyregexp.New(`[\w./-]+`)

func (c *comparison) wasOnAnyHost(f fact, value []string) bool {
	for _, h := range c.base.Hosts {
		if before, isRecorded := h.Facts[f.key]; isRecorded && slices.Equal(before, value) {
			return true
		}
	}
	return false
}

func (c *comparison) nodesAgree(f fact, value observed) bool {
	for _, facts := range c.facts {
		if other, isObserved := facts[f.key]; isObserved && !slices.Equal(other.items, value.items) {
			return false
		}
	}
	return true
}

func (f fact) disagreementAdvice() string {
	return settingsFile + " has one `" + f.key + "` for all nodes: update it when they agree, or keep it with `--update --prefer directory`"
}

func (c *comparison) takeFact(f fact, n *node, now observed) {
	c.update.setFact(f, n.hostname, now.value)
	if f.key == authKey && n.auth != "" && !c.dir.HasPasswords {
		c.update.set(passwords(c.nodes), "passwords")
	}
}

// describe says how the value on a node differs from the one in the directory.
func (f fact) describe(stated, now []string) string {
	if f.isPrivate {
		return f.noun + " differs from `" + f.key + "`"
	}
	if !f.isList {
		return fmt.Sprintf("%s is %s on the node, and %s in the directory", f.noun, cmp.Or(words.And(now), "none"), cmp.Or(words.And(stated), "none"))
	}

	var parts []string
	if gone := without(stated, now); len(gone) > 0 {
		parts = append(parts, "the node lacks "+words.And(gone))
	}
	if added := without(now, stated); len(added) > 0 {
		parts = append(parts, "only the node has "+words.And(added))
	}
	return f.noun + ": " + strings.Join(parts, "; ")
}

func without(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(item string) bool { return slices.Contains(others, item) })
}
