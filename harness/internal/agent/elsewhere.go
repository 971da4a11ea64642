//go:build !linux

package agent

// Main does nothing on this platform. The agent requires Linux, because hosts are chroots or containers. Only the client side
// of the package is available here.
func Main([]string) (status int, ran bool) { return 0, false }
