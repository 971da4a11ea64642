package operation

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Call has the fields of bastion.Call, so that each can be assigned to the other.
type Call = struct {
	By, Verb string
	Args     []string
}

// protocol is the version number that is sent with every call, so that unrelated JSON is rejected.
const protocol = 2

// MostLine is how many bytes a call's line may have. Command lines are much shorter.
const MostLine = 1 << 20

// line is the wire format of a call. Arguments are byte slices, because JSON strings would replace invalid UTF-8.
type line struct {
	Protocol int      `json:"firedrill"`
	By       string   `json:"by,omitempty"`
	Verb     string   `json:"verb"`
	Args     [][]byte `json:"args,omitempty"`
}

// WriteCall writes a call as one line.
func WriteCall(w io.Writer, c Call) error {
	l := line{Protocol: protocol, By: c.By, Verb: c.Verb}
	for _, arg := range c.Args {
		l.Args = append(l.Args, []byte(arg))
	}
	text, err := json.Marshal(l)
	if err != nil {
		return err
	}
	if len(text) >= MostLine {
		return hint.Add(fmt.Errorf("the command is %d bytes long, but must be shorter than %d", len(text), MostLine),
			"pass long text in a file or on standard input")
	}
	_, err = w.Write(append(text, '\n'))
	return err
}

// ErrNoCall is returned for input that is not a valid call.
var ErrNoCall = hint.Add(errors.New("the request did not come from this version of firedrill"), "use the `firedrill` in the PATH of the runbook or shell")

// ReadCall reads one call of at most MostLine bytes. It returns ErrNoCall for invalid input, and the read error if there
// was no input.
func ReadCall(r *bufio.Reader) (Call, error) {
	var text []byte
	err := bufio.ErrBufferFull
	for errors.Is(err, bufio.ErrBufferFull) && len(text) < MostLine {
		var part []byte
		part, err = r.ReadSlice('\n')
		text = append(text, part...)
	}
	if len(text) == 0 {
		return Call{}, err
	}
	var l line
	if err != nil || json.Unmarshal(text, &l) != nil || l.Protocol != protocol {
		return Call{}, ErrNoCall
	}
	c := Call{By: l.By, Verb: l.Verb}
	for _, arg := range l.Args {
		c.Args = append(c.Args, string(arg))
	}
	return c, nil
}
