package store

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
)

func written(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// mockAWS is an empty S3 server and an STS. It records each request with its signer and region.
type mockAWS struct {
	*httptest.Server
	mu       sync.Mutex
	requests []string
}

var signer = regexp.MustCompile(`Credential=([^/]+)/\d+/([^/]*)`)

func newMockAWS(t *testing.T, start func(*httptest.Server)) *mockAWS {
	m := &mockAWS{}
	m.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		action, role := r.PostFormValue("Action"), r.PostFormValue("RoleArn")
		request := []string{action, role, r.PostFormValue("ExternalId"), r.PostFormValue("WebIdentityToken"), r.PostFormValue("RoleSessionName")}
		if by := signer.FindStringSubmatch(r.Header.Get("Authorization")); by != nil {
			request = append(request, "by", by[1], "in", by[2])
		}
		switch {
		case r.URL.Query().Has("location"):
			fmt.Fprint(w, `<LocationConstraint>told</LocationConstraint>`)
			return
		case action == "":
			request[0] = "list"
			fmt.Fprint(w, `<ListBucketResult></ListBucketResult>`)
		case role == "forbidden":
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprintf(w, `<ErrorResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><Error><Code>AccessDenied</Code><Message>not authorized: %s</Message></Error></ErrorResponse>`, r.Header.Get("Authorization"))
		default:
			fmt.Fprintf(w, `<%[1]sResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><%[1]sResult><Credentials><AccessKeyId>key-of-%s</AccessKeyId>`+
				`<SecretAccessKey>secret-of-role</SecretAccessKey><Expiration>%s</Expiration></Credentials></%[1]sResult></%[1]sResponse>`,
				action, role, time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		m.requests = append(m.requests, strings.Join(strings.Fields(strings.Join(request, " ")), " "))
	}))
	m.Config.ErrorLog = log.New(io.Discard, "", 0) // of handshakes that must fail
	start(m.Server)
	t.Cleanup(m.Close)
	return m
}

// seen returns the requests, without repetitions.
func (m *mockAWS) seen() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var once []string
	for _, request := range m.requests {
		if !slices.Contains(once, request) {
			once = append(once, request)
		}
	}
	return strings.Join(once, "; ")
}

const userKeys = "aws_access_key_id = key-of-user\naws_secret_access_key = hunter2hunter2\n"

