package sshserver

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"
	"golang.org/x/crypto/ssh"
)

func TestAPlayerIsNamedByTheArgumentOrTheFile(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	key := string(ssh.MarshalAuthorizedKey(newKey(g).PublicKey()))
	g.Expect(os.WriteFile("ana.pub", []byte("\ufeff"+key+"\r\n# her laptop\r\n"+key), 0o600)).To(Succeed())

	players := Players{}
	for _, argument := range []string{"./ana.pub", "ben=ana.pub", "ben=ana.pub"} {
		g.Expect(players.Invite(argument)).To(Succeed())
	}
	g.Expect(players).To(And(HaveLen(2), HaveKeyWithValue("ana", HaveLen(2)), HaveKeyWithValue("ben", HaveLen(4))))
	for _, name := range []string{"", "-v", "the facilitator", "completion"} {
		g.Expect(players.Invite(name + "=ana.pub")).To(MatchError(ContainSubstring("is not a valid player name")))
	}
}

func TestAWrongKeyFileIsRefusedWithoutQuotingIt(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	key := string(ssh.MarshalAuthorizedKey(newKey(g).PublicKey()))
	for content, want := range map[string]string{
		"":                     "contains no public key",
		key + "SECRET":         "line 2 is not a public key",
		`from="SECRET" ` + key: "line 1 has options",
		"-----BEGIN OPENSSH PRIVATE KEY-----\nSECRET": "contains a private key",
	} {
		g.Expect(os.WriteFile("ana.pub", []byte(content), 0o600)).To(Succeed())
		g.Expect(Players{}.Invite("ana.pub")).To(MatchError(And(ContainSubstring(want), Not(ContainSubstring("SECRET")))))
	}
}
