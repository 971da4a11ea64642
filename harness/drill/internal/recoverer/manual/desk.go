package manual

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

// PrepareDesk provisions the spare hosts, opens the desk, and copies the backups to it.
func (r *Recovery) PrepareDesk(ctx context.Context) error {
	if err := r.prepareSpares(ctx); err != nil {
		return err
	}
	if err := r.OpenDesk(); err != nil {
		return err
	}
	return r.copyBackups(ctx)
}

// OpenDesk creates the desk, the operator's local working environment, with client certificates. It does nothing if the desk
// exists.
func (r *Recovery) OpenDesk() error {
	if r.Desk() != nil {
		return nil
	}
	desk, err := operator.OpenDesk("", r.recorder.ID)
	if err != nil {
		return err
	}
	r.desk.Store(desk)
	if kubeconfig := r.site.Kubeconfig(); kubeconfig != nil {
		if err := desk.Kubeconfig(kubeconfig); err != nil {
			return err
		}
	}
	ca, cert, key, err := r.site.Certificates.OperatorFiles()
	if err != nil || ca == nil {
		return err
	}
	return desk.Certify(ca, cert, key)
}

// copyBackups copies the backups to the desk, if they are stored in a local directory.
func (r *Recovery) copyBackups(ctx context.Context) error {
	dir := r.site.Backups.Store.Dir
	kept, err := r.site.Backups.NewestFirst()
	if err != nil || dir == "" {
		return nil // there are no backups, or they are not local
	}
	names := []string{}
	for _, b := range kept {
		names = append(names, b.Name)
	}
	if bundle := r.site.Backups.Job.Bundle; bundle != "" {
		names = append(names, bundle)
	}
	for _, name := range names {
		if err := r.Desk().Keep(ctx, name, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	r.site.Backups.Copied(r.Desk().Backups())
	return nil
}

// Desk returns the desk. It is nil before OpenDesk and after CloseDesk.
func (r *Recovery) Desk() *operator.Desk { return r.desk.Load() }

// CloseDesk removes the desk.
func (r *Recovery) CloseDesk() error {
	desk := r.desk.Swap(nil)
	if desk == nil {
		return nil
	}
	r.site.Backups.Copied("")
	return desk.Close(false)
}

// facts returns what an on-call engineer would know now: the cluster as it was before the fault, plus any spare hosts that have
// been used since.
//
// The endpoints include lost hosts, as they would before anyone has updated the settings. etcdctl tries the next endpoint if
// one does not respond.
func (r *Recovery) facts(ctx context.Context, desk *operator.Desk, bastion, by string) operator.Facts {
	f := operator.Facts{Bastion: bastion, By: by, Token: r.site.Hosts.Token(), PeerURLs: map[string]string{}, ClientURLs: map[string]string{}}
	unused := r.Unused()
	for _, name := range r.site.Hosts.EverKnown() {
		f.PeerURLs[name], f.ClientURLs[name] = r.site.Hosts.URLs(name)
		if slices.Contains(unused, name) {
			f.Spares = append(f.Spares, name)
			continue
		}
		f.Hosts = append(f.Hosts, name)
		f.Endpoints = append(f.Endpoints, r.site.Cluster.Given.TLS.Scheme()+"://"+r.site.Hosts.Reached(name))
		if h := r.site.Hosts.Named(name); h == nil || site.IsOff(ctx, h) {
			f.Lost = append(f.Lost, name)
			continue
		}
		f.Up = append(f.Up, name)
	}
	switch {
	case r.site.Backups.Job.Every == 0:
	case r.site.Backups.Store.Dir != "":
		f.Backups = desk.Backups()
	default:
		f.Backups = r.site.Backups.Store.Location()
	}
	if endpoint, mine, ok := r.site.Backups.Store.Own(); ok {
		f.S3 = &operator.S3{Endpoint: endpoint, Region: "us-east-1", AccessKey: mine.AccessKey, SecretKey: mine.SecretKey}
	}
	return f
}
