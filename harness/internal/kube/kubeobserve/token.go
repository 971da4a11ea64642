package kubeobserve

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
)

var serviceAccounts = schema.GroupVersionResource{Version: "v1", Resource: "serviceaccounts"}

// tokenLifetime outlasts any drill. --service-account-max-token-expiration may shorten it.
const tokenLifetime = 7 * 24 * time.Hour

// Token is the token of a service account, such as a Pod has.
type Token struct {
	secret  string
	Expires time.Time
}

// ErrTokenRefused means that an API server rejected a token as unauthenticated.
var ErrTokenRefused = errors.New("refuses the token of a service account")

// IssueToken returns a token for a service account without permissions, which it creates if necessary.
func (s *APIServer) IssueToken(ctx context.Context) (*Token, error) {
	const name = "firedrill-token"
	accounts := s.objects.Resource(serviceAccounts).Namespace(helperNamespace)
	account := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ServiceAccount", "metadata": map[string]any{"name": name}}}
	if _, err := accounts.Create(ctx, account, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
		return nil, fmt.Errorf("cannot create a service account: %w", err)
	}
	request := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "metadata": map[string]any{"name": name},
		"spec": map[string]any{"expirationSeconds": int64(tokenLifetime.Seconds())},
	}}
	answer, err := accounts.Create(ctx, request, metav1.CreateOptions{}, "token")
	if err != nil {
		return nil, fmt.Errorf("cannot issue a token: %w", err)
	}
	secret, _, _ := unstructured.NestedString(answer.Object, "status", "token")
	expires, _, _ := unstructured.NestedString(answer.Object, "status", "expirationTimestamp")
	t := &Token{secret: secret}
	if t.Expires, err = time.Parse(time.RFC3339, expires); err != nil {
		return nil, fmt.Errorf("issues a token without an expiry: %w", err)
	}
	return t, nil
}

// Accepts returns an error unless a request with the token alone is authenticated. An invalid token gets 401 even if anonymous
// requests are allowed ("Anonymous requests" in Kubernetes' reference on authenticating).
func (s *APIServer) Accepts(ctx context.Context, t *Token) error {
	config := rest.AnonymousClientConfig(s.config)
	config.BearerToken = t.secret
	holder, err := NewAPIServer(config)
	if err != nil {
		return err
	}
	defer holder.Close()
	switch status, _, err := holder.get(ctx, "/api"); {
	case err != nil:
		return err
	case status == http.StatusUnauthorized:
		return ErrTokenRefused
	case status != http.StatusOK && status != http.StatusForbidden:
		return fmt.Errorf("responds to a service account token with: %s", http.StatusText(status))
	}
	return nil
}
