package kubeobserve

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// deletion is a pod that was deleted through the API server.
type deletion struct {
	pod string // "pod/web-7f9c-x2k4"
	by  string // "replicaset-controller"
	at  time.Time
}

// deletions reads from the audit log which pods controllers deleted, in order.
func deletions(log []byte) (list []deletion, err error) {
	for line := range bytes.Lines(log) {
		if !bytes.HasSuffix(line, []byte("\n")) {
			break // the API server died while writing this line, before it responded
		}
		var event struct {
			User           struct{ Username string }
			UserAgent      string
			ObjectRef      struct{ Namespace, Name string }
			ResponseStatus struct{ Code int }
			Received       time.Time `json:"requestReceivedTimestamp"`
		}
		if err := json.Unmarshal(line, &event); err != nil {
			return nil, fmt.Errorf("read the audit log: %w", err)
		}
		by := controllerOf(event.User.Username, event.UserAgent)
		if by == "" || event.ObjectRef.Namespace != namespace || event.ResponseStatus.Code/100 != 2 {
			continue
		}
		list = append(list, deletion{pod: "pod/" + event.ObjectRef.Name, by: by, at: event.Received})
	}
	slices.SortStableFunc(list, func(a, b deletion) int { return a.at.Compare(b.at) }) // the log is ordered by response time
	return list, nil
}

// controllerOf returns the controller that sent a request. Most controllers have their own service account in kube-system. It
// returns "" for kubectl users, and for a kubelet, which only confirms that a pod has terminated.
func controllerOf(user, agent string) string {
	if name, is := strings.CutPrefix(user, "system:serviceaccount:kube-system:"); is {
		return name
	}
	if name, _, _ := strings.Cut(agent, "/"); strings.HasPrefix(name, "kube-") {
		return name
	}
	return ""
}
