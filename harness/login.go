package harness

import "time"

// LoginRecord is a client that logs in by name and password, as applications do. Its role lets it use only the keys below
// a prefix. It logs in before the strike, and keeps its token until etcd requires it to log in again.
type LoginRecord struct {
	User   string    `json:"user"`
	Prefix string    `json:"prefix"` // that its role lets it use
	Before LoginView `json:"before"` // the answers that it got in steady state
	// Held is the answer that it got at the end, and After the answer that a fresh client of the same user got then; nil: no
	// member served.
	Held  *Answer    `json:"held,omitempty"`
	After *LoginView `json:"after,omitempty"`
}

// LoginView is the answers to a client that has just logged in.
type LoginView struct {
	At        time.Duration `json:"at_ns"`
	Index     uint64        `json:"log_index"`      // of the members' log, which every token carries; 0: none was given
	Login     Answer        `json:"login"`          // to its password
	Below     Answer        `json:"below"`          // to a request below its prefix
	Elsewhere Answer        `json:"elsewhere"`      // to a request for any other key
	Mistyped  Answer        `json:"mistyped"`       // to a password that is not the user's
	Write     Answer        `json:"write,omitzero"` // to a write below its prefix; absent in evidence of older versions
}

// Answer is the answer to one request.
type Answer struct {
	Took    time.Duration `json:"took_ns"`
	Within  time.Duration `json:"within_ns"` // its deadline
	Error   string        `json:"error,omitempty"`
	Refused bool          `json:"refused,omitempty"` // etcd said that this client may not
	Hung    bool          `json:"hung,omitempty"`    // no answer came before its deadline
}

// Granted reports whether the request was carried out.
func (a Answer) Granted() bool { return a.Error == "" && a.Within > 0 }

// PortTry is the answer of one port of a member to a client without credentials.
type PortTry struct {
	Host   string `json:"host"`
	URL    string `json:"url"`              // as etcd was configured to listen
	Peer   bool   `json:"peer,omitempty"`   // it is a port for peers, and not for clients
	Local  bool   `json:"local,omitempty"`  // only the host itself reaches it
	Served bool   `json:"served,omitempty"` // the client could read keys or, as a peer, the members
	Error  string `json:"error,omitempty"`  // the client was neither served nor refused
}
