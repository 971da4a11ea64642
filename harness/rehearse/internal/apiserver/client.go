package apiserver

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Outcome is the result of reading an object.
type Outcome string

// All outcomes but the first two say why objects were not tested.
const (
	Readable     Outcome = "the API server reads them"
	Unreadable   Outcome = "the API server cannot decrypt or decode them"
	NeedsConfig  Outcome = "they are encrypted, and no --encryption-config was given"
	NeedsKMS     Outcome = "they need a KMS plugin"
	NeedsWebhook Outcome = "they need a conversion webhook"
	Unserved     Outcome = "this API server does not serve their kind or version"
	NotFound     Outcome = "the API server does not find them under their keys"
	ServerFailed Outcome = "the API server fails for another reason"
)

// Errors of the API server that are not the fault of an object.
var (
	unknownType   = lazyregexp.New(`is registered for version|error resolving resource`)
	webhookFailed = lazyregexp.New(`conversion webhook for`)
	etcdFailed    = lazyregexp.New(`etcdserver: |rpc error: |context (deadline exceeded|canceled)`)
)

const asMetadata = "g=meta.k8s.io;v=v1;as=PartialObjectMetadataList"

// client sends requests to an API server. Its errors quote neither requests nor responses, because both contain object names.
type client struct {
	http.Client
	address, token string
	answered       atomic.Bool
}

// get sends a GET request, and decodes the JSON response. form holds the parameters of the Accept header. It retries for up to
// two minutes, unless a list request fails because of the listed objects.
func (c *client) get(ctx context.Context, path, query, form string, into any) (Outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	get := http.Request{
		URL:    &url.URL{Scheme: "https", Host: c.address, Path: path, RawQuery: query},
		Header: http.Header{"Authorization": {"Bearer " + c.token}, "Accept": {"application/json;" + form}},
	}
	outcome := ServerFailed
	err := wait.Until(ctx, wait.Often, "the API server responds", func(ctx context.Context) (bool, string) {
		response, err := c.Do(get.WithContext(ctx))
		if err != nil {
			return false, "no connection"
		}
		defer response.Body.Close()
		c.answered.Store(true)
		body, err := io.ReadAll(response.Body)
		if err == nil && response.StatusCode == http.StatusOK && into != nil {
			err = json.Unmarshal(body, into)
		}
		switch {
		case err != nil:
			return false, "an invalid response"
		case response.StatusCode == http.StatusOK:
			outcome = Readable
		case form != asMetadata: // not a list
		case response.StatusCode == http.StatusNotFound || unknownType.Match(body):
			outcome = Unserved
		case webhookFailed.Match(body):
			outcome = NeedsWebhook
		case response.StatusCode == http.StatusInternalServerError && !etcdFailed.Match(body):
			outcome = Unreadable
		}
		return outcome != ServerFailed, response.Status
	})
	return outcome, err
}
