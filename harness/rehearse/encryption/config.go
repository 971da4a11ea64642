package encryption

import (
	"encoding/base64"
	"fmt"
	"os"

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// Config has the keys of an EncryptionConfiguration.
type Config struct {
	keys map[name][]byte
}

// name is how a value says what encrypted it.
type name struct{ provider, key string }

// file is an EncryptionConfiguration of apiserver.config.k8s.io/v1, as far as it matters here.
type file struct {
	Kind      string `json:"kind"`
	Resources []struct {
		Providers []map[string]struct {
			Keys []struct {
				Name   string `json:"name"`
				Secret string `json:"secret"`
			} `json:"keys"`
		} `json:"providers"`
	} `json:"resources"`
}

// Read reads an EncryptionConfiguration. Its errors never quote the file.
func Read(path string) (*Config, error) {
	const advice = "give the file that the API server's --encryption-provider-config names"
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, hint.Add(fmt.Errorf("read the encryption configuration: %w", err), advice)
	}
	var f file
	if yaml.Unmarshal(text, &f) != nil || f.Kind != "EncryptionConfiguration" && f.Kind != "EncryptionConfig" {
		return nil, hint.Add(fmt.Errorf("read the encryption configuration: %s is not an EncryptionConfiguration", path), advice)
	}
	c := &Config{keys: map[name][]byte{}}
	for _, r := range f.Resources {
		for _, provider := range r.Providers {
			for kind, of := range provider {
				for _, key := range of.Keys {
					secret, err := base64.StdEncoding.DecodeString(key.Secret)
					if err != nil {
						return nil, hint.Add(fmt.Errorf("read the encryption configuration: in %s the secret of the %s key %s is not base64", path, kind, key.Name), advice)
					}
					c.keys[name{kind, key.Name}] = secret
				}
			}
		}
	}
	return c, nil
}
