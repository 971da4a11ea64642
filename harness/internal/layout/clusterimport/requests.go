package clusterimport

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const maxErrorLength = 300

// request is a command that talks to etcd, in both of its forms.
type request struct{ plain, withTLS command }

// connection says how a client reaches etcd.
type connection struct {
	url     string
	files   harness.TLSFiles
	etcdctl string // the program, if the request runs it
	secret  string // the command's standard input
}

// requestError is the failure of curl or etcdctl, in the program's own words.
type requestError struct{ status, message string }

func (e *requestError) Error() string { return e.message }

// hasStatus reports whether a request has ended with one of these exit statuses.
func hasStatus(err error, statuses ...string) bool {
	failed, ok := errors.AsType[*requestError](err)
	return ok && slices.Contains(statuses, failed.status)
}

// isUnreachable reports whether curl is missing, or could not connect. Another certificate would not help.
func isUnreachable(err error) bool { return hasStatus(err, "6", "7", "28", "127") }

// send returns the output of a request. It omits the options for the files that the client does not have.
func (n *node) send(r request, to connection) (string, error) {
	u, err := url.Parse(to.url)
	if err != nil || u.Host == "" {
		return "", errors.New("etcd's URL is not in the files that were read")
	}
	c := r.plain
	values := items(to.etcdctl)
	if u.Scheme != "http" {
		c = r.withTLS
		if to.files.CA == "" {
			c.line = strings.Replace(c.line, caOption, "", 1)
		} else {
			values = append(values, to.files.CA)
		}
		if to.files.ClientCert == "" {
			c.line = strings.Replace(c.line, certificateOptions, "", 1)
		} else {
			values = append(values, to.files.ClientCert, cmp.Or(to.files.ClientKey, to.files.ClientCert))
		}
	}
	a, _ := n.shell.tryWithSecret(to.secret, c, append(values, u.Scheme+"://"+u.Host)...)
	if a.ok() {
		return a.text(), nil
	}

	message := words.LastLine(a.complaint)
	if first, _, _ := strings.Cut(a.complaint, "\n"); strings.HasPrefix(first, "curl: ") { // advice may follow
		message = first
	}
	return "", &requestError{a.status, words.Clip(cmp.Or(message, "exit status "+a.status), maxErrorLength)}
}

// clientPort returns the connection to the node's own etcd with a certificate.
func (n *node) clientPort(files harness.TLSFiles) connection {
	files.CA = cmp.Or(files.CA, n.member.TLS.Cert)
	return connection{url: n.member.ClientURL, files: files}
}

var errNoEtcdctl = errors.New("the node has no etcdctl")

// runEtcdctl sends a request to the node's own etcd. login is NAME:PASSWORD, or "".
func (n *node) runEtcdctl(r request, files harness.TLSFiles, login string) (string, error) {
	if n.system.Tools != nil {
		for _, tool := range *n.system.Tools {
			if path.Base(tool) == "etcdctl" {
				to := n.clientPort(files)
				to.etcdctl = tool
				to.secret = login
				return n.send(r, to)
			}
		}
	}
	return "", errNoEtcdctl
}

// orUnexpected returns the error of a request, or else an error that quotes its response.
func orUnexpected(err error, response string) error {
	if err != nil {
		return err
	}
	return fmt.Errorf("etcd answered %q", words.Clip(response, maxErrorLength))
}
