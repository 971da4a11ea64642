package sshserver

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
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
	if err != nil {
		return nil, errors.New("is not a public key")
	}
	if len(options) > 0 {
		return nil, errors.New("has options before the key, which are not supported")
	}
	if _, isCertificate := key.(*ssh.Certificate); isCertificate {
		return nil, errors.New("is a certificate, which is not supported")
	}
	// An RSA key has the type ssh-rsa, but signs with algorithms of other names (RFC 8332).
	if key.Type() != ssh.KeyAlgoRSA && !slices.Contains(ssh.SupportedAlgorithms().PublicKeyAuths, key.Type()) {
		return nil, fmt.Errorf("is a key of the type %s, which is not supported", key.Type())
	}
	return key, nil
}
