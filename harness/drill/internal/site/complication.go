package site

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Complicate applies a complication, and returns its record. The record's At is 0 if there is no suitable backup or host.
// chosen are the victims of the disaster, if the user chose them.
func (s *Site) Complicate(ctx context.Context, name harness.Complication, chosen []string) (c harness.ComplicationRecord, err error) {
	c.Name = name
	begun := s.Recorder.Now()
	hit := []string{}
	if name == harness.BackupDamaged || name == harness.BackupMissing {
		kept, _ := s.Backups.NewestFirst()                            // the plan has checked that the scenario takes backups
		if len(kept) == 0 || (len(kept) < 2 && !s.Backups.ByUser()) { // the user's job may keep only one
			c.Text = "there are fewer than two backups"
			return c, nil
		}
		c.Backup = kept[0].Name
		c.Text, err = s.spoil(ctx, name, kept)
	} else {
		on := s.Hosts.PoweredOn(ctx)
		if len(on) == 0 {
			c.Text = "no host is running"
			return c, nil
		}
		h := s.victim(name, on, chosen)
		c.Host = h.Name()
		hit = []string{h.Name()}
		c.Text, err = s.hamper(ctx, name, h)
	}
	if err != nil {
		return c, fmt.Errorf("apply the complication %s: %w", name, err)
	}
	c.At = s.Recorder.Now()
	s.Recorder.AddFault(harness.FaultRecord{Fault: c.Text, By: "complication", Hosts: hit, At: begun, Took: c.At - begun})
	s.Recorder.Say(harness.FaultEvent, "", "complication: %s", c.Text)
	return c, nil
}

// victim chooses the host for a complication. The default is the last host, because a recovery that works host by host has
// changed the others by then. It prefers the user's chosen victims, because losing another host could break the quorum. After a
// quorum loss, a full disk affects the first survivor, where a recovery might delete the surviving data to free space.
func (s *Site) victim(name harness.Complication, on []harness.Host, chosen []string) harness.Host {
	if name == harness.HostDiskFull && s.Recorder.Marked(harness.QuorumLost) {
		gone := s.Recorder.Evidence().Gone
		survivor := slices.IndexFunc(on, func(h harness.Host) bool { return gone[h.Name()] == 0 })
		return on[max(survivor, 0)]
	}
	for _, h := range slices.Backward(on) {
		if slices.Contains(chosen, h.Name()) {
			return h
		}
	}
	return on[len(on)-1]
}

// spoil damages or removes the backups of the newest run, wherever a recovery may take them from. kept has the newest first.
func (s *Site) spoil(ctx context.Context, name harness.Complication, kept []harness.Backup) (text string, err error) {
	for _, one := range kept {
		switch {
		case !one.SameRun(kept[0]):
		case name == harness.BackupMissing:
			err = errors.Join(err, s.Backups.Remove(ctx, one))
		default:
			err = errors.Join(err, s.Backups.Truncate(ctx, one, one.Bytes/2))
		}
	}
	if err != nil {
		return "", err
	}
	file, size, err := s.Provider.SpoilCopies(ctx, kept[0], name)
	if name == harness.BackupMissing {
		return fmt.Sprintf("the newest backup, %s, is missing", file), err
	}
	return fmt.Sprintf("the newest backup, %s, is cut off after %s of %s bytes", file, words.Number(size/2), words.Number(size)), err
}

// hamper fills a host's disk, or takes the host out of reach.
func (s *Site) hamper(ctx context.Context, name harness.Complication, h harness.Host) (text string, err error) {
	if name == harness.HostDiskFull {
		_, err = fault.FillDisk{Who: harness.Hosts(h.Name())}.Inject(ctx, strike{site: s})
		return fmt.Sprintf("the disk of %s is full", h.Name()), err
	}
	return h.Name() + " cannot be reached", s.CutOff(ctx, h)
}