func TestProfileNamesServerRegionAndRole(t *testing.T) {
	const user = "[profile user]\n" + userKeys
	environment := []string{"AWS_ACCESS_KEY_ID=key-of-env", "AWS_SECRET_ACCESS_KEY=hunter2hunter2"}
	everything := slices.Concat(environment, []string{"AWS_ENDPOINT_URL=$URL"})
	for _, c := range []struct {
		name, config string // $URL is the server, and $WRONG another
		env          []string
		want, err    string
	}{
		{name: "endpoint_url", config: "endpoint_url = $URL\n" + userKeys, want: "list by key-of-user in told"},
		{name: "region", config: "endpoint_url = $URL\nregion = mine\n" + userKeys, want: "list by key-of-user in mine"},
		{name: "services before endpoint_url", config: "endpoint_url = $WRONG\nservices = s\n" + userKeys + "[services s]\ns3 =\n  endpoint_url = $URL\nsqs =\n  endpoint_url = $WRONG\n", want: "list by key-of-user in told"},
		{name: "nested in the profile", config: "s3 =\n\tendpoint_url=$URL\n" + userKeys, want: "list by key-of-user in told"},
		{name: "variables before the profile", config: "endpoint_url = $WRONG\nregion = mine\n" + userKeys, env: []string{"AWS_ENDPOINT_URL=$URL", "AWS_REGION=env"}, want: "list by key-of-user in env"},
		{name: "keys of variables with the profile's server", config: "endpoint_url = $URL\n", env: environment, want: "list by key-of-env in told"},
		{name: "keys of the profile before a task's", config: "endpoint_url = $URL\n" + userKeys, env: []string{"AWS_CONTAINER_CREDENTIALS_FULL_URI=$WRONG"}, want: "list by key-of-user in told"},
		{name: "missing services", config: "endpoint_url = $WRONG\nservices = typo\n" + userKeys, err: "add [services typo]"},
		{name: "broken file that may name the server", config: "hunter2hunter2\n", env: environment, err: "is not an INI file"},
		{name: "broken file that may have the keys", config: "hunter2hunter2\n", env: []string{"AWS_ENDPOINT_URL=$WRONG"}, err: "no usable credentials"},
		{name: "missing profile that may name the server", env: append([]string{"AWS_PROFILE=typo"}, environment...), err: `"typo"`},
		{name: "missing profile that is not needed", env: append([]string{"AWS_PROFILE=typo"}, everything...), want: "list by key-of-env in told"},
		{name: "no credentials, on a machine with a role", config: "endpoint_url = $URL\ndefaults_mode = auto\n", env: []string{"AWS_EC2_METADATA_DISABLED=false"}, err: "no usable credentials"},
		{name: "a machine's role", config: "endpoint_url = $URL\nrole_arn = a\ncredential_source = Ec2InstanceMetadata\n", err: "Ec2InstanceMetadata"},
		{name: "no task", config: "endpoint_url = $URL\nrole_arn = a\ncredential_source = EcsContainer\n", err: "EcsContainer"},
		{name: "no variables", config: "endpoint_url = $URL\nrole_arn = a\ncredential_source = Environment\n", err: "no credentials"},
		{name: "no SSO session", config: "endpoint_url = $URL\nsso_start_url = $URL\nsso_region = mine\nsso_account_id = 1\nsso_role_name = a\n", err: "aws sso login"},
		{name: "broken file that is not needed", config: "hunter2hunter2\n", env: everything, want: "list by key-of-env in told"},
		{name: "settings for another server", config: "region = mine\nca_bundle = /gone\ns3 =\n  addressing_style = virtual\n", env: everything, want: "list by key-of-env in told"},
		{name: "keys of variables before a machine's role", config: "role_arn = a\ncredential_source = Ec2InstanceMetadata\n", env: everything, want: "list by key-of-env in told"},
		{name: "MFA", config: "endpoint_url = $URL\nrole_arn = a\nmfa_serial = device\nsource_profile = user\n" + user, err: "mfa_serial"},
		{name: "failing process", config: "endpoint_url = $URL\ncredential_process = false hunter2\n", err: "credential_process"},
		{
			name: "source_profile", config: "endpoint_url = $URL\nregion = mine\nrole_arn = a\nsource_profile = user\nexternal_id = outside\nrole_session_name = night\n" + user,
			want: "AssumeRole a outside night by key-of-user in mine; list by key-of-a in mine",
		},
		{
			name: "chain of roles", config: "endpoint_url = $URL\nrole_arn = a\nsource_profile = b\n[profile b]\nrole_arn = b\nsource_profile = user\n" + user,
			want: "AssumeRole b firedrill by key-of-user in us-east-1; AssumeRole a firedrill by key-of-b in us-east-1; list by key-of-a in told",
		},
		{
			name: "its own source", config: "endpoint_url = $URL\nrole_arn = a\nsource_profile = p\n" + userKeys,
			want: "AssumeRole a firedrill by key-of-user in us-east-1; list by key-of-a in told",
		},
		{
			name: "credential_source", config: "endpoint_url = $URL\nrole_arn = a\ncredential_source = Environment\n", env: environment,
			want: "AssumeRole a firedrill by key-of-env in us-east-1; list by key-of-a in told",
		},
		{
			name: "web identity", config: "endpoint_url = $WRONG\nrole_arn = a\nweb_identity_token_file = $TOKEN\n", env: []string{"AWS_ENDPOINT_URL_S3=$URL", "AWS_ENDPOINT_URL_STS=$URL"},
			want: "AssumeRoleWithWebIdentity a of-the-pod firedrill; list by key-of-a in told",
		},
		{
			name: "web identity at the profile's server", config: "endpoint_url = $URL\nrole_arn = a\nweb_identity_token_file = $TOKEN\n",
			want: "AssumeRoleWithWebIdentity a of-the-pod firedrill; list by key-of-a in told",
		},
		{
			name: "web identity of variables", env: []string{"AWS_ENDPOINT_URL=$URL", "AWS_ROLE_ARN=a", "AWS_WEB_IDENTITY_TOKEN_FILE=$TOKEN"},
			want: "AssumeRoleWithWebIdentity a of-the-pod firedrill; list by key-of-a in told",
		},
		{name: "refused role", config: "endpoint_url = $URL\nrole_arn = forbidden\nsource_profile = user\n" + user, want: "AssumeRole forbidden firedrill by key-of-user in us-east-1", err: "not authorized"},
		{name: "missing token", config: "endpoint_url = $URL\nrole_arn = a\nweb_identity_token_file = $TOKEN.gone\n", err: "no such file"},
		{name: "missing source", config: "endpoint_url = $URL\nrole_arn = a\nsource_profile = typo\n", err: "of profile typo"},
		{name: "circle", config: "endpoint_url = $URL\nrole_arn = a\nsource_profile = p\n", err: "failed to load assume role"},
	} {
		t.Run(c.name, func(t *testing.T) {
			server, wrong := newMockAWS(t, (*httptest.Server).Start), newMockAWS(t, (*httptest.Server).Start)
			fill := strings.NewReplacer("$URL", server.URL, "$WRONG", wrong.URL, "$TOKEN", written(t, "of-the-pod")).Replace
			t.Setenv("AWS_PROFILE", "p")
			t.Setenv("AWS_CONFIG_FILE", written(t, fill("[default]\nendpoint_url = $WRONG\n[profile p]\n"+c.config)))
			for _, variable := range c.env {
				name, value, _ := strings.Cut(fill(variable), "=")
				t.Setenv(name, value)
			}
			s, err := Open(t.Context(), "s3://backups", Options{})
			switch {
			case c.err != "":
				refused(t, err, nil, c.err)
				secretless(t, fmt.Sprint(err), "hunter2", "key-of-user")
			case err != nil:
				t.Fatal(err)
			default:
				defer s.Close()
				if !strings.Contains(c.want, "WebIdentity") {
					secretless(t, SecretsOf(s).Redact("hunter2hunter2"), "hunter2")
				}
			}
			if server.seen() != c.want || wrong.seen() != "" {
				t.Errorf("the server saw %q, want %q; the wrong one saw %q", server.seen(), c.want, wrong.seen())
			}
		})
	}
}

