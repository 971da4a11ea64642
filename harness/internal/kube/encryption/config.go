package encryption

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Config has the keys of an EncryptionConfiguration.
type Config struct {
	JSON     []byte // the whole file, with its secrets
	path     string
	servers  map[string]bool               // the API servers that the file configures: "" for kube-apiserver, or an OpenShift API group
	keys     []key                         // in the order in which the API server tries them
	identity map[schema.GroupResource]bool // by listed resource or wildcard: whether it may have plain values
}

// key is an encryption key, or a KMS plugin.
type key struct {
	provider, version, name string
	secret                  []byte
	resources               []schema.GroupResource // the resources that the key is configured for
}

// provider has the fields of all providers.
type provider struct {
	Keys       []map[string]string `json:"keys"`
	APIVersion string              `json:"apiVersion"`
	Name       string              `json:"name"`
	Endpoint   string              `json:"endpoint"`
	Timeout    string              `json:"timeout"`
	CacheSize  *int                `json:"cachesize"`
}

// Read reads an EncryptionConfiguration, and refuses one that the API server would refuse. Its errors never quote a secret.
func Read(path string) (*Config, error) {
	c := &Config{path: path, servers: map[string]bool{}, identity: map[schema.GroupResource]bool{}}
	text, err := wholefile.Read(path)
	if err == nil {
		err = c.parse(text)
	}
	if err != nil {
		return nil, hint.Default(fmt.Errorf("read the encryption configuration %s as an API server would: %w", path, err),
			"pass the file that the API server uses as --encryption-provider-config")
	}
	return c, nil
}

// Parse is Read for the content of a file.
func Parse(text []byte) (*Config, error) {
	c := &Config{servers: map[string]bool{}, identity: map[schema.GroupResource]bool{}}
	if err := c.parse(text); err != nil {
		return nil, err
	}
	return c, nil
}

// parse follows pkg/apis/apiserver/validation/validation_encryption.go. It drops the parsers' errors, because they quote the file.
func (c *Config) parse(text []byte) error {
	var f struct {
		runtime.TypeMeta
		Resources []struct {
			Resources []string               `json:"resources"`
			Providers []map[string]*provider `json:"providers"`
		} `json:"resources"`
	}
	var err error
	if c.JSON, err = yaml.YAMLToJSONStrict(text); err != nil {
		if line := lineIndentedWithTab(text); line > 0 {
			return hint.Add(fmt.Errorf("line %d is indented with a tab, which YAML does not allow", line), "indent with spaces")
		}
	}

	unknown, err := json.UnmarshalStrict(c.JSON, &f)
	switch kind := f.APIVersion + " " + f.Kind; {
	case kind != "apiserver.config.k8s.io/v1 EncryptionConfiguration" && kind != "v1 EncryptionConfig":
		return errors.New("the file is empty, not valid YAML or JSON, or not an EncryptionConfiguration of apiserver.config.k8s.io/v1")
	case err != nil || len(unknown) > 0 || len(f.Resources) == 0:
		return errors.New("the file has an unknown field, a value of the wrong type such as a number for a name, or no resources")
	}
	for i, entry := range f.Resources {
		if len(entry.Resources) == 0 || len(entry.Providers) == 0 {
			return fmt.Errorf("entry %d lacks resources or providers", i+1)
		}
		var resources []schema.GroupResource
		for _, name := range entry.Resources {
			r := schema.ParseGroupResource(name)
			overlaps := func(o schema.GroupResource) bool {
				return o == r || (r.Resource == "*" && (r.Group == "*" || r.Group == o.Group))
			}
			if invalidResource.MatchString(name) || c.listed(r).Resource == "*" || slices.ContainsFunc(resources, overlaps) {
				return fmt.Errorf("in entry %d the resource %q cannot be encrypted, is repeated, or overlaps with a wildcard", i+1, name)
			}
			c.servers[openShiftGroup.FindString(r.Group)] = true
			resources = append(resources, r)
			c.identity[r] = c.identity[r] || slices.ContainsFunc(entry.Providers, func(p map[string]*provider) bool { return p["identity"] != nil })
		}
		for j, element := range entry.Providers {
			if err := c.addKeys(element, resources); err != nil {
				return fmt.Errorf("provider %d of entry %d: %w", j+1, i+1, err)
			}
		}
	}
	return nil
}

// lineIndentedWithTab returns the number of the first such line, or 0. It also returns 0 for JSON, which may have tabs.
func lineIndentedWithTab(text []byte) int {
	found := tabInIndentation.FindIndex(text)
	if found == nil || bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		return 0
	}
	return 1 + bytes.Count(text[:found[0]], []byte("\n"))
}

var tabInIndentation = lazyregexp.New(`(?m)^[ -]*\t`)
var openShiftGroup = lazyregexp.New(`^(route|oauth)\.openshift\.io$`)
var invalidResource = lazyregexp.New(`[A-Z]|^\*$|^[^*.]+\.\*$|^[^.]*\.(extensions|events\.k8s\.io)$|^(apiserveripinfo|service(ip|nodeport)allocations)$`)

func (c *Config) addKeys(element map[string]*provider, resources []schema.GroupResource) error {
	maps.DeleteFunc(element, func(_ string, p *provider) bool { return p == nil })
	kind := strings.Join(slices.Collect(maps.Keys(element)), " and ")
	p := cmp.Or(element[kind], &provider{})
	validVersion := cmp.Or(p.APIVersion, "v1") == "v1" || (p.APIVersion == "v2" && p.CacheSize == nil)
	switch {
	case kind == "identity":
		return nil
	case kind == "kms" && p.Name != "" && strings.HasPrefix(p.Endpoint, "unix:") && validVersion:
		c.keys = append(c.keys, key{provider: kind, version: cmp.Or(p.APIVersion, "v1"), name: p.Name})
		return nil
	case ciphers[kind] == nil || len(p.Keys) == 0:
		return errors.New("a provider must be exactly one of: identity: {}; kms with a name and a unix: endpoint (v2 has no cachesize); or aescbc, " +
			"aesgcm or secretbox with keys")
	}
	for i, k := range p.Keys {
		secret, err := base64.StdEncoding.DecodeString(k["secret"])
		lengthFits := len(secret) == 32 || (kind != "secretbox" && (len(secret) == 16 || len(secret) == 24))
		if err != nil || len(k) != 2 || k["name"] == "" || !lengthFits {
			return fmt.Errorf("key %d must have a name, and a secret of 32 bytes in base64 (for AES also 16 or 24)", i+1)
		}
		c.keys = append(c.keys, key{kind, "v1", k["name"], secret, resources})
	}
	return nil
}

// listed returns the configured resource or wildcard that applies to r, or the zero value if none does
// (encryptionconfig.transformerFromOverrides).
func (c *Config) listed(r schema.GroupResource) schema.GroupResource {
	for _, listed := range []schema.GroupResource{r, {Group: r.Group, Resource: "*"}, {Group: "*", Resource: "*"}} {
		if _, ok := c.identity[listed]; ok {
			return listed
		}
	}
	return schema.GroupResource{}
}
