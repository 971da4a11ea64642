package owner

// The entries of a drill's directory that one package creates and another cleans up.
const (
	// Sockets is the directory of the sockets that connect to system containers (see realhost.DirectSocket).
	Sockets = "sockets"
	// StandaloneDesk is an empty marker file in the operator's workspace (operator.Desk). It shows that the workspace, and not
	// a runtime, locked the drill's directory, as happens when the hosts are pods. No runtime needs the lock of such a drill.
	StandaloneDesk = "desk/.standalone"
)
