package etcdconfig

import (
	"errors"
	"flag"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
)

// process returns an etcd in /srv, whose only file is /srv/etcd.yaml.
func process(args, env, file string) Process {
	return Process{Args: strings.Fields("etcd " + args), Env: strings.Fields(env), Dir: "/srv", ReadFile: func(name string) ([]byte, error) {
		if name != "/srv/etcd.yaml" {
			return nil, fs.ErrNotExist
		}
		return []byte(file), nil
	}}
}

func read(t *testing.T, p Process) *Config {
	t.Helper()
	c, err := Read(p)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestSettingsFollowTheRulesOfEtcd(t *testing.T) {
	for _, c := range []struct{ name, args, env, file, want string }{
		{name: "one or two dashes", args: "-name=a --data-dir /d -wal-dir /w", want: "data-dir=/d name=a wal-dir=/w"},
		{name: "the last flag counts", args: "--name=a --name b", want: "name=b"},
		{name: "feature gates add up", args: "--feature-gates=A=true --feature-gates B=true", want: "feature-gates=A=true,B=true"},
		{name: "a boolean takes no value", args: "--pre-vote --name a --enable-v2=false --debug", want: "debug=true enable-v2=false name=a pre-vote=true"},
		{name: "a value may look like a flag", args: "--name --data-dir=/d", want: "name=--data-dir=/d"},
		{name: "experimental flags", args: "--experimental-a --experimental-b 5s --experimental-c", want: "experimental-a=true experimental-b=5s experimental-c=true"},
		{name: "the end of the flags", args: "--name a --", want: "name=a"},
		{name: "variables", args: "--name a", env: "ETCD_DATA_DIR=/x ETCD_DATA_DIR=/d ETCD_NEW_ONE=1", want: "data-dir=/d name=a new-one=1"},
		{name: "variables that etcd ignores", env: "ETCD_NAME= ETCD_VERSION=3 ETCDCTL_API=3 ETCD_name=a NAME=a"},
		{name: "the file overrides all else", args: "--config-file etcd.yaml --name a", env: "ETCD_NAME=b ETCD_WAL_DIR=/w", file: "data-dir: /d", want: "data-dir=/d"},
		{name: "a variable names the file", args: "--name a", env: "ETCD_CONFIG_FILE=/srv/etcd.yaml", file: "Name: b", want: "name=b"},
		{name: "the flag names the file first", args: "--config-file=etcd.yaml", env: "ETCD_CONFIG_FILE=/other", file: "name: b", want: "name=b"},
		{name: "flags without a key in the file", args: "--config-file=etcd.yaml", file: "client-crl-file: /crl\nraft-read-timeout: 1"},
		{name: "an empty file", args: "--config-file=etcd.yaml"},
		{
			name: "values of the file", args: "--config-file=etcd.yaml", file: "\ufeffwal-dir:\r\npre-vote: yes\r\nquota-backend-bytes: 8589934592\r\nlog-outputs: [a, b]\r\n",
			want: "log-outputs=a,b pre-vote=true quota-backend-bytes=8589934592",
		},
		{
			name: "certificates count only in their sections", args: "--config-file=etcd.yaml",
			file: "key-file: /no\nclient-transport-security: {cert-file: /c}\npeer-transport-security: {cert-file: /p, allowed-cn: [etcd]}",
			want: "cert-file=/c peer-cert-allowed-cn=etcd peer-cert-file=/p",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := strings.Join(read(t, process(c.args, c.env, c.file)).Flags(), " "); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestSettingsThatEtcdRefusesAreErrors(t *testing.T) {
	for _, c := range []struct{ args, env, file, want string }{
		{args: "--name a", env: "ETCD_NAME=a", want: "ETCD_NAME: etcd does not start if both"},
		{args: "--name a", env: "ETCD_NAME=", want: "ETCD_NAME: etcd does not start if both"},
		{args: "--client-cert-auth true", want: "true: etcd does not start with an argument"},
		{args: "---name=a", want: "---name=a: "},
		{args: "--name", want: "--name: the flag has no value"},
		{args: "--config-file /none", want: "/none: file does not exist"},
		{args: "--config-file etcd.yaml", file: "name: a\n b: c", want: "line 2"},
	} {
		_, err := Read(process(c.args, c.env, c.file))
		if refused := new(*Error); !errors.As(err, refused) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s %s: got %v, want %q", c.env, c.args, err, c.want)
		}
	}
	for _, args := range []string{"--version", "-h", "--name a --help", "gateway start", "grpc-proxy start"} {
		if _, err := Read(process(args, "", "")); !errors.Is(err, ErrNoServer) {
			t.Errorf("%s: got %v, want ErrNoServer", args, err)
		}
	}
}

func TestSourcesDefaultsAndPaths(t *testing.T) {
	c := read(t, process("--name a", "ETCD_INITIAL_ADVERTISE_PEER_URLS=http://a:1,http://b:1", ""))
	got := []any{c.Lookup("name").Source, c.Lookup("initial-advertise-peer-urls").Word, c.Lookup("data-dir").Source, c.Path("data-dir"), c.WALDir(), c.Get("initial-cluster")}
	want := []any{Flag, "ETCD_INITIAL_ADVERTISE_PEER_URLS", Default, "/srv/a.etcd", "/srv/a.etcd/member/wal", "a=http://a:1,a=http://b:1"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestBooleansAndDefaultsAreThoseOfTheLinkedEtcd(t *testing.T) {
	c := read(t, process("", "", ""))
	embedded.ServerFlags().VisitAll(func(f *flag.Flag) {
		b, ok := f.Value.(interface{ IsBoolFlag() bool })
		if boolean := ok && b.IsBoolFlag(); boolean != slices.Contains(booleans, f.Name) {
			t.Errorf("--%s is a boolean in etcd: %t", f.Name, boolean)
		}
		if got := c.Get(f.Name); got != "" && f.DefValue != "" && got != f.DefValue {
			t.Errorf("--%s has the default %q, and in etcd %q", f.Name, got, f.DefValue)
		}
	})
}

func TestChangeWritesAnIntegerAsANumber(t *testing.T) {
	_, _, file := read(t, process("--config-file etcd.yaml", "", "name: a")).Change("/copy", "snapshot-count=5")
	if want := `{"name":"a","snapshot-count":5}`; string(file) != want {
		t.Errorf("got %s, want %s", file, want)
	}
}

func TestChangeChangesNoOtherSetting(t *testing.T) {
	changes := []string{"cert-file=/new", "listen-peer-urls=http://0.0.0.0:1", "name=b"}
	for _, p := range []Process{
		process("--name=a --listen-peer-urls http://a:2 --quota-backend-bytes=8589934592 --key-file=/k", "", ""),
		process("", "ETCD_NAME=a ETCD_LISTEN_PEER_URLS= ETCD_QUOTA_BACKEND_BYTES=8589934592 ETCD_KEY_FILE=/k", ""),
		process("--config-file etcd.yaml", "", "NAME: a\nquota-backend-bytes: 8589934592\nclient-transport-security: {key-file: /k}"),
		process("", "ETCD_CONFIG_FILE=etcd.yaml", "quota-backend-bytes: 8589934592\nclient-transport-security: {key-file: /k}"),
	} {
		before := slices.Concat(p.Args, p.Env)
		args, env, file := read(t, p).Change("/copy", changes...)
		after := read(t, Process{Args: args, Env: env, ReadFile: func(name string) ([]byte, error) {
			if name != "/copy" {
				return nil, fs.ErrNotExist
			}
			return file, nil
		}})
		want := slices.Sorted(slices.Values(append([]string{"key-file=/k", "quota-backend-bytes=8589934592"}, changes...)))
		if diff := cmp.Diff(want, after.Flags()); diff != "" || !slices.Equal(before, slices.Concat(p.Args, p.Env)) {
			t.Errorf("%q became %q: %s", before, slices.Concat(p.Args, p.Env), diff)
		}
	}
}
