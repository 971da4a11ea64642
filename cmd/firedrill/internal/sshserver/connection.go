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
	tunnels  sync.Map // has each open ssh.Channel to the wall as a key
}

// open accepts a session or a tunnel to the wall, and refuses every other channel. Errors mean that the client is gone.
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

// serveSession runs a session. The last one closes the tunnels, because ssh does not exit while a browser keeps one open.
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