// readProfile returns the profile that the environment names.
func readProfile(t *testing.T) profile {
	t.Helper()
	p, err := readVariables()
	if err != nil {
		t.Fatal(err)
	}
	return p.named(t.Context(), p.env.SharedConfigProfile)
}

// No connection is made: the transport only notes the address.
func TestRoleChoosesItsSTSOrIsRefused(t *testing.T) {
	const role = "role_arn = a\nsource_profile = user\nmax_attempts = 1\n"
	for _, c := range []struct{ config, source, s3, want, err string }{
		{config: role + "region = eu-west-1\n", want: "sts.eu-west-1.amazonaws.com:443"},
		{config: role + "region = cn-north-1\n", s3: "https://s3.cn-north-1.amazonaws.com.cn", want: "sts.cn-north-1.amazonaws.com.cn:443"},
		{config: role, s3: "https://s3.test", err: "AWS_ENDPOINT_URL_STS"},
		{config: role, source: "endpoint_url = https://s3.test\n", err: "AWS_ENDPOINT_URL_STS"},
		{config: role, source: "services = s\n[services s]\ns3 =\n  endpoint_url = https://s3.test\n", err: "AWS_ENDPOINT_URL_STS"},
	} {
		t.Setenv("AWS_CONFIG_FILE", written(t, "[default]\n"+c.config+"[profile user]\n"+userKeys+c.source))
		transport := &http.Transport{DialContext: func(_ context.Context, _, address string) (net.Conn, error) {
			return nil, errors.New("did not dial " + address)
		}}
		k := known{profile: readProfile(t)}
		source, err := k.choose(t.Context(), Credentials{}, c.s3, transport)
		if c.err != "" || err != nil {
			refused(t, err, nil, cmp.Or(c.err, "no error"))
			continue
		}
		if _, err := source.Retrieve(t.Context()); !strings.Contains(fmt.Sprint(err), "did not dial "+c.want) {
			t.Errorf("%q: got %v, want the STS %s", c.config, err, c.want)
		}
	}
}

