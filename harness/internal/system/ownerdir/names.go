package ownerdir

const (
	// Sockets has the direct sockets of real hosts.
	Sockets = "sockets"
	// StandaloneDesk is an empty file in the operator's desk. It shows that the desk itself has claimed the drill's directory,
	// as it does if the hosts are pods. No runtime needs the lock of such a drill.
	StandaloneDesk = "desk/.standalone"
)
