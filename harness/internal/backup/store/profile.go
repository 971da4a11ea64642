package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/aws/aws-sdk-go-v2/config"
	"gopkg.in/ini.v1"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

const hintProfile = "check the profile with `aws configure list`"

// profile is what the AWS variables, and a profile of the AWS files, say. The variables take precedence.
type profile struct {
	env     config.EnvConfig
	name    string
	shared  config.SharedConfig
	s3      *ini.Section // the settings nested below "s3 =", which the SDK does not return
	invalid error        // why the profile cannot be used; it matters only if a setting is needed
	unread  error        // why s3 may be incomplete
}

// readVariables returns a profile that has only the variables. After an error, it may lack some.
func readVariables() (profile, error) {
	env, err := config.NewEnvConfig()
	if err != nil {
		err = hint.Add(fmt.Errorf("read the AWS variables: %w", err), "correct or unset that variable")
	}
	return profile{env: env, s3: ini.Empty().Section("")}, err
}

// files returns the paths of the config file and the credentials file.
func (p profile) files() (configFile, credentialsFile string) {
	inHome := func(path string) string {
		if rest, ok := strings.CutPrefix(path, "~/"); ok {
			return os.Getenv("HOME") + "/" + rest
		}
		return path
	}
	return inHome(cmp.Or(p.env.SharedConfigFile, "~/.aws/config")), inHome(cmp.Or(p.env.SharedCredentialsFile, "~/.aws/credentials"))
}

// named returns the variables together with a profile. The default profile need not exist.
func (p profile) named(ctx context.Context, name string) profile {
	p = profile{env: p.env, name: cmp.Or(name, "default")}
	configFile, credentialsFile := p.files()
	var err error
	p.shared, err = config.LoadSharedConfigProfile(ctx, p.name, func(o *config.LoadSharedConfigOptions) {
		o.ConfigFiles = []string{configFile}
		o.CredentialsFiles = []string{credentialsFile}
	})
	_, isMissing := err.(config.SharedConfigProfileNotExistError) //nolint:errorlint // a wrapped one is about a source_profile
	switch services := p.shared.ServicesSectionName; {
	case err != nil && (!isMissing || p.name != "default"):
		p.invalid = hint.Add(fmt.Errorf("read the AWS profile %q: %w", p.name, err), hintProfile)
	case services != "" && p.shared.Services.ServiceValues == nil:
		p.invalid = hint.Add(fmt.Errorf("the profile %q names a section that is missing", p.name), "add [services %s] to the AWS config file", services)
	}
	p.s3, p.unread = nestedS3(configFile, p.name)
	return p
}

// nestedS3 returns the settings below a profile's "s3 =". Its error quotes no line, because that may hold a secret.
func nestedS3(configFile, name string) (*ini.Section, error) {
	text, _ := wholefile.Read(configFile) // the SDK also ignores an unreadable file
	file, err := ini.LoadSources(ini.LoadOptions{AllowPythonMultilineValues: true, IgnoreContinuation: true}, text)
	if err == nil {
		nested := cmp.Or(file.Section("profile " + name).KeysHash()["s3"], file.Section(name).KeysHash()["s3"])
		file, err = ini.Load([]byte(nested))
	}
	if err != nil {
		return ini.Empty().Section(""), hint.Add(errors.New(configFile+" is not an INI file"), hintProfile)
	}
	return file.Section(""), nil
}

// server returns the endpoint URL for "S3" or "STS", or "" for Amazon's default. The precedence follows "Service-specific
// endpoints" in the AWS SDKs and Tools Reference Guide. For S3 it also accepts a URL nested directly in the profile, as
// awscli-plugin-endpoint does.
func (p profile) server(ctx context.Context, service string) string {
	// None of these methods ever returns an error.
	if ignore, _, _ := config.GetIgnoreConfiguredEndpoints(ctx, []any{p.env, p.shared}); ignore {
		return ""
	}
	ofVariable, _, _ := p.env.GetServiceBaseEndpoint(ctx, service)
	ofServices, _, _ := p.shared.GetServiceBaseEndpoint(ctx, service)
	if service == "S3" {
		ofServices = cmp.Or(ofServices, p.s3.Key("endpoint_url").String())
	}
	return cmp.Or(ofVariable, p.env.BaseEndpoint, ofServices, p.shared.BaseEndpoint)
}
