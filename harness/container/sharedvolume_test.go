//go:build linux

package container

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/moby/moby/client"
	. "github.com/onsi/gomega"
)

func TestRealHostsGetNoVolumeThatIsHalfFilled(t *testing.T) {
	it := newImageTest(t, Options{})
	ctx, e := t.Context(), it.runtime.engine
	v := sharedVolume{name: "firedrill-test-" + rand.Text()}
	it.removeVolumes(v)
	interrupted := errors.New("interrupted")
	fail := func(context.Context) error { return interrupted }

	for _, when := range []string{"at first", "after the volume was removed"} {
		it.Expect(e.ensureFilled(ctx, v, fail)).To(MatchError(interrupted), when)
		it.Expect(e.isFilled(ctx, v)).To(BeFalse(), when)
		it.Expect(e.ensureFilled(ctx, v, func(context.Context) error { return nil })).To(Succeed())
		it.Expect(e.ensureFilled(ctx, v, fail)).To(Succeed(), "it is filled once")
		it.removeVolume(v.name)
	}
}

func TestRealHostsVolumesArePrunedWhenOutOfUse(t *testing.T) {
	it := newImageTest(t, Options{})
	ctx, e := t.Context(), it.runtime.engine
	label := "firedrill-test-" + rand.Text()
	used, idle := sharedVolume{name: label + "-used"}, sharedVolume{name: label + "-idle"}
	it.removeVolumes(used, idle)
	for _, v := range []sharedVolume{used, idle} {
		it.Expect(e.api.VolumeCreate(ctx, client.VolumeCreateOptions{Name: v.name, Labels: map[string]string{label: ""}})).Error().NotTo(HaveOccurred())
	}
	it.Expect(e.isFilled(ctx, used)).To(BeFalse())
	it.Expect(e.pruneVolumes(ctx, label, time.Hour)).To(BeEmpty(), "both are young")
	it.Expect(e.pruneVolumes(ctx, label, 0)).To(ConsistOf(idle.name))
}
