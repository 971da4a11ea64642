package diagnosis

import (
	"cmp"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// clientWarning matches the etcdctl warning that gives the real reason for a failed request. etcdctl's final error reports only
// a timeout.
var clientWarning = lazyregexp.New(`(?m)^.*retrying of unary invoker failed.*$`)

// connectionErrors explains errors from crypto/x509, crypto/tls, net and gRPC. In text, $1 is the pattern's capture group.
var connectionErrors = []struct {
	pattern      *lazyregexp.Regexp
	text, remedy string
}{
	{
		nameRefused, "etcdctl connected to $1, which is missing from the subjectAltName of the member's certificate.",
		"Issue the certificate with every name and address that clients use, or connect to a name that the certificate lists.",
	},
	{
		lazyregexp.New(`signed by unknown authority`), "etcdctl does not trust the member's certificate.",
		"Pass etcd's CA certificate with --cacert; sudo drops variables such as ETCDCTL_CACERT.",
	},
	{
		lazyregexp.New(`tls: (certificate required|bad certificate|expired certificate|unknown certificate authority)`),
		"etcdctl's client certificate was missing, or etcd rejected it ($1).",
		"Pass a valid client certificate with --cert and --key; sudo drops variables such as ETCDCTL_CERT.",
	},
	{
		lazyregexp.New(`not look like a TLS handshake|handshake failed: EOF`), "etcdctl used TLS, but the endpoint did not respond with TLS.",
		"Use the scheme and the port of the member's advertise-client-urls.",
	},
	{
		lazyregexp.New(`error reading server preface`),
		"The endpoint closed etcdctl's connection, which happens when a client uses no TLS or no certificate.",
		"Use the member's client URL, and for https also --cacert, --cert and --key.",
	},
	{
		lazyregexp.New(`dial tcp (\S+): connect: connection refused`), "etcdctl tried to connect to $1, but etcd was not listening there at the time.",
		"Point --endpoints at a running member, and retry the command while etcd starts.",
	},
}

var nameRefused = lazyregexp.New(`x509: (?:certificate is valid for [^"]*, not|cannot validate certificate for|certificate is not valid for any names, but wanted to match) ([\w.:-]+)`)

// clientRefused detects an etcdctl that could not connect, although the cluster serves.
func clientRefused(d *drill) *mistake {
	f := d.failure
	if f == nil || !unavailable.MatchString(f.output) || !slices.ContainsFunc(d.Hosts, d.serves) {
		return nil
	}
	warnings := clientWarning.FindAllString(d.outputOf(f.line), -1)
	if warnings == nil {
		return nil
	}
	for _, e := range connectionErrors {
		found := e.pattern.FindString(warnings[len(warnings)-1])
		if found == "" {
			continue
		}
		m := &mistake{e.pattern.ReplaceAllString(found, e.text), e.remedy, f.line}
		if renewed := last(d.Effects, func(e harness.StepEffect) bool { return e.Object == harness.ObjectCertificate }); renewed != nil && e.pattern == nameRefused {
			m.line = cmp.Or(d.issuer(renewed.Host, renewed.Name, setsNames), f.line)
		}
		return m
	}
	return nil
}
