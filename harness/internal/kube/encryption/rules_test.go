package encryption

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"
)

// stored returns an object as the API server stores it in protobuf.
func stored(version, kind string) string {
	envelope, _ := (&runtime.Unknown{APIVersion: version, Kind: kind, Raw: []byte("hunter2")}).Marshal()
	return "k8s\x00" + string(envelope)
}

// sealed encrypts with aescbc and 32 times a letter.
func sealed(name, letter, plain string) string {
	block, _ := aes.NewCipher(bytes.Repeat([]byte(letter), 32))
	padding := aes.BlockSize - len(plain)%aes.BlockSize
	data := append(append(make([]byte, aes.BlockSize), plain...), bytes.Repeat([]byte{byte(padding)}, padding)...)
	cipher.NewCBCEncrypter(block, data[:aes.BlockSize]).CryptBlocks(data[aes.BlockSize:], data[aes.BlockSize:])
	return "k8s:enc:aescbc:v1:" + name + ":" + string(data)
}

func cbc(name, letter string) string {
	return fmt.Sprintf("{aescbc: {keys: [{name: %q, secret: %s}]}}", name, base64.StdEncoding.EncodeToString(bytes.Repeat([]byte(letter), 32)))
}

func entry(resources string, providers ...string) string {
	return "- {resources: [" + resources + "], providers: [" + strings.Join(providers, ", ") + "]}\n"
}

const (
	head     = "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n"
	identity = "{identity: {}}"
	vault    = "{kms: {apiVersion: v2, name: vault, endpoint: 'unix:///run/kms.sock', timeout: 3s}}"
)

