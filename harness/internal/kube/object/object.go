package object

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"path"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
)

// Resource returns the resource of an unencrypted value, and false if the value is not an object of the API.
//
// It relies on the type in the value, because the key is not sufficient: --etcd-prefix is arbitrary, keys omit the group of
// built-in resources, and some use another name. For example, nodes are under minions/.
func Resource(key string, value []byte) (schema.GroupResource, bool) {
	var envelope runtime.Unknown
	if rest, ok := bytes.CutPrefix(value, []byte("k8s\x00")); ok {
		if envelope.Unmarshal(rest) != nil || envelope.Kind == "" { // fall back to the key, as in /registry/secrets/default/db
			return schema.GroupResource{Resource: path.Base(path.Dir(path.Dir(key)))}, true
		}
	} else if fields := map[string]any{}; bytes.HasPrefix(value, []byte("\xd9\xd9\xf7")) && direct.Unmarshal(value, &fields) == nil {
		envelope.APIVersion, _ = fields["apiVersion"].(string)
		envelope.Kind, _ = fields["kind"].(string)
	} else if json.Unmarshal(value, &envelope.TypeMeta) != nil {
		return schema.GroupResource{}, false
	}
	kind := envelope.GroupVersionKind()
	// The plural of a custom resource cannot be derived from its kind, but it follows the group in the key.
	if _, rest, ok := strings.Cut(key, "/"+kind.Group+"/"); ok && strings.Contains(kind.Group, ".") {
		plural, _, _ := strings.Cut(rest, "/")
		return schema.GroupResource{Group: kind.Group, Resource: plural}, true
	}
	// The API server never encrypts its own records (Kubernetes: pkg/controlplane/instance.go, pkg/registry/core/rest).
	folder := path.Base(path.Dir(key))
	own := kind.Kind == "RangeAllocation" || (kind.Kind == "Endpoints" && (folder == "masterleases" || folder == "peerserverleases"))
	plural, _ := meta.UnsafeGuessKindToResource(kind) // right for every built-in kind
	return plural.GroupResource(), kind.Kind != "" && kind.Version != "" && !own
}

// IsEvent reports whether a value is an Event. If the value is encrypted, its key decides: PREFIX/events/NAMESPACE/NAME.
func IsEvent(key string, value []byte) bool {
	if bytes.HasPrefix(value, []byte("k8s:enc:")) {
		return path.Base(path.Dir(path.Dir(key))) == "events"
	}
	resource, ok := Resource(key, value)
	if !ok {
		return strings.HasPrefix(key, "/registry/events/")
	}
	return resource.Resource == "events" && (resource.Group == "" || resource.Group == "events.k8s.io")
}

var (
	pemBegin    = []byte("-----BEGIN CERTIFICATE-----")
	base64Begin = base64.StdEncoding.AppendEncode(nil, pemBegin) // JSON has bytes in base64, as in a caBundle
)

// Certificates remembers up to 1,024 parsed certificates by their text, because every namespace has the cluster's CA.
type Certificates map[string]*x509.Certificate

// FirstExpiry returns the earliest expiry of the certificates in value, or first if that is earlier. It does not use
// encoding/pem, because a certificate in protobuf does not start on a new line, and JSON escapes line breaks.
func (c Certificates) FirstExpiry(first time.Time, value []byte) time.Time {
	for _, text := range bytes.Split(value, base64Begin)[1:] {
		decoded, _ := base64.StdEncoding.AppendDecode(bytes.Clone(pemBegin), text) // up to the end of the string
		first = c.FirstExpiry(first, decoded)
	}
	for _, text := range bytes.Split(value, pemBegin)[1:] {
		text, _, _ = bytes.Cut(text, []byte("-"))
		certificate := c[string(text)]
		if certificate == nil {
			der, _ := base64.StdEncoding.AppendDecode(nil, bytes.ReplaceAll(bytes.ReplaceAll(text, []byte(`\n`), nil), []byte(" "), nil))
			certificate, _ = x509.ParseCertificate(der)
			if certificate != nil && len(c) < 1024 {
				c[string(text)] = certificate
			}
		}
		if certificate != nil && certificate.NotAfter.Before(first) {
			first = certificate.NotAfter
		}
	}
	return first
}
