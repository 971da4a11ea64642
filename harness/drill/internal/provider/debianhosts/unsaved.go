package debianhosts

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
)

// searchTimeout limits the search of the backups, which only explains a failure.
const searchTimeout = 20 * time.Second

// unsavedFiles searches the backups if no host has its certificates or its settings again after the loss of every host. It returns
// nil unless the backups are seen to lack them too. missing has the files that each host lacks.
func (p *Provider) unsavedFiles(ctx context.Context, hosts []harness.Host, missing map[string][]string) *harness.UnsavedFiles {
	if !p.layout.OnlyBackupsSurvive() || len(hosts) == 0 {
		return nil
	}
	hasCertificate := func(h harness.Host) bool { return p.trustedCertificateOn(ctx, h) != nil }
	hasSettings := func(h harness.Host) bool {
		isMissing := func(file string) bool { return slices.Contains(missing[h.Name()], file) }
		return !slices.ContainsFunc(p.layoutOf(h.Name()).ConfigurationFiles(), isMissing)
	}
	needsCertificates := p.site.Certificates.TLS != nil && !slices.ContainsFunc(hosts, hasCertificate)
	needsSettings := !slices.ContainsFunc(hosts, hasSettings)
	if !needsCertificates && !needsSettings {
		return nil
	}

	storage := p.survivingStorage()
	found, err := p.search(ctx, storage)
	unsaved := &harness.UnsavedFiles{
		Searched:     slices.Sorted(maps.Keys(storage)),
		Certificates: needsCertificates && !found.HasKey,
		Settings:     needsSettings && !found.HasSetting,
	}
	if err != nil || len(storage) == 0 || (!unsaved.Certificates && !unsaved.Settings) {
		return nil
	}
	return unsaved
}

// survivingStorage returns the machines that reach each bucket, each volume and each directory of the job outside the members.
func (p *Provider) survivingStorage() map[string][]harness.Host {
	storage := map[string][]harness.Host{}
	if s3 := p.layout.S3; s3 != nil {
		for _, bucket := range s3.Buckets {
			storage["s3://"+bucket] = []harness.Host{p.workstation}
		}
	}
	for _, dir := range p.layout.Job.Volumes {
		storage[dir] = []harness.Host{p.workstation}
	}
	others := p.site.Hosts.Others()
	for _, location := range p.layout.Job.Files {
		if len(others) > 0 && !harness.InS3(location) && !p.layout.Job.IsOnVolume(location) {
			storage[location] = others
		}
	}
	return storage
}

func (p *Provider) search(ctx context.Context, storage map[string][]harness.Host) (found backupfiles.Search, err error) {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	for _, setting := range p.layout.Members[0].Settings {
		found.Settings = append(found.Settings, setting.Word)
	}
	for location, machines := range storage {
		for _, h := range machines {
			if err := found.In(ctx, h, location); err != nil {
				return found, err
			}
		}
	}
	return found, nil
}