func TestRulesOfTheAPIServer(t *testing.T) {
	const (
		unlisted   = "the configuration does not list this key for their resource, such as "
		noIdentity = "the configuration has no identity provider for their resource, such as "
		rotated    = "aescbckey-2026-02-12T22:54:38Z"
		mouse      = `{"apiVersion":"example.com/v1","kind":"Mouse"}`
		cborMouse  = "\xd9\xd9\xf7\xa3\x44kind\x45Mouse\x44spec\xa0\x4aapiVersion\x4eexample.com/v1"
	)
	a, b := cbc("key1", "a"), cbc("key1", "b")
	secret, configMap, deployment := stored("v1", "Secret"), stored("v1", "ConfigMap"), stored("apps/v1", "Deployment")
	for name, c := range map[string]struct{ entries, key, value, problem string }{
		"plain with identity":        {entry("secrets", a, identity), at, secret, ""},
		"plain without identity":     {entry("secrets", a), at, secret, noIdentity + "secrets"},
		"identity comes first":       {entry("secrets", identity, a), at, sealed("key1", "a", secret), ""},
		"identity in a later entry":  {entry("secrets", a) + entry("secrets", identity), at, secret, ""},
		"identity of a wildcard":     {entry("secrets", a) + entry("'*.*'", identity), at, secret, noIdentity + "secrets"},
		"unlisted and plain":         {entry("secrets", a), "/registry/configmaps/secrets/c", configMap, ""},
		"unlisted and encrypted":     {entry("secrets", a), "/registry/configmaps/default/c", sealed("key1", "a", configMap), unlisted + "configmaps"},
		"one name for two resources": {entry("secrets", a) + entry("configmaps", b), "/registry/configmaps/default/c", sealed("key1", "b", configMap), ""},
		"another resource's key":     {entry("secrets", a) + entry("configmaps", b), at, sealed("key1", "b", secret), unlisted + "secrets"},
		"one name for two keys":      {entry("secrets", a, b), at, sealed("key1", "b", secret), ""},
		"a name with colons":         {entry("secrets", cbc("a", "b"), cbc("a:b", "a")), at, sealed("a:b", "a", secret), ""},
		"a rotated key of K3s":       {entry("secrets", cbc(rotated, "a")), at, sealed(rotated, "a", secret), ""},
		"a truncated value":          {entry("secrets", a), at, "k8s:enc:aescbc", "the configuration has no such key"},
		"another --etcd-prefix":      {entry("secrets", a), "/clusters/prod.example.com/secrets/default/db", secret, noIdentity + "secrets"},
		"a path of another name":     {entry("nodes", a), "/registry/minions/n1", sealed("key1", "a", stored("v1", "Node")), ""},
		"a group":                    {entry("deployments.apps", a), "/registry/deployments/apps/web", sealed("key1", "a", deployment), ""},
		"the group is left out":      {entry("deployments", a), "/registry/deployments/default/web", sealed("key1", "a", deployment), unlisted + "deployments.apps"},
		"a group before all":         {entry("'*.apps'", a) + entry("'*.*'", identity), "/registry/deployments/default/web", deployment, noIdentity + "deployments.apps"},
		"the core group":             {entry("'*.'", a), at, sealed("key1", "a", secret), ""},
		"exempt from a wildcard":     {entry("secrets", identity) + entry("'*.*'", a), at, sealed("key1", "a", secret), unlisted + "secrets"},
		"a custom resource":          {entry("mice.example.com", a), "/registry/example.com/mice/m", sealed("key1", "a", mouse), ""},
		"CBOR":                       {entry("mice.example.com", a), "/registry/example.com/mice/default/m", sealed("key1", "a", cborMouse), ""},
		"plain CBOR":                 {entry("'*.*'", a), "/registry/example.com/mice/m", cborMouse, noIdentity + "mice.example.com"},
		"a master lease":             {entry("'*.*'", a), "/registry/masterleases/10.0.0.1", stored("v1", "Endpoints"), ""},
		"a range":                    {entry("'*.*'", a), "/registry/ranges/serviceips", stored("v1", "RangeAllocation"), ""},
		"the compactor's key":        {entry("'*.*'", a), "compact_rev_key", "4711", ""},
		"another program's JSON":     {entry("'*.*'", a), "/coreos.com/network/config", `{"Network":"10.1.0.0/16"}`, ""},
		"a listed KMS plugin":        {entry("secrets", vault), at, "k8s:enc:kms:v2:vault:sealed", ByKMS},
		"another KMS plugin":         {entry("secrets", vault), at, "k8s:enc:kms:v2:other:sealed", "the configuration has no such key"},
		"a second document":          {entry("secrets", identity) + "---\n" + head + entry("secrets", a), at, sealed("key1", "a", secret), "the configuration has no such key"},
	} {
		check := Check{Config: configured(t, head+c.entries)}
		check.Open([]byte(c.key), []byte(c.value))
		var got Use
		for _, got = range check.Uses() {
			if (got.Readable == got.Values) != (c.problem == "") {
				t.Errorf("%s: %+v", name, got)
			}
		}
		if got.Problem != c.problem {
			t.Errorf("%s: the problem is %q, want %q", name, got.Problem, c.problem)
		}
	}
}

// About one value in 256 has a valid padding with a wrong key. The API server does not try the next key then.
func TestEqualNamesLoseSomeValuesOfCBC(t *testing.T) {
	for entries, loses := range map[string]bool{
		entry("secrets", cbc("key1", "a"), cbc("key1", "b")):                       true,
		entry("configmaps", cbc("key1", "a")) + entry("secrets", cbc("key1", "b")): false,
	} {
		check := Check{Config: configured(t, head+entries)}
		for i := range 2000 {
			check.Open([]byte(at), []byte(sealed("key1", "b", stored(fmt.Sprint("v", i), "Secret"))))
		}
		if use := check.Uses()[0]; use.Readable < 1950 || (use.Readable < use.Values) != loses {
			t.Errorf("%s: %+v", entries, use)
		}
	}
}

