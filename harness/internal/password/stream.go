package password

import "github.com/etcd-firedrill/firedrill/harness/lazyregexp"

// The lines of a private key. Ansible quotes them, and pdsh puts a host's name before each.
var (
	beginsKey     = lazyregexp.New(keyBegins + `["',\s]*$|` + encodedKeyBegins + `[A-Za-z0-9+/]{0,60}\s*$`)
	beforeKeyData = lazyregexp.New(`^\s*$|` + keyHeader)
	firstKeyData  = lazyregexp.New(`([A-Za-z0-9+/=]{64,})["',\s]*$`)
	lastKeyData   = lazyregexp.New(`(^|[\s"'])(?:[A-Za-z0-9+/=]{4}){1,3}(["',\s]*)$`)
	laterKeyData  = lazyregexp.New(`([A-Za-z0-9+/=]{16,})["',\s]*$`)
)

// Stream masks output that is shown line by line. It is not safe for concurrent use.
type Stream struct {
	Masker *Masker

	keyData *lazyregexp.Regexp // matches the next line of a private key; nil outside of one
	echo    echoFilter
}

// NextCommand declares that the shell has begun another command, so that the next line is not a part of a value.
func (s *Stream) NextCommand() { s.echo = echoFilter{} }

// Part masks a part of the output that is stored by itself, if it may continue a value.
func (s *Stream) Part(text string) string {
	if !s.echo.isRestricted && !s.echo.afterSetting {
		return text
	}
	return s.Masker.textAfter(new(s.echo), text)
}

// Line is like Masker.Output for the next line. It also masks a private key or an echoed value that began on an earlier line.
func (s *Stream) Line(line string) string {
	switch {
	case beginsKey.MatchString(line):
		s.keyData = firstKeyData
	case s.keyData == nil, beforeKeyData.MatchString(line):
	case s.keyData.MatchString(line):
		s.Masker.mu.Lock()
		s.Masker.remember(secret{text: s.keyData.FindStringSubmatch(line)[1]})
		s.Masker.mu.Unlock()
		s.keyData = laterKeyData
	case s.keyData == laterKeyData: // the rest is too short to be masked wherever it appears
		s.keyData = nil
		line = lastKeyData.ReplaceAllString(line, "${1}"+mask+"${2}")
	default:
		s.keyData = nil
	}
	s.echo.isOutput = true
	return s.Masker.textAfter(&s.echo, line)
}
