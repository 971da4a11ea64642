package sshserver

import (
	"encoding/base64"
	"math/big"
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

func TestOnlyAKeyThatCanLogInIsAccepted(t *testing.T) {
	g := NewWithT(t)
	ofBits := func(bits int) *big.Int { return new(big.Int).SetBit(big.NewInt(1), bits-1, 1) }
	// line returns a public key in the format of RFC 4253, section 6.6.
	line := func(keyType string, numbers ...*big.Int) string {
		wire := ssh.Marshal(struct{ Type string }{keyType})
		for _, n := range numbers {
			wire = append(wire, ssh.Marshal(struct{ N *big.Int }{n})...)
		}
		return keyType + " " + base64.StdEncoding.EncodeToString(wire)
	}

	_, err := parseKey(line("ssh-dss", ofBits(1024), ofBits(160), ofBits(1000), ofBits(1000)))
	g.Expect(err).To(MatchError("is a key of the type ssh-dss, which is not supported"))
	_, err = parseKey(line("ssh-rsa", big.NewInt(65537), ofBits(2048)))
	g.Expect(err).NotTo(HaveOccurred())
}
