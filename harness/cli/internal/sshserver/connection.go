package sshserver

import (
	"sync"
	"sync/atomic"

	"golang.org/x/crypto/ssh"
)

// maxChannels limits the sessions and tunnels of one connection.
const maxChannels = 32

// connection is the connection of an authenticated player.
type connection struct {
	server *Server
	player string
	game   Game
	wall   *tunnel

	channels atomic.Int64
	sessions atomic.Int64
	tunnels  sync.Map // set of the open ssh.Channels to the dashboard
}

// open accepts a session or a tunnel to the dashboard, and rejects every other channel. It ignores errors, which mean that the
// client has disconnected.
func (c *connection) open(request ssh.NewChannel) {
	var serve func(ssh.Channel, <-chan *ssh.Request)
	switch {
	case request.ChannelType() == "session":
		serve = c.serveSession
	case leadsToWall(request):
		serve = c.serveTunnel
	default:
		_ = request.Reject(ssh.Prohibited, "a game day does not forward ports")
		return
	}
	if c.channels.Load() >= maxChannels {
		_ = request.Reject(ssh.ResourceShortage, "too many channels are open")
		return
	}

	channel, requests, err := request.Accept()
	if err != nil {
		return
	}
	c.channels.Add(1)
	c.server.spawn(func() {
		defer c.channels.Add(-1)
		defer channel.Close()
		serve(channel, requests)
	})
}

// serveSession runs a session. When the last session ends, it closes the tunnels, because ssh does not exit while a browser
// keeps a tunnel open.
func (c *connection) serveSession(channel ssh.Channel, requests <-chan *ssh.Request) {
	c.sessions.Add(1)
	newSession(c.player, channel).serve(c.server, c.game, requests)
	if c.sessions.Add(-1) > 0 {
		return
	}
	for open := range c.tunnels.Range {
		_ = open.(ssh.Channel).Close() // it may be closed already
	}
}

func (c *connection) serveTunnel(channel ssh.Channel, requests <-chan *ssh.Request) {
	c.server.spawn(func() { ssh.DiscardRequests(requests) })
	c.tunnels.Store(channel, true)
	defer c.tunnels.Delete(channel)
	c.wall.carry(channel)
}
