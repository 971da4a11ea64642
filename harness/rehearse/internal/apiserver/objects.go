package apiserver

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	discoveryv2 "k8s.io/api/apidiscovery/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"

	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/observe"
)

// Outcomes of an object. All others say why it was not tried.
const (
	Readable   = ""
	Unreadable = "the API server cannot decrypt or decode them"
	unserved   = "this API server does not serve their kind or version"
)

// Resource counts the keys of one directory in etcd.
type Resource struct {
	Name, Kind  string           // "deployments.apps" and "Deployment"; the directory and "" if it is not served
	Outcomes    map[string]int64 // objects by outcome
	api, plural string           // the path of its group and preferred version, and its name there
	pending     map[string]bool  // NAMESPACE/NAME or NAME
}

var (
	// directories differ from their resources' names (SpecialDefaultResourcePrefixes in Kubernetes' pkg/kubeapiserver).
	directories = map[string]string{"nodes": "minions", "services": "services/specs", "endpoints": "services/endpoints", "replicationcontrollers": "controllers", "ingresses": "ingress"}
	// objectKey splits a key below the prefix into directory and name. Both are empty for the API server's own records.
	objectKey = regexp.MustCompile(`^(?:(?:masterleases|peerserverleases|ranges)/|((?:[^/]*\.[^/]*/|services/)?[^/]+)/(.+)|)`)
	// Errors of the API server that are not the fault of an object.
	unknownType = regexp.MustCompile(`is registered for version|error resolving resource`)
	etcdFailed  = regexp.MustCompile(`etcdserver: |rpc error: |context (deadline exceeded|canceled)`)
)

// scan returns the --etcd-prefix under which the backup has a cluster, and its objects by directory.
func scan(ctx context.Context, etcd observe.Target, revision int64, decrypts bool) (prefix string, resources map[string]*Resource, err error) {
	err = observe.Keys(ctx, etcd, revision, func(key []byte, _ int) error {
		if p, ok := bytes.CutSuffix(key, []byte("namespaces/kube-system")); ok && (prefix == "" || len(p) < len(prefix)) {
			prefix = string(p)
		}
		return nil
	})
	prefix, resources = cmp.Or(prefix, "/registry/"), map[string]*Resource{}
	return prefix, resources, cmp.Or(err, observe.KeyValues(ctx, etcd, revision, func(key, value []byte) error {
		rest, below := strings.CutPrefix(string(key), prefix)
		parts := objectKey.FindStringSubmatch(rest)
		if !below && bytes.HasPrefix(value, []byte("k8s")) { // of another API server, as OpenShift has
			parts = []string{"", "other prefixes", rest}
		} else if !below || parts[1] == "" {
			return nil
		}
		r := cmp.Or(resources[parts[1]], &Resource{Name: parts[1], Outcomes: map[string]int64{}, pending: map[string]bool{}})
		switch resources[parts[1]] = r; {
		case bytes.HasPrefix(value, []byte("k8s:enc:kms:")):
			r.Outcomes["they need a KMS plugin"]++
		case bytes.HasPrefix(value, []byte("k8s:enc:")) && !decrypts:
			r.Outcomes["they are encrypted, and no --encryption-config was given"]++
		default:
			r.pending[parts[2]] = true
		}
		return nil
	}))
}

const asMetadata = "g=meta.k8s.io;v=v1;as=PartialObjectMetadataList"

// readAll lists every resource in every version, because only the stored one needs no conversion webhook. Then it asks for
// each remaining object by itself, because one unreadable object fails its page. Unlike a get, a list reads at a revision.
func (s *Server) readAll(ctx context.Context, resources map[string]*Resource, revision int64) {
	var crds metav1.PartialObjectMetadataList
	if s.get(ctx, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", asMetadata, &crds) == Readable {
		s.get(ctx, "/readyz/poststarthook/start-apiextensions-controllers", "", nil) // then discovery has custom resources
	}
	var core, others discoveryv2.APIGroupDiscoveryList
	s.get(ctx, "/api", "g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList", &core)
	s.get(ctx, "/apis", "g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList", &others)
	atRevision := fmt.Sprint("resourceVersionMatch=Exact&resourceVersion=", revision) // its own writes and expired leases do not count
	for _, group := range append(core.Items, others.Items...) {
		for _, version := range group.Versions {
			api := strings.Replace("/apis/"+group.Name+"/", "/apis//", "/api/", 1) + version.Version
			for _, served := range version.Resources {
				name, r := strings.TrimSuffix(served.Resource+"."+group.Name, "."), resources[group.Name+"/"+served.Resource]
				if r == nil && !slices.ContainsFunc(crds.Items, func(crd metav1.PartialObjectMetadata) bool { return crd.Name == name }) {
					r = resources[cmp.Or(directories[served.Resource], served.Resource)]
				}
				if r != nil && r.api == "" {
					r.Name, r.Kind, r.api, r.plural = name, served.ResponseKind.Kind, api, served.Resource
				}
				for query := atRevision; r != nil && len(r.pending) > 0 && query != "continue="; {
					next, _ := s.list(ctx, r, api, "limit=500&"+query)
					query = "continue=" + url.QueryEscape(next)
				}
			}
		}
	}
	for _, r := range resources {
		for key := range r.pending {
			namespace, name := path.Split(key)
			api := strings.TrimSuffix(r.api+"/namespaces/"+url.PathEscape(strings.TrimSuffix(namespace, "/")), "/namespaces/")
			if _, outcome := s.list(ctx, r, api, atRevision+"&fieldSelector=metadata.name="+url.QueryEscape(fields.EscapeValue(name))); r.pending[key] {
				r.Outcomes[cmp.Or(outcome, "the API server does not find them under their keys")]++
			}
		}
	}
}

// list counts the objects of one page as readable, and returns the token of the next page.
func (s *Server) list(ctx context.Context, r *Resource, api, query string) (next, outcome string) {
	if r.api == "" {
		return "", unserved
	}
	var page metav1.PartialObjectMetadataList
	outcome = s.get(ctx, api+"/"+r.plural+"?"+query, asMetadata, &page)
	for _, item := range page.Items {
		if key := path.Join(item.Namespace, item.Name); r.pending[key] {
			delete(r.pending, key)
			r.Outcomes[Readable]++
		}
	}
	return page.Continue, outcome
}

// get asks for JSON in a form until the answer says something about the objects. It stops the server after two minutes.
func (s *Server) get(ctx context.Context, path, form string, into any) (outcome string) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+s.box.Listen+path, nil) // the path is escaped
	request.Header = http.Header{"Authorization": {"Bearer " + s.token}, "Accept": {"application/json;" + form}}
	if err := wait.Until(ctx, wait.Often, "the API server answers", func(context.Context) (bool, string) {
		resp, err := s.client.Do(request)
		if err != nil {
			return false, "no connection"
		}
		defer resp.Body.Close()
		s.served.Store(true)
		body, err := io.ReadAll(resp.Body)
		switch {
		case err != nil || resp.StatusCode == http.StatusOK:
			return err == nil && (into == nil || json.Unmarshal(body, into) == nil), "a broken answer"
		case resp.StatusCode == http.StatusNotFound || unknownType.Match(body):
			outcome = unserved
		case bytes.Contains(body, []byte("conversion webhook for")):
			outcome = "they need a conversion webhook"
		case resp.StatusCode == http.StatusInternalServerError && into != nil && !etcdFailed.Match(body):
			outcome = Unreadable
		}
		return outcome != "", resp.Status
	}); err != nil {
		s.stop(err)
	}
	return outcome
}
