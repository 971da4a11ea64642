package realhost

// The direct socket connects a drill to PID 1 of a container whose host has a user namespace, bypassing the container engine.
// The drill sends one line with an agent mode. The connection then behaves like an engine exec of the agent in that mode.
const (
	// DirectDir is where an empty directory of the drill is mounted, if the engine supports that. It is outside the host's root
	// file system.
	DirectDir = "/.firedrill-direct"
	// DirectSocket is the socket's name in DirectDir.
	DirectSocket = "socket"
)

// The agent modes that the direct socket accepts.
const (
	ModeEnter    = "enter"
	ModePowerOff = "power-off"
	ModeErase    = "erase"
)
