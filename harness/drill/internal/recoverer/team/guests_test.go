package team

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operation"
)

func TestEveryOperationIsOpenOrClosedToGuests(t *testing.T) {
	for _, verb := range operation.Verbs() {
		if _, decided := openToGuests[verb]; !decided {
			t.Errorf("operation %s has no entry in openToGuests: decide whether a remote player may call it", verb)
		}
	}
}

func TestGuestsCannotUseTheFacilitatorsControls(t *testing.T) {
	g, r := NewWithT(t), newRules()
	own := &calls{state: r.state, seat: atDesk{}}
	guests := (&GameDay{plan: Plan{Invited: []string{"ana"}}}).rulesForSeat(own)
	g.Expect(r.Pause()).To(Succeed())
	for _, verb := range []string{bastion.Resume, bastion.CallOff, bastion.Join, bastion.Env, "unknown"} {
		_, err := guests.Do(t.Context(), bastion.Call{By: "ana", Verb: verb, Args: []string{"x"}}, harness.Streams{})
		refuses(t, verb, err, "players cannot use")
	}
	g.Expect(r.isPaused()).To(BeTrue())

	uninvited := new(GameDay).rulesForSeat(own)
	g.Expect(uninvited.Do(t.Context(), bastion.Call{By: "ana", Verb: bastion.Resume}, harness.Streams{})).To(BeZero())
	g.Expect(r.isPaused()).To(BeFalse())
}

func TestAPlayerRejoinsBeforeTheOldSessionHasEnded(t *testing.T) {
	g, r := NewWithT(t), newRules()
	drop, err := r.enter("ana", "first")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(r.enter("ana", "second")).NotTo(BeNil())
	g.Expect(r.wall().Shells).To(HaveExactElements("ana"))
	drop()
	g.Expect(r.wall().Shells).To(HaveExactElements("ana"))
}
