package clusterimport

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// readLogin records the host, the user and the port that the user has typed. It ignores ssh's configuration files, because
// a colleague who runs the starter runbooks has other ones.
func (n *node) readLogin(destination string, sshArgs []string) {
	user, host, port := splitDestination(destination)
	user = cmp.Or(sshOption(sshArgs, "-l", "User"), user)
	port = cmp.Or(sshOption(sshArgs, "-p", "Port"), port)

	n.sshHost = host
	n.login.Port = layout.ParsePort(port)
	if port != "" && n.login.Port == 0 {
		n.note("starter runbooks cannot pass the port %q to ssh; set it in ~/.ssh/config", port)
	}
	if layout.IsLoginName(user) {
		n.login.User = user
	} else if user != "" {
		n.note("starter runbooks cannot pass the user %q to ssh; set it in ~/.ssh/config", user)
	}
}

// splitDestination splits [USER@]HOST or ssh://[USER@]HOST[:PORT].
func splitDestination(destination string) (user, host, port string) {
	if u, err := url.Parse(destination); err == nil && u.Scheme == "ssh" {
		return u.User.Username(), u.Hostname(), u.Port()
	}
	if user, host, hasUser := strings.CutLast(destination, "@"); hasUser {
		return user, host, ""
	}
	return "", destination, ""
}

// configLine captures the keyword and the value of an argument of ssh's -o.
var configLine = lazyregexp.New(`^\s*(\w+)[\s=]+"?([^"]*?)"?\s*$`)

// sshOption returns the value that ssh's arguments set with a flag or with -o KEYWORD. The first value wins (ssh_config(5)).
func sshOption(args []string, flag, keyword string) string {
	ssh, _ := shellscan.Unwrap(append([]string{"ssh"}, args...))
	for _, o := range ssh.Options {
		switch o.Flag {
		case flag:
			return o.Value
		case "-o":
			if line := configLine.FindStringSubmatch(o.Value); line != nil && strings.EqualFold(line[1], keyword) {
				return line[2]
			}
		}
	}
	return ""
}
