package team

import "github.com/etcd-firedrill/firedrill/harness"

// maxMoves is how many wrong moves are kept. Each wipes a host, so the limit is generous.
const maxMoves = 1000

// Wrong records a wrong move.
func (e *state) Wrong(w harness.WrongMove) { e.keepMove(&e.kept.WrongMoves, w) }

// GivesUp records the destruction of data that the documented procedure discards too.
func (e *state) GivesUp(w harness.WrongMove) { e.keepMove(&e.kept.GivenUp, w) }

func (e *state) keepMove(moves *[]harness.WrongMove, w harness.WrongMove) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(*moves) < maxMoves {
		*moves = append(*moves, w)
	}
	e.change()
}
