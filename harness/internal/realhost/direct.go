package realhost

// The direct socket leads from a drill to the first process of a container whose host has a user namespace. It takes one line
// with a mode of the agent, and then behaves like an engine's exec of that mode.
const (
	// DirectDir is an empty directory of the drill, if the engine can mount one. It is outside the host's root.
	DirectDir = "/.firedrill-direct"
	// DirectSocket is the socket's name in DirectDir.
	DirectSocket = "socket"
)

// The modes of the agent that the direct socket takes.
const (
	ModeEnter    = "enter"
	ModePowerOff = "power-off"
	ModeErase    = "erase"
)
