package snapshot_test

import (
	"encoding/ascii85"
	"encoding/base32"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
)

var asBase64 = base64.StdEncoding.EncodeToString

func folded(text string, width int, before, after string) string {
	var out strings.Builder
	for line := range slices.Chunk([]byte(text), width) {
		out.WriteString(before + string(line) + after)
	}
	return out.String()
}

func sopsValue(content []byte) string {
	return "ENC[AES256_GCM,data:" + asBase64(content) + ",iv:AAAA,tag:AAAA,type:str]"
}

func sopsJSON(content []byte) string {
	return "{\n\t\"data\": \"" + sopsValue(content) + "\",\n\t\"sops\": {}\n}"
}

func sopsYAML(content []byte) string { return "data: " + sopsValue(content) + "\nsops: {}\n" }

const olderBackup = "before-upgrade.db"

// chosenBeside returns the choice between a file and an older snapshot, and the error of fetching the chosen file.
func chosenBeside(t *testing.T, db []byte, name, content, command string) (string, error) {
	dir := t.TempDir()
	u := snapshot.Unpacking{DecryptCommand: command}
	check(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	check(os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Now().Add(-time.Hour)))
	check(os.WriteFile(filepath.Join(dir, olderBackup), db, 0o600))
	check(os.Chtimes(filepath.Join(dir, olderBackup), time.Time{}, time.Now().Add(-9*time.Hour)))
	s, err := snapshot.Locate(t.Context(), dir, snapshot.Query{Unpacking: u})
	if err != nil {
		return "", err
	}
	defer s.Close()
	c, err := s.Fetch(t.Context(), snapshot.Options{Unpacking: u})
	if err == nil {
		c.File.Close()
	}
	return s.Object, err
}

func TestABackupEncodedAsTextIsNotPassedOver(t *testing.T) {
	db := aSnapshot(t, 50)
	asASCII85 := wrapper(ascii85.NewEncoder)
	for _, data := range [][]byte{db, noise(200 << 10)} {
		for name, content := range map[string]string{
			"nightly.sops.json":    sopsJSON(data),
			"nightly.enc.yaml":     sopsYAML(data),
			"nightly.sops":         `{"data":"` + sopsValue(data) + `"}`,
			"nightly.env":          "data=" + sopsValue(data),
			"nightly.json.sops":    sopsJSON(data),
			"nightly.json.gz":      string(asGzip([]byte(sopsJSON(data)))),
			"bundle.tar":           string(asTar(entry{"etcd.db.yaml", []byte(sopsYAML(data))})),
			"small.db.gz.yaml":     sopsYAML(data[:600]),
			"etcd-2026-01-02.json": sopsJSON(data[:600]),
			"age.txt":              string(asArmor(asAge(data))),
			"gpg.txt":              "gpg: a warning\n-----BEGIN PGP MESSAGE-----\n\n" + folded(asBase64(data), 64, "", "\n"),
			"ansible.yml":          "$ANSIBLE_VAULT;1.1;AES256\n" + folded(hex.EncodeToString(data), 80, "", "\n"),
			"cms.pem":              "-----BEGIN CMS-----\n" + folded(asBase64(data), 64, "", "\n"),
			"smime.p7m":            "MIME-Version: 1.0\r\n\r\n" + folded(asBase64(data), 64, "", "\r\n"),
			"transit":              "vault:v1:" + asBase64(data),
			"nightly.jwe":          "e30..AAAA." + base64.RawURLEncoding.EncodeToString(data) + ".AAAA",
			"envelope.json":        `{"key": "AAAA", "blob": "` + folded(asBase64(data), 76, "", `\n`) + `"}`,
			"block.yaml":           "blob: |\n" + folded(asBase64(data), 76, "  ", "\n"),
			"base64.txt":           asBase64(data),
			"base32.txt":           folded(base32.StdEncoding.EncodeToString(data), 76, "", "\n"),
			"hex.txt":              folded(hex.EncodeToString(data), 60, "", "\n"),
			"nightly.hex":          hex.Dump(data),
			"nightly.a85":          string(asASCII85(data)),
			"zeros.uu":             "begin 600 etcd.db\n" + folded(strings.Repeat(" ", 6000), 60, "M", "\n"),
			"folded.a85":           folded(string(asASCII85(data)), 60, "", "\n"),
		} {
			if got, err := chosenBeside(t, db, name, content, ""); got != name || !snapshot.IsUnfit(err) {
				t.Errorf("took %s with %v, want %s as unfit", got, err, name)
			}
			if got, err := chosenBeside(t, db, name, content, "false"); got == olderBackup || err == nil || snapshot.IsUnfit(err) {
				t.Errorf("%s and a failing command: took %s with %v, want no verdict", name, got, err)
			}
		}
	}
}

func TestTheUsersCommandGetsEncodedText(t *testing.T) {
	db := aSnapshot(t, 50)
	for name, content := range map[string]string{"a.yaml": sopsYAML(db), "a.tar": string(asTar(entry{"etcd.db.yaml", []byte(sopsYAML(db))}))} {
		if got, err := chosenBeside(t, db, name, content, "cut -s -d, -f2 | cut -d: -f2 | base64 -d"); got != name || err != nil {
			t.Errorf("took %s with %v, want %s without an error", got, err, name)
		}
	}
}

func TestTextBesideABackupIsPassedOver(t *testing.T) {
	db := aSnapshot(t, 50)
	lines := func(format string) string {
		var out strings.Builder
		for range 900 {
			fmt.Fprintf(&out, format, noise(32))
		}
		return out.String()
	}
	for name, content := range map[string]string{
		"manifest":             lines("%x  etcd.db\n"),
		"hashes.txt":           lines("%x\n"),
		"journal":              lines("03:00:00 saved %x\n"),
		"keys":                 lines("/registry/pods/kube-system/%x\n"),
		"etcd.db.json":         "[" + lines(`{"sha256":"%x"},`) + "{}]",
		"progress.txt":         strings.Repeat("=", 20000),
		"backup.log":           "body: " + asBase64(noise(20000)),
		"backup.log.age":       string(asArmor(asAge(noise(20000)))),
		"resources.yaml.age":   string(asArmor(asAge(noise(20000)))),
		"etcd.db.sig":          asBase64(noise(512)),
		"snapshot.json":        `{"wrapped_key": "` + asBase64(noise(512)) + `"}`,
		"etcd.db.key.json":     sopsJSON(noise(32)),
		"token.sops":           sopsYAML(noise(100)),
		"kubeconfig.sops":      sopsYAML(noise(5000)),
		"encryption.sops.json": sopsJSON(noise(4000)),
		"secrets.sops.yaml":    strings.Repeat("crt: "+sopsValue(noise(1500))+"\n", 20),
		"release.yaml":         "apiVersion: v1\ndata:\n  release: " + asBase64(noise(20000)),
		"ca":                   "-----BEGIN CERTIFICATE-----\n" + folded(asBase64(noise(5000)), 64, "", "\n"),
		"settings.tar":         string(asTar(entry{"etcd/token.yaml", []byte(sopsYAML(noise(5000)))})),
	} {
		for _, command := range []string{"", "false"} {
			if got, err := chosenBeside(t, db, name, content, command); got != olderBackup || err != nil {
				t.Errorf("beside %s, with the command %q: took %s with %v, want %s", name, command, got, err, olderBackup)
			}
		}
	}
}
