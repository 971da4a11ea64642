package sshserver

import (
	"crypto/sha256"
	"fmt"
	"net"
	"os"

	"golang.org/x/crypto/ssh"
)

// localWallPort is the port on a player's machine that the invitation's ssh command forwards to the dashboard.
const localWallPort = "8379"

// WallURL is the dashboard's address for a player who has run the invitation's command.
const WallURL = "http://localhost:" + localWallPort

// Invitation returns the line to send to a player. It contains no secret.
//
// Each game day has a new host key. HostKeyAlias stores the key under a unique name (see ssh_config(5)); otherwise ssh would
// reject the next game day at the same address. The explicit "localhost" keeps the dashboard private even if the player has set
// GatewayPorts.
func (s *Server) Invitation(player string) string {
	key := s.hostKey.PublicKey()
	port := s.listener.Addr().(*net.TCPAddr).Port
	command := fmt.Sprintf("ssh -p %d -o HostKeyAlias=firedrill-%.4x -L localhost:%s:%s:%d %s@%s",
		port, sha256.Sum256(key.Marshal()), localWallPort, wallHost, wallPort, player, s.advertisedHost())
	return fmt.Sprintf("Run `%s`, check that the host key is %s, and open %s", command, ssh.FingerprintSHA256(key), WallURL)
}

// advertisedHost returns the host to which players connect. For an address such as 0.0.0.0 that is this machine's name.
func (s *Server) advertisedHost() string {
	if name, err := os.Hostname(); err == nil && net.ParseIP(s.host).IsUnspecified() {
		return name
	}
	return s.host
}

// IsLocal reports whether only this machine can reach the server.
func (s *Server) IsLocal() bool { return s.listener.Addr().(*net.TCPAddr).IP.IsLoopback() }
