package harness

import (
	"fmt"
	"regexp"
	"strings"
	"text/template"
)

// Desk holds an operator's notes: addresses, the cluster's token, the flags each etcd runs with, and the output of earlier
// steps. A step's text is a text/template that uses these functions:
//
//	{{name}}                 the host the step runs on
//	{{peer "m2"}}            peer URL of m2
//	{{client "m2"}}          client URL of m2
//	{{endpoints "m1" "m2"}}  client URLs, comma-separated
//	{{etcdctl "m1" "m2"}}    etcdctl for these hosts, with the certificates of
//	                         the host it runs on where the cluster has any
//	{{cluster "m1" "m2"}}    m1=PEER,m2=PEER, as --initial-cluster wants it
//	{{token}}                the initial cluster token
//	{{known "ID of m2"}}     a fact that an earlier step printed
//	{{manifest "m2" "initial-cluster-state=existing"}}
//	                         the static-pod manifest of m2: its own flags, these replaced or added
//
// With Explain set, a value that only a running drill can know is shown as a placeholder: <ID of m2>, <peer URL of m2>.
type Desk struct {
	Explain bool
	Token   string
	TLS     TLSFiles            // where every host has its certificates; zero means none
	User    string              // etcdctl's --user; "" means none
	Peers   map[string]string   // peer URL by host
	Clients map[string]string   // client URL by host, as the hosts themselves reach it
	Flags   map[string][]string // etcd's flags by host, "name=value" without dashes, in order
	Known   map[string]string   // facts by name
}

// Render expands the template text of a step. on is the host that the step runs on, or "" for the operator's machine.
func (d *Desk) Render(text, on string) (string, error) {
	t, err := template.New("step").Option("missingkey=error").Funcs(template.FuncMap{
		"name": func() (string, error) {
			if on == "" && !d.Explain {
				return "", fmt.Errorf("{{name}} cannot be used in a step that has no host")
			}
			return on, nil
		},
		"peer":      func(host string) (string, error) { return d.lookup(d.Peers, host, "peer URL of "+host) },
		"client":    func(host string) (string, error) { return d.lookup(d.Clients, host, "client URL of "+host) },
		"endpoints": d.endpoints,
		"etcdctl":   d.etcdctl,
		"cluster":   d.cluster,
		"token": func() string {
			if d.Explain {
				return "<token>"
			}
			return d.Token
		},
		"known":    func(fact string) (string, error) { return d.lookup(d.Known, fact, fact) },
		"manifest": d.manifest,
	}).Parse(text)
	if err != nil {
		return "", fmt.Errorf("render %q: %w", text, err)
	}
	var b strings.Builder
	if err := t.Execute(&b, nil); err != nil {
		return "", fmt.Errorf("render %q: %w", text, err)
	}
	return b.String(), nil
}

func (d *Desk) lookup(m map[string]string, key, placeholder string) (string, error) {
	if d.Explain {
		return "<" + placeholder + ">", nil
	}
	if v, ok := m[key]; ok {
		return v, nil
	}
	return "", fmt.Errorf("the %s is not known at this step", placeholder)
}

func (d *Desk) endpoints(hosts ...string) (string, error) {
	return d.join(hosts, func(h string) (string, error) { return d.lookup(d.Clients, h, "client URL of "+h) })
}

func (d *Desk) etcdctl(hosts ...string) (string, error) {
	endpoints, err := d.endpoints(hosts...)
	text := "etcdctl --endpoints=" + endpoints
	if d.TLS != (TLSFiles{}) {
		cert, key := d.TLS.Cert, d.TLS.Key
		if d.TLS.ClientCert != "" {
			cert = d.TLS.ClientCert
			key = d.TLS.ClientKey
		}
		text += " --cacert=" + d.TLS.CA + " --cert=" + cert + " --key=" + key
	}
	if d.User != "" {
		text += " --user=" + d.User
	}
	return text, err
}

func (d *Desk) cluster(hosts ...string) (string, error) {
	return d.join(hosts, func(h string) (string, error) {
		url, err := d.lookup(d.Peers, h, "peer URL of "+h)
		return h + "=" + url, err
	})
}

func (d *Desk) join(hosts []string, each func(string) (string, error)) (string, error) {
	parts := make([]string, 0, len(hosts))
	for _, h := range hosts {
		part, err := each(h)
		if err != nil {
			return "", err
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ","), nil
}

func (d *Desk) manifest(host string, changes ...string) (string, error) {
	if d.Explain {
		return ChangedManifest([]string{"<flags of " + host + ">"}, changes...), nil
	}
	flags, ok := d.Flags[host]
	if !ok {
		return "", fmt.Errorf("the flags of etcd on %s are not known at this step", host)
	}
	return ChangedManifest(flags, changes...), nil
}

// Learn extracts the given facts from a step's output, and stores them in d.Known for later steps.
func (d *Desk) Learn(facts []Fact, stdout string) error {
	for _, f := range facts {
		re, err := regexp.Compile(f.Pattern)
		if err != nil {
			return fmt.Errorf("determine the %s: %w", f.Name, err)
		}
		m := re.FindStringSubmatch(stdout)
		if len(m) < 2 {
			return fmt.Errorf("determine the %s: the step printed nothing that matches %s", f.Name, f.Pattern)
		}
		if d.Known == nil {
			d.Known = map[string]string{}
		}
		d.Known[f.Name] = m[1]
	}
	return nil
}
