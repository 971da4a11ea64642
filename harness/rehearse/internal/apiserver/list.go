package apiserver

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/url"
	"path"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
)

// read determines the outcome of every pending object of a resource. It first lists the objects at every API version, because
// only the stored version works without a conversion webhook. It then requests each remaining object separately, because one
// unreadable object fails a whole page of a list.
func (c *client) read(ctx context.Context, r *Resource, revision int64) error {
	atRevision := fmt.Sprint("resourceVersionMatch=Exact&resourceVersion=", revision) // ignore the API server's own writes, and lease expiry
	for _, endpoint := range r.endpoints {
		query, more := atRevision, true
		for more && len(r.pending) > 0 {
			objects, next, _, err := c.list(ctx, endpoint, "limit=500&"+query) // the objects of a failed page stay pending
			if err != nil {
				return err
			}
			for _, object := range objects {
				if r.pending[object] {
					delete(r.pending, object)
					r.Outcomes[Readable]++
				}
			}
			query = "continue=" + url.QueryEscape(next) // the token has the revision, and outlasts a restart
			more = next != ""
		}
	}
	for object := range r.pending {
		outcome, err := c.readOne(ctx, r, object, atRevision)
		if err != nil {
			return err
		}
		r.Outcomes[outcome]++
	}
	return nil
}

// readOne returns the outcome for one object. Status 500 may be the API server's fault, so an object counts as unreadable only
// if a request for a nonexistent name works, and a second request for the object fails too.
func (c *client) readOne(ctx context.Context, r *Resource, object, atRevision string) (Outcome, error) {
	outcome, err := c.listOne(ctx, r, object, atRevision)
	if outcome != Unreadable {
		return outcome, err
	}
	outcome, err = c.listOne(ctx, r, path.Join(path.Dir(object), rand.Text()), atRevision)
	if outcome != NotFound {
		return ServerFailed, err
	}
	return c.listOne(ctx, r, object, atRevision)
}

// listOne asks for an object by a list, because a get cannot read at a revision. The API server reads only that key.
func (c *client) listOne(ctx context.Context, r *Resource, object, atRevision string) (Outcome, error) {
	if len(r.endpoints) == 0 {
		return Unserved, nil
	}
	namespace, name := path.Split(object)
	api, resource := path.Split(r.endpoints[0])
	if namespace != "" {
		api += "namespaces/" + namespace
	}
	objects, _, outcome, err := c.list(ctx, api+resource, atRevision+"&fieldSelector="+url.QueryEscape("metadata.name="+fields.EscapeValue(name)))
	if outcome == Readable && !slices.Contains(objects, object) {
		return NotFound, nil
	}
	return outcome, err
}

// list returns one page and the token of the next. The API server decodes whole objects, and sends only their metadata.
func (c *client) list(ctx context.Context, endpoint, query string) (objects []string, next string, outcome Outcome, err error) {
	var page metav1.PartialObjectMetadataList
	outcome, err = c.get(ctx, endpoint, query, asMetadata, &page)
	for _, item := range page.Items {
		objects = append(objects, path.Join(item.Namespace, item.Name))
	}
	return objects, page.Continue, outcome, err
}
