package agent

import (
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Move assigns new addresses (a place) to a host, which must be off. The move function receives the number of places allocated
// so far, so that it can choose an unused one. It never runs concurrently with Provision's find function.
func (r *Hosts[P]) Move(name string, move func(old P, taken int) (P, error)) error {
	if err := r.move(name, move); err != nil {
		return fmt.Errorf("give %s a new address: %w", name, err)
	}
	return nil
}

func (r *Hosts[P]) move(name string, move func(P, int) (P, error)) error {
	r.mu.Lock()
	s := r.slots[name]
	r.mu.Unlock()
	if s == nil {
		return errors.New("there is no such host")
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.host == nil {
		return errors.New("the host never started")
	}
	if _, down := s.host.session(); !errors.Is(down, harness.ErrHostOff) {
		return errors.New("it is not off")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	place, err := move(s.place, r.taken)
	if err != nil {
		return err
	}
	s.place = place
	r.taken++
	return nil
}
