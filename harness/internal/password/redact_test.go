package password

import (
	"regexp"
	"slices"
	"testing"
)

func TestRedactReplacesOnlySecrets(t *testing.T) {
	secret := regexp.MustCompile(`«([^»]*)»`)
	for _, marked := range []string{
		"ETCDCTL_USER=root:«two words;&»\nA=b",
		"ETCD_ROOT_PASSWORD=«a b»\r\nA=b",
		"# OLD_PASSWORD='«$ecret»'",
		"PASSWORD='«a$(b»'",
		"export CONSUL_HTTP_TOKEN=\"«one\ntwo»\"\nA=b",
		"#!/bin/sh\nKEY=«9f3a»\nopenssl enc -d -k «s3cret» -in a\nopenssl enc -K \"$KEY\"",
		"AWS_SECRET_ACCESS_KEY=«/aB3/x+Yz»\nAZURE_STORAGE_KEY=«abc==»\nSLACK_WEBHOOK_URL=«https://hooks.example/a»",
		"HTTPS_PROXY=http://me:«pw»@proxy.example:3128",
		`Environment="A=b" "DB_PASSWORD=«a b»" "API_KEY=«c d»" "C=d"`,
		"Environment=VAULT_TOKEN=«s.abc» A=b",
		"ExecStartPost=/usr/bin/etcdctl --user root:«pw» endpoint health",
		"env:\n- name: BGP_PASSWORD\n  value: «a b»\n- name: A\n  value: b",
		`{"name": "ETCDCTL_USER", "value": "root:«pw»"}`,
		"token: «K10::server:abc»\npassword: |\n  «abc»\nname: a",
		"#!/bin/sh\nX=«hunter22»\nPASSWORD=«pw» etcdctl --password \"$X\" get a",
		"#!/bin/sh\nPASSWORD=$(cat /etc/pw)\nTOKEN=\"${TOKEN:-«abc»}\"\netcdctl --user \"root:$PASSWORD\" --key \"$dir/a\" get a",
		"ETCD_INITIAL_CLUSTER_TOKEN=shop\nETCD_AUTH_TOKEN=simple\nETCD_AUTH_TOKEN_TTL=30\nETCD_CLIENT_CERT_AUTH=true\nUser=etcd",
		"ETCDCTL_KEY=/etc/ssl/a\nPEER_KEY=$DIR/peer\nETCD_KEY_FILE=k\nPASSWORD_FILE=pw\nPASSWORD=\nA=b",
		"auth-token: simple\ninitial-cluster-token: a\nautomountServiceAccountToken: false\ntolerations:\n- key: a",
		"- --kubelet-client-key=/etc/kubernetes/pki/a.key\n- --enable-bootstrap-token-auth=true\n- --authorization-mode=Node,Webhook",
	} {
		got, _ := Redact(secret.ReplaceAllString(marked, "$1"))
		if want := secret.ReplaceAllString(marked, Redacted); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRedactNamesTheChangedLines(t *testing.T) {
	if _, got := Redact("A=b\nTOKEN='a\nb'\nPASSWORD=c\n"); !slices.Equal(got, []int{2, 3}) {
		t.Errorf("got the lines %v, want 2 and 3", got)
	}
}
