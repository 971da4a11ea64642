package clusterimport

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// jobClient is a backup job as a client of etcd. An import runs no job, so it tries what the job's files literally say.
type jobClient struct {
	name, user string
	files      []layout.File // of a cron file, only the job's own lines
}

// mentions reports whether the job's files have one of these words, in any case.
func (j jobClient) mentions(all ...string) bool {
	text := strings.ToLower(joinContents(j.files))
	return slices.ContainsFunc(all, func(word string) bool { return strings.Contains(text, word) })
}

// tryJobs tries the key and the login of each backup job. It must run after findAuth.
func (n *node) tryJobs() {
	for _, j := range n.jobClients {
		files := cmp.Or(certificatesIn(j.files)...)
		n.tryKey(j, files.ClientKey)
		if n.auth == "" {
			continue
		}

		subject := "the login of the backup job " + j.name
		switch isConclusive, err := n.tryLogin(j, files); {
		case err == nil:
			n.note("%s to etcd works", subject)
		case isConclusive && isRefusal(err):
			n.refuse("etcd refuses %s: %v", subject, err)
		default:
			n.doubt("could not try %s to etcd: %v", subject, err)
		}
	}
}

// tryKey finds out whether the job's user can read its key. If not, a drill gives the key to its real owner.
func (n *node) tryKey(j jobClient, key string) {
	if !isPath(key) {
		return
	}
	c := cmp.Or(n.certificateWith(key), &layout.Certificate{}) // a key of etcd has no entry
	mayGainAccess := j.mentions("sudo ", "docker ", "group=", "groups=", "capabilities=", "execstart=+", "execstart=!")
	if j.user == "root" || mayGainAccess {
		c.Owner = ""
		return
	}

	switch a, _ := n.shell.try(testReadableBy, j.user, key); a.text() {
	case "yes":
		c.Owner = ""
	case "no":
		n.refuse("the backup job %s runs as %s, who cannot read its key %s", j.name, j.user, key)
		c.Owner = n.shell.ask(showOwner, cmp.Or(n.shell.ask(resolvePath, key), key))
		if c.Owner == j.user || !layout.IsUserName(c.Owner) { // the obstacle may be a directory
			c.Owner = "root"
		}
	default:
		n.doubt("could not determine whether %s can read %s, the key of the backup job %s: %s", j.user, key, j.name, words.LastLine(a.complaint))
	}
}

// tryLogin lists the roles as the job, which like a snapshot requires the role root. Without a literal password, a refusal is not
// conclusive, because the job may get one in another way.
func (n *node) tryLogin(j jobClient, files harness.TLSFiles) (isConclusive bool, err error) {
	if own, err := url.Parse(n.member.ClientURL); err != nil || (j.mentions("endpoints") && !j.mentions(":"+own.Port())) {
		return false, errors.New("it may use another etcd")
	}
	login, err := n.loginOf(j)
	if err != nil {
		return false, err
	}
	if login == "" && (files.ClientCert == "" || j.mentions("--user", "etcdctl_user")) {
		return false, errors.New("its files have no literal NAME:PASSWORD")
	}
	_, err = n.runEtcdctl(listRoles, cmp.Or(files, n.operator), login)
	return login != "", err
}

// loginOf returns the job's literal NAME:PASSWORD, or "". It reads the file again, because the copy lacks the password.
func (n *node) loginOf(j jobClient) (string, error) {
	for _, f := range j.files {
		for line := range strings.Lines(string(f.Content)) {
			at := redactedLogin.FindStringSubmatchIndex(line)
			if at == nil || strings.HasPrefix(strings.TrimSpace(line), "#") {
				continue
			}
			before := line[:at[1]-len(password.Redacted)]
			after := strings.TrimSpace(line[at[1]:])
			special := `'"\%$` + "`"
			if strings.HasSuffix(line[:at[2]], "'") {
				special = `'\%`
			}
			for original := range strings.Lines(n.shell.ask(readFile, f.Path)) {
				rest, begins := strings.CutPrefix(original, before)
				secret, ends := strings.CutSuffix(strings.TrimSpace(rest), after)
				if begins && ends && !strings.ContainsAny(secret, special) {
					return line[at[2]:at[3]] + ":" + strings.TrimSpace(secret), nil
				}
			}
			return "", fmt.Errorf("the password in %s is not plain text", f.Path)
		}
	}
	return "", nil
}