func TestConfiguredServersCanBeIgnored(t *testing.T) {
	t.Setenv("AWS_CONFIG_FILE", written(t, "[default]\nendpoint_url = http://profile.s3.test\nignore_configured_endpoint_urls = true\n"))
	t.Setenv("AWS_ENDPOINT_URL_STS", "http://variable.s3.test")
	for variable, want := range map[string]string{"": " ", "TRUE": " ", "false": "http://profile.s3.test http://variable.s3.test"} {
		t.Setenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", variable)
		p := readProfile(t)
		if got := p.server(t.Context(), "S3") + " " + p.server(t.Context(), "STS"); got != want {
			t.Errorf("with %q the servers are %q, want %q", variable, got, want)
		}
	}
}

func TestCABundleAddsToTheTrustedCAs(t *testing.T) {
	server := newMockAWS(t, (*httptest.Server).StartTLS)
	other, err := pki.New("other", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	_, _ = x509.SystemCertPool() // it is loaded once, and other tests must not trust the server
	t.Setenv("SSL_CERT_FILE", written(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))))
	t.Setenv("AWS_CA_BUNDLE", written(t, string(other.CertPEM())))
	profiles(t, "[default]\n"+userKeys)
	if s, err := Open(t.Context(), "s3://backups", Options{Endpoint: server.URL}); err != nil || s.Close() != nil {
		t.Error(err)
	}
}

func TestPrivateCA(t *testing.T) {
	server := newMockAWS(t, (*httptest.Server).StartTLS)
	bundle := written(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	for _, c := range []struct{ name, variable, config, err string }{
		{name: "variable before the profile", variable: bundle, config: "ca_bundle = /gone\n"},
		{name: "profile", config: "ca_bundle = " + bundle + "\n"},
		{name: "STS too", variable: bundle, config: "role_arn = a\nsource_profile = default\n"},
		{name: "unknown", err: "AWS_CA_BUNDLE, or the profile's ca_bundle"},
		{name: "unknown to STS", config: "role_arn = a\nsource_profile = default\n", err: "AWS_CA_BUNDLE"},
		{name: "missing file", variable: bundle + ".gone", err: "no such file"},
		{name: "not PEM", variable: written(t, "text"), err: "no PEM certificate"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("AWS_CA_BUNDLE", c.variable)
			t.Setenv("AWS_CONFIG_FILE", written(t, "[default]\nendpoint_url = "+server.URL+"\n"+userKeys+c.config))
			if s, err := Open(t.Context(), "s3://backups", Options{}); c.err != "" {
				refused(t, err, nil, c.err)
			} else if err != nil || s.Close() != nil {
				t.Error(err)
			}
		})
	}
}

func TestServerWithoutPathStyle(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.Host, "backups.") || r.URL.Path != "/" {
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `<Error><Code>SecondLevelDomainForbidden</Code><Message>Use the Virtual hosted style.</Message></Error>`)
			return
		}
		fmt.Fprint(w, `<ListBucketResult></ListBucketResult>`)
	}))
	defer server.Close()
	o := Options{Endpoint: strings.Replace(server.URL, "127.0.0.1", "s3.test", 1)}
	profiles(t, "[default]\n"+userKeys)
	_, err := Open(t.Context(), "s3://backups", o)
	refused(t, err, nil, "s3.addressing_style virtual")
	t.Setenv("AWS_CONFIG_FILE", written(t, "[default]\ns3 =\n  addressing_style = virtual\n"))
	if s, err := Open(t.Context(), "s3://backups", o); err != nil || s.Close() != nil {
		t.Error(err)
	}
}

func TestGivenCredentialsIgnoreTheProfile(t *testing.T) {
	t.Setenv("AWS_CA_BUNDLE", "/gone")
	for _, config := range []string{"[default]\nca_bundle = /gone\ns3 =\n  addressing_style = virtual\n", "[broken"} {
		t.Setenv("AWS_CONFIG_FILE", written(t, config))
		onOurServer(t).open(t)
	}
}

// The AWS CLI accepts this value, and the SDK for Go does not.
func TestARefusedVariableMattersOnlyIfVariablesAreNeeded(t *testing.T) {
	t.Setenv("AWS_RETRY_MODE", "legacy")
	p := onOurServer(t)
	p.open(t)
	_, err := Open(t.Context(), p.location, Options{Endpoint: p.options.Endpoint})
	refused(t, err, nil, "AWS_RETRY_MODE")
}
