package site

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// ExpireCertificates lets a host's certificates expire, for fault.ExpireCertificates.
func (s strike) ExpireCertificates(ctx context.Context, h harness.Host) error {
	if s.site.Certificates.TLS == nil {
		return errors.New("the cluster does not use TLS")
	}
	served, presented := s.site.CertificateFiles(h.Name())
	for _, path := range append(served, presented...) {
		var file SmallFile
		var refusal bytes.Buffer
		if err := h.Download(ctx, path, &file); err != nil {
			return err
		}
		expired, err := s.site.Certificates.Authority.Expire(file.Bytes(), time.Now().Add(-time.Minute))
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		// Upload would replace the file, and with it its owner.
		code, err := h.Exec(ctx, []string{"sh", "-c", "cat >" + words.Quote(path)}, harness.Streams{In: bytes.NewReader(expired), Err: &refusal})
		if err != nil {
			return err
		}
		if code != 0 {
			return fmt.Errorf("write %s: %s", path, words.LastLine(refusal.String()))
		}
	}
	return nil
}
