package sshserver

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Players are the public keys of each invited player, by name.
type Players map[string][]ssh.PublicKey

// validName matches the names that need no quotes in an ssh command.
var validName = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9._-]{0,31}$`)

// Invite adds the keys in a file. The argument is NAME=FILE, or a file that is named after the player, such as ana.pub.
func (p Players) Invite(argument string) error {
	name, path, isNamed := strings.Cut(argument, "=")
	if !isNamed {
		path = argument
		name = strings.TrimSuffix(filepath.Base(path), filepath.Ext(path))
	}
	if !validName.MatchString(name) || name == bastion.ByCompletion {
		return hint.Add(fmt.Errorf("%q is not a valid player name", name), "pass NAME=FILE, with a name of up to 32 letters, digits, dots, hyphens and underscores")
	}

	keys, err := readKeys(path)
	if err != nil {
		return err
	}
	p[name] = append(p[name], keys...)
	return nil
}

func (p Players) hasKey(name string, key ssh.PublicKey) bool {
	return slices.ContainsFunc(p[name], func(known ssh.PublicKey) bool { return bytes.Equal(known.Marshal(), key.Marshal()) })
}

const (
	maxKeyFile = 1 << 20 // bytes
	keyHint    = "ask the player for a public key in OpenSSH's format, such as ~/.ssh/id_ed25519.pub"
)

// readKeys reads a file with one public key on each line. Its errors never quote the file, because it may be a secret.
func readKeys(path string) (keys []ssh.PublicKey, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, hint.Add(err, keyHint)
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, maxKeyFile))
	if err != nil {
		return nil, err
	}
	text := strings.TrimPrefix(string(content), "\ufeff") // the byte order mark of Windows editors
	if strings.Contains(text, "PRIVATE KEY-----") {
		return nil, hint.Add(errors.New("the file contains a private key"), keyHint)
	}

	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		key, err := parseKey(line)
		if err != nil {
			return nil, hint.Add(fmt.Errorf("line %d %w", i+1, err), keyHint)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, hint.Add(errors.New("the file contains no public key"), keyHint)
	}
	return keys, nil
}

// parseKey refuses options and certificates, because their restrictions would not be enforced.
func parseKey(line string) (ssh.PublicKey, error) {
	key, _, options, _, err := ssh.ParseAuthorizedKey([]byte(line))
	if keyType := typeOf(line); err != nil && keyType != "" && !isSupported(keyType) {
		return nil, unsupportedType(keyType)
	} else if err != nil {
		return nil, errors.New("is not a public key")
	}
	if len(options) > 0 {
		return nil, errors.New("has options before the key, which are not supported")
	}
	if _, isCertificate := key.(*ssh.Certificate); isCertificate {
		return nil, errors.New("is a certificate, which is not supported")
	}
	if !isSupported(key.Type()) {
		return nil, unsupportedType(key.Type())
	}
	return key, nil
}

// typeOf returns the type of a key that the library may not parse, such as ssh-dss, or "" if the line is no key. The encoded key
// begins by repeating its type (RFC 4253, section 6.6).
func typeOf(line string) string {
	fields := strings.Fields(line)
	if len(fields) < 2 {
		return ""
	}
	wire, err := base64.StdEncoding.DecodeString(fields[1])
	if err != nil || !bytes.HasPrefix(wire, ssh.Marshal(struct{ Type string }{fields[0]})) {
		return ""
	}
	return fields[0]
}

func isSupported(keyType string) bool {
	// An RSA key has the type ssh-rsa, but signs with algorithms of other names (RFC 8332).
	return keyType == ssh.KeyAlgoRSA || slices.Contains(ssh.SupportedAlgorithms().PublicKeyAuths, keyType)
}

func unsupportedType(keyType string) error {
	return fmt.Errorf("is a key of the type %s, which is not supported", keyType)
}
