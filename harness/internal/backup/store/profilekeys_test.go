package store

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// keysProgram prints its first argument as the secret and its second as the expiration, and counts its calls in a file.
const keysProgram = `#!/bin/sh
echo >>"$0.calls"
printf '{"Version": 1, "AccessKeyId": "id", "SecretAccessKey": "%s", "Expiration": "%s"}' "${1:-of-process}" "${2:-2999-01-01T00:00:00Z}"
`

// writeKeysProgram writes keysProgram under the names "keys" and "my keys", and returns their directory.
func writeKeysProgram(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"keys", "my keys"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(keysProgram), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestKeysOfAProfile(t *testing.T) {
	const id = "aws_access_key_id = id\n"
	dir := writeKeysProgram(t)
	for _, c := range []struct {
		name, config, credentials string
		env                       []string // without any: AWS_PROFILE=p
		secret, token, err        string
	}{
		{name: "process without an argument", config: "[profile p]\ncredential_process = $DIR/keys\n", secret: "of-process"},
		{name: "process with quotes", config: "[profile p]\ncredential_process = \"$DIR/my keys\" 'a b;$HOME' ''\n", secret: "a b;$HOME"},
		{name: "stored keys before the process", config: "[profile p]\ncredential_process = $DIR/keys\n", credentials: "[p]\n" + userKeys, secret: "hunter2hunter2"},
		{name: "process with an open quote", config: "[profile p]\ncredential_process = $DIR/keys 'hunter2\n", err: "credential_process"},
		{name: "process with other output", config: "[profile p]\ncredential_process = echo hunter2\n", err: "no JSON with Version 1"},
		{name: "hash and semicolon", config: "[profile p]\n" + id + "aws_secret_access_key = made#up;too # a comment\n", secret: "made#up;too"},
		{name: "quotes and a backslash", credentials: "[p]\n" + id + "aws_secret_access_key = `a\"%(b)s\\\n", secret: "`a\"%(b)s\\"},
		{name: "keys in quotes", credentials: "[p]\naws_access_key_id = 'id'\naws_secret_access_key = \"quoted\"\n", secret: "quoted"},
		{name: "capitals", config: "[profile p]\nAWS_ACCESS_KEY_ID = id\nAWS_Secret_Access_Key = capital\n", secret: "capital"},
		{name: "comments, colons and CRLF", credentials: "; ours\r\n[p] # prod\r\n  aws_access_key_id: id # old\r\n  aws_secret_access_key: a=b\r\n", secret: "a=b"},
		{name: "token", credentials: "[p]\n" + userKeys + "aws_session_token = new\n", secret: "hunter2hunter2", token: "new"},
		{name: "AWS_DEFAULT_PROFILE", config: "[profile p]\n" + userKeys, env: []string{"AWS_DEFAULT_PROFILE=p"}, secret: "hunter2hunter2"},
		{name: "AWS_PROFILE first", config: "[profile p]\n" + userKeys, env: []string{"AWS_DEFAULT_PROFILE=other", "AWS_PROFILE=p"}, secret: "hunter2hunter2"},
		{name: "half a key", config: "[profile p]\n" + id, err: "partial credentials"},
	} {
		t.Run(c.name, func(t *testing.T) {
			fill := strings.NewReplacer("$DIR", dir).Replace
			t.Setenv("AWS_CONFIG_FILE", written(t, fill(c.config)))
			t.Setenv("AWS_SHARED_CREDENTIALS_FILE", written(t, fill(c.credentials)))
			if c.env == nil {
				t.Setenv("AWS_PROFILE", "p")
			}
			for _, variable := range c.env {
				name, value, _ := strings.Cut(variable, "=")
				t.Setenv(name, value)
			}
			server := newMockAWS(t, (*httptest.Server).Start)
			s, err := Open(t.Context(), "s3://backups", Options{Endpoint: server.URL})
			if c.err != "" {
				refused(t, err, nil, c.err)
				secretless(t, fmt.Sprint(err), "hunter2")
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			got, err := s.(*bucket).client.GetCreds()
			if err != nil || got.SecretAccessKey != c.secret || got.SessionToken != c.token {
				t.Errorf("got the secret %q and the token %q, %v, want %q and %q", got.SecretAccessKey, got.SessionToken, err, c.secret, c.token)
			}
			if want := "list by " + got.AccessKeyID + " in told"; server.seen() != want || strings.Contains(got.AccessKeyID, " ") {
				t.Errorf("the server saw %q, want %q", server.seen(), want)
			}
		})
	}
}

func TestCredentialProcessRunsAgainOnlyAfterExpiry(t *testing.T) {
	for left, want := range map[time.Duration]int{time.Hour: 1, time.Second: 2} {
		program := filepath.Join(writeKeysProgram(t), "keys")
		profiles(t, "[default]\ncredential_process = "+program+" secret "+time.Now().Add(left).Format(time.RFC3339))
		b, _, err := OpenBucket(t.Context(), "s3://backups", Options{Endpoint: "http://s3.test"})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := b.bucket.client.GetCreds(); err != nil {
			t.Fatal(err)
		}
		if calls, err := os.ReadFile(program + ".calls"); len(calls) != want {
			t.Errorf("with %v left it ran %d times, %v, want %d", left, len(calls), err, want)
		}
	}
}
