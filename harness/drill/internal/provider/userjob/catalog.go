package userjob

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"filippo.io/age"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// file is a file in one of the job's locations.
type file struct {
	location string
	host     string       // "": it is in a bucket, or on network storage
	machine  harness.Host // the machine through which the file is accessed
	path     string
	content  *content
}

// content describes the bytes of a file.
type content struct {
	size     int64
	packed   string
	cipher   string // as dataset.CipherOf names it; "" if the drill has seen no encryption
	revision int64
	problem  string // why the file is not a usable snapshot
	doubt    string // why the file might be usable despite problem
}

func (f file) holds(b harness.Backup) bool {
	return f.content.problem == "" && f.content.revision == b.Revision
}

func (f file) evidence() harness.BackupFile {
	return harness.BackupFile{Host: f.host, Path: f.path, Packed: f.content.packed, Revision: f.content.revision}
}

// catalog has the files of the job, as the last scan found them.
type catalog struct {
	site     *site.Site
	cluster  *layout.Cluster
	files    []file                  // the newest snapshot first, and then the other files by size
	given    map[string]bool         // the paths that were there before the first run
	contents map[string]*content     // by SHA-256
	unpacked map[int64]snapshot.Copy // the snapshots that were read since the last release, by revision
	key      *age.X25519Identity     // decrypts the backups of the starter job; nil for any other job

	holders map[backupfiles.Version]harness.Host // the nodes that had the volumes' files when those were last shared
}

func newCatalog(s *site.Site, cluster *layout.Cluster) *catalog {
	return &catalog{site: s, cluster: cluster, contents: map[string]*content{}, unpacked: map[int64]snapshot.Copy{}}
}

func (c *catalog) usable() []file {
	return slices.DeleteFunc(slices.Clone(c.files), func(f file) bool { return f.content.problem != "" })
}

func (c *catalog) has(b harness.Backup) bool {
	return slices.ContainsFunc(c.files, func(f file) bool { return f.holds(b) })
}

// release frees the disk space of the unpacked snapshots.
func (c *catalog) release() {
	for _, copied := range c.unpacked {
		_ = copied.File.Close() // its content is not needed any more
	}
	clear(c.unpacked)
}

// scan lists every location, and reads each file whose checksum is new. For a host that is off, it keeps the previous listing,
// unless the host is lost.
func (c *catalog) scan(ctx context.Context) error {
	if err := c.shareVolumes(ctx); err != nil {
		return err
	}
	found := []file{}
	for _, location := range c.cluster.Job.Files {
		machines, err := c.machines(ctx, location)
		if err != nil {
			return err
		}
		for _, h := range machines {
			files, err := c.list(ctx, h, location)
			switch {
			case errors.Is(err, harness.ErrHostOff) && c.site.Hosts.IsLost(h):
				files = nil
			case errors.Is(err, harness.ErrHostOff):
				files = slices.DeleteFunc(slices.Clone(c.files), func(f file) bool { return f.location != location || f.machine != h })
			case err != nil && !errors.Is(err, harness.ErrHostGone):
				return err
			}
			found = append(found, files...)
		}
	}
	slices.SortStableFunc(found, func(a, b file) int {
		return cmp.Or(cmp.Compare(b.content.revision, a.content.revision), cmp.Compare(b.content.size, a.content.size), cmp.Compare(a.path, b.path))
	})
	c.files = found

	if c.given == nil {
		c.given = map[string]bool{}
		for _, f := range found {
			c.given[f.path] = true
		}
	}
	return nil
}

// machines returns the machines that reach a location.
func (c *catalog) machines(ctx context.Context, location string) ([]harness.Host, error) {
	workstation, err := c.site.Provider.Workstation(ctx)
	if harness.InS3(location) || c.cluster.Job.IsOnVolume(location) {
		return []harness.Host{workstation}, err
	}
	return c.site.Hosts.WithOthers(), err
}

// onEachMachine calls a function for each machine that is on and has the files of a place.
func (c *catalog) onEachMachine(ctx context.Context, p place, do func(harness.Host) error) error {
	machines, err := c.machines(ctx, p.location)
	if err != nil {
		return err
	}
	if c.cluster.Job.IsOnVolume(p.location) { // sharing does not notice a change of a file's time
		machines = append(machines, c.site.Hosts.PoweredOn(ctx)...)
	}
	for _, machine := range machines {
		if p.host != "" && p.host != machine.Name() {
			continue
		}
		if err := do(machine); err != nil && !errors.Is(err, harness.ErrHostOff) {
			return err
		}
	}
	return nil
}

// maxDepth is enough for a directory for each year, month, day and host.
const maxDepth = 8

func (c *catalog) list(ctx context.Context, h harness.Host, location string) (files []file, err error) {
	host, liveData := "", ""
	if !harness.InS3(location) && !c.cluster.Job.IsOnVolume(location) {
		host = h.Name()
		liveData = c.site.Provider.Member(h.Name()).DataDir + "/member"
	}
	sums, err := backupfiles.List(ctx, h, location, maxDepth, liveData)
	if err != nil {
		return nil, err
	}
	for name, sum := range sums {
		if c.contents[sum] == nil {
			if c.contents[sum], err = c.readVersion(ctx, h, backupfiles.Version{Path: name, SHA256: sum}); err != nil {
				return nil, err
			}
		}
		files = append(files, file{location: location, host: host, machine: h, path: name, content: c.contents[sum]})
	}
	return files, nil
}

// remove removes those of the files that are still there.
func (c *catalog) remove(ctx context.Context, files []file) error {
	for _, f := range files {
		if !slices.Contains(c.files, f) {
			continue
		}
		if err := backupfiles.Remove(ctx, f.machine, f.location, f.path); err != nil && !errors.Is(err, harness.ErrHostOff) {
			return err
		}
	}
	return c.scan(ctx)
}
