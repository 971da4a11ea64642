package store

import (
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"io"
	"strconv"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// abortTimeout bounds the removal of the parts of a failed upload.
const abortTimeout = time.Minute

func (b *bucket) Put(ctx context.Context, name string, size int64, content io.ReaderAt) (Object, error) {
	a, err := b.on("put", name)
	if err != nil {
		return Object{}, err
	}
	sum, err := a.sumOf(ctx, size, content)
	if err != nil {
		return Object{}, err
	}
	// Like minio-go's PutObject, avoid multipart uploads to Google Cloud Storage.
	if size > b.onePut && !s3utils.IsGoogleEndpoint(*b.client.EndpointURL()) {
		err = b.putParts(ctx, a, name, size, content, sum)
	} else {
		err = b.putWhole(ctx, a, name, size, content, sum)
	}
	if own := (ownError{}); errors.As(err, &own) || errors.Is(err, ErrDamaged) {
		return Object{}, a.failed(err)
	}
	if err != nil {
		return Object{}, b.failed(ctx, a, err)
	}
	return Object{Name: name, Bytes: size, SHA256: sum, Modified: time.Now(), Checked: true}, nil
}

func metadata(size int64, sum string) map[string]string {
	return map[string]string{metaSum: sum, metaBytes: strconv.FormatInt(size, 10)}
}

// putWhole uploads an object in one request, and retries if the server is unavailable.
func (b *bucket) putWhole(ctx context.Context, a attempt, name string, size int64, content io.ReaderAt, sum string) error {
	digest, _ := hex.DecodeString(sum) // sumOf has encoded it
	options := minio.PutObjectOptions{DisableMultipart: true, UserMetadata: metadata(size, sum)}
	options.UserMetadata["X-Amz-Checksum-Sha256"] = base64.StdEncoding.EncodeToString(digest)
	return b.retry(ctx, a, func() error {
		_, err := b.client.Client.PutObject(ctx, b.name, b.prefix+name, body(size, content), size, options)
		return err
	})
}

// retry sends a request again while the server is unavailable.
func (b *bucket) retry(ctx context.Context, a attempt, send func() error) error {
	for n := 1; ; n++ {
		err := send()
		if err == nil || n == attempts || !errors.Is(b.failed(ctx, a, err), ErrUnavailable) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Duration(n) * 200 * time.Millisecond):
		}
	}
}

// putParts performs a multipart upload. It does not leave that to PutObject, because minio-go rewinds a part for a retry while
// the transport may still be reading it.
func (b *bucket) putParts(ctx context.Context, a attempt, name string, size int64, content io.ReaderAt, sum string) (err error) {
	key := b.prefix + name
	id, err := b.client.NewMultipartUpload(ctx, b.name, key, minio.PutObjectOptions{UserMetadata: metadata(size, sum)})
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortTimeout)
			defer cancel()
			_ = b.client.AbortMultipartUpload(ctx, b.name, key, id) // the upload's own error says more
		}
	}()
	var parts []minio.CompletePart
	sent := sha256.New()
	for from := int64(0); from < size; from += b.part {
		part := io.NewSectionReader(content, from, min(b.part, size-from))
		digest := md5.New()
		if _, err := io.Copy(io.MultiWriter(sent, digest), body(part.Size(), part)); err != nil {
			return err
		}
		options := minio.PutObjectPartOptions{Md5Base64: base64.StdEncoding.EncodeToString(digest.Sum(nil))}
		var stored minio.ObjectPart
		if err := b.retry(ctx, a, func() (err error) {
			stored, err = b.client.PutObjectPart(ctx, b.name, key, id, len(parts)+1, body(part.Size(), part), part.Size(), options)
			return err
		}); err != nil {
			return err
		}
		parts = append(parts, minio.CompletePart{PartNumber: stored.PartNumber, ETag: stored.ETag})
	}
	if hex.EncodeToString(sent.Sum(nil)) != sum {
		return a.damaged("its content changed during the upload")
	}
	_, err = b.client.CompleteMultipartUpload(ctx, b.name, key, id, parts, minio.PutObjectOptions{})
	return err
}

// body reads content from its beginning. It has no Seek, because minio-go would use that
// to send the content again while the transport may still be reading it.
func body(size int64, content io.ReaderAt) io.Reader {
	return ownReader{io.NewSectionReader(content, 0, size)}
}

// ownReader wraps errors from reading the local content, so that they are not mistaken for server errors.
type ownReader struct{ io.Reader }

func (r ownReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = ownError{err}
	}
	return n, err
}

type ownError struct{ error }

func (e ownError) Unwrap() error { return e.error }
