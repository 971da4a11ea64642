package store

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"log"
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

	"github.com/minio/minio-go/v7/pkg/credentials"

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

// seen returns the requests. Credentials are read twice, so repetitions are left out.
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
		{name: "broken file that may have the keys", config: "hunter2hunter2\n", env: []string{"AWS_ENDPOINT_URL=$WRONG"}, err: "is not an INI file"},
		{name: "broken file that is not needed", config: "hunter2hunter2\n", env: everything, want: "list by key-of-env in told"},
		{name: "settings for another server", config: "region = mine\nca_bundle = /gone\ns3 =\n  addressing_style = virtual\n", env: everything, want: "list by key-of-env in told"},
		{name: "keys of variables before a machine's role", config: "role_arn = a\ncredential_source = Ec2InstanceMetadata\n", env: everything, want: "list by key-of-env in told"},
		{name: "stored keys of a role", config: "endpoint_url = $URL\nrole_arn = a\nmfa_serial = device\n" + userKeys, want: "list by key-of-user in told"},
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
		{name: "refused role", config: "endpoint_url = $URL\nrole_arn = forbidden\nsource_profile = user\n" + user, want: "AssumeRole forbidden firedrill by key-of-user in us-east-1", err: "not authorized"},
		{name: "missing token", config: "endpoint_url = $URL\nrole_arn = a\nweb_identity_token_file = $TOKEN.gone\n", err: "no such file"},
		{name: "missing source", config: "endpoint_url = $URL\nrole_arn = a\nsource_profile = typo\n", err: "no credentials"},
		{name: "circle", config: "endpoint_url = $URL\nrole_arn = a\nsource_profile = p\n", err: "provides no credentials"},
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

// These profiles are only read: no request is made.
func TestRoleChoosesItsSTSOrIsRefused(t *testing.T) {
	const role = "role_arn = a\nsource_profile = user\n"
	for _, c := range []struct{ config, source, s3, want, err string }{
		{config: role + "region = eu-west-1\n", want: "https://sts.eu-west-1.amazonaws.com"},
		{config: role + "region = cn-north-1\n", s3: "https://s3.cn-north-1.amazonaws.com.cn", want: "https://sts.cn-north-1.amazonaws.com.cn"},
		{config: role, s3: "https://s3.test", err: "AWS_ENDPOINT_URL_STS"},
		{config: role, source: "endpoint_url = https://s3.test\n", err: "AWS_ENDPOINT_URL_STS"},
		{config: role + "mfa_serial = device\n", err: "mfa_serial"},
		{config: "role_arn = a\ncredential_source = Ec2InstanceMetadata\n", err: "Ec2InstanceMetadata"},
		{config: "role_arn = a\ncredential_source = EcsContainer\n", err: "provides no credentials"},
	} {
		t.Setenv("AWS_CONFIG_FILE", written(t, "[default]\n"+c.config+"[profile user]\n"+userKeys+c.source))
		p := readProfile()
		var k known
		if err := k.find(Credentials{}, p, c.s3); c.err != "" {
			refused(t, err, nil, c.err)
		} else if got := stsOf(k.Provider); err != nil || got != c.want {
			t.Errorf("%q: STS is %q, want %q: %v", c.config, got, c.want, err)
		}
	}
}

func TestConfiguredServersCanBeIgnored(t *testing.T) {
	t.Setenv("AWS_CONFIG_FILE", written(t, "[default]\nendpoint_url = http://profile.s3.test\nignore_configured_endpoint_urls = true\n"))
	t.Setenv("AWS_ENDPOINT_URL_STS", "http://variable.s3.test")
	for variable, want := range map[string]string{"": " ", "TRUE": " ", "false": "http://profile.s3.test http://variable.s3.test"} {
		t.Setenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", variable)
		if p := readProfile(); p.server("s3")+" "+p.server("sts") != want {
			t.Errorf("with %q the servers are %q and %q, want %q", variable, p.server("s3"), p.server("sts"), want)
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

func stsOf(p credentials.Provider) string {
	if r, ok := p.(*role); ok {
		return r.STSEndpoint
	}
	return ""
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
