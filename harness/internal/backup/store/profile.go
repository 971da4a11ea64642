package store

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// profile is a named profile in the AWS config and credentials files. Environment variables take precedence over its settings,
// as the AWS SDKs and Tools Reference Guide specifies.
type profile struct {
	name                string
	config, credentials awsFile
	invalid             error // why the files cannot be used; it matters only if a setting is needed
}

// readProfile reads the profile that the environment names. Of the two variables, AWS_PROFILE wins, as in version 2 of the
// AWS CLI (awscli/botocore/configprovider.py).
func readProfile() profile {
	p := profile{name: cmp.Or(os.Getenv("AWS_PROFILE"), os.Getenv("AWS_DEFAULT_PROFILE"), "default")}
	read := func(variable, usual string) awsFile {
		path := cmp.Or(os.Getenv(variable), usual)
		if rest, ok := strings.CutPrefix(path, "~/"); ok {
			path = os.Getenv("HOME") + "/" + rest
		}
		text, _ := os.ReadFile(path) // the AWS CLI also ignores an unreadable file
		file, err := parseAWSFile(string(text))
		if err != nil {
			p.invalid = hint.Add(fmt.Errorf("read the profile %q: %s is not an INI file: %w", p.name, path, err), "check it with `aws configure list`")
		}
		return file
	}
	p.config = read("AWS_CONFIG_FILE", "~/.aws/config")
	p.credentials = read("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials")
	if services := p.get("services"); services != "" && p.config["services "+services] == nil {
		p.invalid = hint.Add(fmt.Errorf("the profile %q names a section that is missing", p.name), "add [services %s] to the AWS config file", services)
	}
	return p
}

// other returns another profile of the same files.
func (p profile) other(name string) profile {
	p.name = name
	return p
}

// get returns a setting, from the credentials file or else from the config file.
func (p profile) get(setting string) string {
	return cmp.Or(p.credentials[p.name][setting], p.config[p.name][setting])
}

// server returns the endpoint URL for "s3" or "sts", or "" for Amazon's default. The precedence follows "Service-specific
// endpoints" in the AWS guide. It also accepts a URL nested directly in the profile, as awscli-plugin-endpoint does.
func (p profile) server(service string) string {
	if strings.EqualFold(cmp.Or(os.Getenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"), p.get("ignore_configured_endpoint_urls")), "true") {
		return ""
	}
	nested := service + ".endpoint_url"
	services := p.other("services " + p.get("services"))
	return cmp.Or(os.Getenv("AWS_ENDPOINT_URL_"+strings.ToUpper(service)), os.Getenv("AWS_ENDPOINT_URL"), services.get(nested), p.get(nested), p.get("endpoint_url"))
}
