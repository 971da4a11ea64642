package harness

import "time"

// LoginRecord is a client that logs in by name and password, as applications do. Its role lets it use only the keys under a
// prefix. It logs in before the fault, and keeps its token until etcd requires it to log in again.
type LoginRecord struct {
	User   string    `json:"user"`
	Prefix string    `json:"prefix"` // the key prefix that the user's role can access
	Before LoginView `json:"before"` // the answers that it got in steady state
	// Held is the response that the client got at the end of the drill, with its old token. After holds the responses to a new
	// client of the same user at that time. Both are nil if no member was serving requests.
	Held  *Answer    `json:"held,omitempty"`
	After *LoginView `json:"after,omitempty"`
}

// LoginView is the answers to a client that has just logged in.
type LoginView struct {
	At        time.Duration `json:"at_ns"`
	Index     uint64        `json:"log_index"`      // the Raft index in the auth token, or 0 if no token was issued
	Login     Answer        `json:"login"`          // a login with the right password
	Below     Answer        `json:"below"`          // a read under the user's prefix
	Elsewhere Answer        `json:"elsewhere"`      // a read outside the user's prefix
	Mistyped  Answer        `json:"mistyped"`       // a login with a wrong password
	Write     Answer        `json:"write,omitzero"` // a write under the user's prefix; absent in evidence of older versions
}

// Answer is the answer to one request.
type Answer struct {
	Took    time.Duration `json:"took_ns"`
	Within  time.Duration `json:"within_ns"` // its deadline
	Error   string        `json:"error,omitempty"`
	Refused bool          `json:"refused,omitempty"` // etcd denied access
	Hung    bool          `json:"hung,omitempty"`    // no answer came before its deadline
}

// Granted reports whether the request was carried out.
func (a Answer) Granted() bool { return a.Error == "" && a.Within > 0 }

// PortTry is the result of connecting to one of a member's ports without credentials.
type PortTry struct {
	Host   string `json:"host"`
	URL    string `json:"url"`              // as etcd was configured to listen
	Peer   bool   `json:"peer,omitempty"`   // it is a port for peers, and not for clients
	Local  bool   `json:"local,omitempty"`  // only the host itself reaches it
	Served bool   `json:"served,omitempty"` // the client could read keys or, as a peer, the members
	Error  string `json:"error,omitempty"`  // the client was neither served nor refused
}