func TestNameOfARotatedKeyOfK3sWithoutAConfiguration(t *testing.T) {
	const name = "aescbckey-2026-02-12T22:54:38+01:00"
	var check Check
	check.Open([]byte(at), []byte(sealed(name, "a", stored("v1", "Secret"))))
	if diff := cmp.Diff([]Use{{Provider: "aescbc", Key: name, Values: 1}}, check.Uses()); diff != "" {
		t.Error(diff)
	}
}

func TestEachFileIsTriedByItself(t *testing.T) {
	good, stale := configured(t, head+entry("secrets", cbc("1", "a"))), configured(t, head+entry("secrets", cbc("0", "a")))
	routes := configured(t, head+entry("routes.route.openshift.io", cbc("1", "b")))
	for name, c := range map[string]struct {
		check    Check
		problems []string // of the route, and of the Secrets
	}{
		"OpenShift's files":      {Check{Config: routes, More: []*Config{good}}, []string{"", ""}},
		"kube-apiserver's alone": {Check{Config: good}, []string{ByOtherServer, ""}},
		"one is stale":           {Check{Config: good, More: []*Config{stale, routes}}, []string{"", "with " + stale.path + ", the configuration has no such key"}},
	} {
		c.check.Open([]byte("/openshift.io/routes/default/web"), []byte(sealed("1", "b", stored("route.openshift.io/v1", "Route"))))
		for _, key := range []string{"/kubernetes.io/secrets/default/a", "/kubernetes.io/secrets/default/b"} {
			c.check.Open([]byte(key), []byte(sealed("1", "a", stored("v1", "Secret"))))
		}
		var got []string
		for _, use := range c.check.Uses() {
			got = append(got, use.Problem)
		}
		if diff := cmp.Diff(c.problems, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestFilesThatTheAPIServerLoads(t *testing.T) {
	configured(t, "---\nkind: EncryptionConfig\napiVersion: v1\nresources:\n"+entry("secrets", "{identity: {}, kms: null}"))
	configured(t, "{\n\t\"kind\": \"EncryptionConfiguration\",\n\t\"apiVersion\": \"apiserver.config.k8s.io/v1\",\n"+
		"\t\"resources\": [{\"resources\": [\"secrets\"], \"providers\": [{\"identity\": {}}]}]\n}")
}

func TestFilesThatTheAPIServerRefuses(t *testing.T) {
	good := cbc("key1", "a")
	for name, text := range map[string]string{
		"no apiVersion":       "kind: EncryptionConfiguration\nresources:\n" + entry("secrets", good),
		"no resources":        head,
		"no providers":        head + entry("secrets"),
		"an unknown field":    head + entry("secrets", good) + "hunter2: 1\n",
		"a repeated field":    head + entry("secrets", good) + "kind: EncryptionConfiguration\n",
		"an unknown provider": head + entry("secrets", "{hunter2: {}}"),
		"two in one element":  head + entry("secrets", "{identity: {}, "+good[1:]),
		"identity without {}": head + entry("secrets", "{identity: }"),
		"a short secret":      head + entry("secrets", "{aescbc: {keys: [{name: k, secret: hunter22}]}}"),
		"a number as a name":  head + entry("secrets", strings.Replace(good, `"key1"`, "1", 1)),
		"KMS over TCP":        head + entry("secrets", strings.Replace(vault, "unix", "tcp", 1)),
		"KMS v2 with a cache": head + entry("secrets", good, strings.Replace(vault, "timeout: 3s", "cachesize: 1000", 1)),
		"KMS v3":              head + entry("secrets", good, strings.Replace(vault, "v2", "v3", 1)),
		"a capital":           head + entry("Secrets", good),
		"a lone star":         head + entry("'*'", good),
		"a removed group":     head + entry("ingresses.extensions", good),
		"a repeated resource": head + entry("secrets, secrets", good),
		"an overlap":          head + entry("secrets, '*.'", good),
		"a masked resource":   head + entry("'*.*'", good) + entry("secrets", good),
	} {
		path := filepath.Join(t.TempDir(), "encryption.yaml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(path); err == nil || !strings.Contains(err.Error(), path) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
