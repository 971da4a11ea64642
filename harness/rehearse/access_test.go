package rehearse_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/rehearse"
)

func TestOptionsNeverShowTheirSecrets(t *testing.T) {
	o := rehearse.Options{
		Credentials: rehearse.Credentials{AccessKey: "hunter2", SecretKey: "hunter2"},
		As:          rehearse.Login{Name: "root", Password: "hunter2"},
	}
	encoded, err := json.Marshal([]any{o.Credentials, o.As})
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprintf("%v %+[1]v %#[1]v %s", o, encoded); strings.Contains(got, "hunter2") {
		t.Errorf("got %s, want no secret", got)
	}
}
