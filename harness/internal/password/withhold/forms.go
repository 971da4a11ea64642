package withhold

import (
	"strconv"
	"strings"
	"time"
)

// form is a pattern that is much faster than a regular expression. It has parts, of which only the first is required. Each part
// lists shapes, and takes the first that matches. In a shape, # is a digit, ~ is up to two more, % is a hexadecimal digit, and & is
// a letter or a digit.
type form [][]string

func formOf(parts ...string) (f form) {
	for _, shapes := range parts {
		f = append(f, strings.Fields(shapes))
	}
	return f
}

const fraction = ".#~~~~"

var (
	quantity = formOf("0x%%%% 0x%%% 0x%% #~~", fraction, "KiB MiB GiB TiB Ki Mi Gi kB KB MB GB TB min ms us µs ns st nd rd th s m h d k K M G T B")
	// marks are a placeholder, a mask, an escaped line break, and a terminal's colours.
	marks = formOf("[withheld-%%%%%%] *** \\n \\r \\t \x1b[#~m \x1b[#~;#~m \x1b[#~;#~;#~m \x1b[m \x1b[K")
)

// publicForms returns the forms of numbers and names that are no secret. Plain digits count as a time only near that of the drill.
func publicForms(now time.Time) []form {
	times := "20##-##-## 20##/##/## ##:##:##"
	for i := range 4 {
		month := now.AddDate(0, 0, 1-28*i).Format("200601")
		seconds := strconv.FormatInt(now.Unix()/10_000+int64(i-1), 10) // all but the last four digits of the Unix time
		times += " " + strings.NewReplacer("M", month, "S", seconds).Replace("M######## M###### M## S############# S####### S####")
	}
	const clock = "T##:##:## T###### T#### _##:##:## _##-##-## _###### _#### -##-##-## -###### -####"
	return []form{
		formOf("tmp.&&&&&&&&&& 20######T######Z-&&&&&&&&&&"), // a name from mktemp, and the ID of a starter runbook's run
		formOf(times, clock, fraction, "Z +##:## -##:## +#### -####"),
		formOf("#~.#~.#~ v#~.#~.#~", ".#~"), // a version or an address
		formOf("#~h#~m#~ #~m#~ #~h#~", fraction, "s m"),
		formOf("0000%%%%%%%%%%%%-0000%%%%%%%%%%%% 00000000%%%%%%%% 100####### 100####"), // etcd's logs, snapshots and revisions
		formOf("r100####### r100####"),                                                  // such a revision in the name of a starter's archive
	}
}

// lengthIn returns the length of the form at the start of a text, or 0.
func (f form) lengthIn(text string) (n int) {
	for _, shapes := range f {
		for _, shape := range shapes {
			if shape[0] != text[n] && shape[0] != '#' { // no shape begins with another wildcard
				continue
			}
			if length := shapeLength(text[n:], shape); length > 0 {
				n += length
				break
			}
		}
		if n == 0 || n == len(text) {
			break
		}
	}
	return n
}

func shapeLength(text, shape string) (n int) {
	for _, s := range []byte(shape) {
		switch {
		case s == '~':
			n += digitsIn(text[n:min(n+2, len(text))])
		case n == len(text):
			return 0
		case s == '#' && isDigit(text[n]), s == '%' && (isDigit(text[n]) || ('a' <= text[n] && text[n] <= 'f')), s == '&' && isWordByte[text[n]],
			s == text[n] && s != '#' && s != '%' && s != '&':
			n++
		default:
			return 0
		}
	}
	return n
}
