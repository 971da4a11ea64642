package store

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"gopkg.in/ini.v1"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// profile is a profile of the AWS files. Variables precede its settings, as the AWS SDKs and Tools Reference Guide says.
type profile struct {
	name     string
	settings map[string]string // of both files, named like "default/region" and "services minio/s3.endpoint_url"
	invalid  error             // why the files cannot be used; it matters only if a setting is needed
}

// readProfile reads the profile that the environment names. It hides the parser's errors, because they quote lines.
func readProfile() profile {
	p := profile{name: cmp.Or(os.Getenv("AWS_PROFILE"), "default"), settings: map[string]string{}}
	dir := os.Getenv("HOME") + "/.aws/"
	for _, path := range []string{cmp.Or(os.Getenv("AWS_CONFIG_FILE"), dir+"config"), cmp.Or(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), dir+"credentials")} {
		file, err := ini.LoadSources(ini.LoadOptions{AllowNestedValues: true}, path)
		if errors.As(err, new(*fs.PathError)) {
			continue
		} else if err != nil {
			p.invalid = hint.Add(fmt.Errorf("read the profile %q: %s is not an INI file", p.name, path), "check it with `aws configure list`")
			break
		}
		for _, section := range file.Sections() {
			p.settings[section.Name()] = "exists"
			for _, key := range section.Keys() {
				name := strings.TrimPrefix(section.Name(), "profile ") + "/" + key.Name()
				p.settings[name] = key.Value()
				for _, line := range key.NestedValues() {
					nested, value, _ := strings.Cut(line, "=")
					p.settings[name+"."+strings.TrimSpace(nested)] = strings.TrimSpace(value)
				}
			}
		}
	}
	if services := p.get("services"); services != "" && p.settings["services "+services] == "" {
		p.invalid = hint.Add(fmt.Errorf("the profile %q names a section that is missing", p.name), "add [services %s] to the AWS config file", services)
	}
	return p
}

func (p profile) get(setting string) string { return p.settings[p.name+"/"+setting] }

// server returns the URL for "s3" or "sts" in the order of the guide's "Service-specific endpoints", or "" for Amazon's.
// A URL that is nested in the profile itself is the form of awscli-plugin-endpoint.
func (p profile) server(service string) string {
	if strings.EqualFold(cmp.Or(os.Getenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"), p.get("ignore_configured_endpoint_urls")), "true") {
		return ""
	}
	nested, services := service+".endpoint_url", profile{name: "services " + p.get("services"), settings: p.settings}
	return cmp.Or(os.Getenv("AWS_ENDPOINT_URL_"+strings.ToUpper(service)), os.Getenv("AWS_ENDPOINT_URL"), services.get(nested), p.get(nested), p.get("endpoint_url"))
}
