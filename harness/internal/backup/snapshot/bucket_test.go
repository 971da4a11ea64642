package snapshot

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
)

// mockS3 returns a query that leads to this handler.
func mockS3(t *testing.T, handler http.HandlerFunc) Query {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return Query{S3: store.Options{Endpoint: server.URL, Credentials: store.Credentials{AccessKey: "key-of-user", SecretKey: "hunter2hunter2"}}}
}

func refuseS3(w http.ResponseWriter, code string) {
	w.WriteHeader(http.StatusForbidden)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>no</Message></Error>", code)
}

// fetchFrom returns the name that was chosen at a location, once its content has been verified.
func fetchFrom(t *testing.T, location string, q Query) (object string, err error) {
	t.Helper()
	s, err := Locate(t.Context(), location, q)
	if err != nil {
		return "", err
	}
	defer s.Close()
	c, err := s.Fetch(t.Context(), Options{})
	if err == nil {
		err = c.File.Close()
	}
	return s.Object, err
}

// wantNoVerdict checks that an error has these texts and a hint, and says nothing about the backup.
func wantNoVerdict(t *testing.T, err error, texts ...string) {
	t.Helper()
	if err == nil || IsUnfit(err) || IsNone(err) {
		t.Errorf("want an error of the store with %q, got %v", texts, err)
		return
	}
	for _, text := range append(texts, "\nhint: ") {
		if !strings.Contains(err.Error(), text) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("want %q and no password in %q", text, err)
		}
	}
}

func TestKeysOutsideThePrefixAreIgnored(t *testing.T) {
	content := good(t, 3)
	q := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Has("location"):
			fmt.Fprint(w, "<LocationConstraint/>")
		case r.URL.Query().Has("prefix"):
			fmt.Fprint(w, "<ListBucketResult>")
			for day, key := range []string{"prod/etcd/a.db", "staging/etcd/b.db", "c.db"} {
				fmt.Fprintf(w, "<Contents><Key>%s</Key><Size>%d</Size><LastModified>2026-01-0%dT00:00:00Z</LastModified></Contents>", key, len(content), day+1)
			}
			fmt.Fprint(w, "</ListBucketResult>")
		default:
			http.ServeContent(w, r, "", time.Now(), bytes.NewReader(content))
		}
	})
	if got, err := fetchFrom(t, "s3://backups/prod/etcd/", q); got != "a.db" || err != nil {
		t.Errorf("got %q, %v, want a.db", got, err)
	}
}

func TestCredentialsThatMayOnlyGetOneKey(t *testing.T) {
	content, taken := good(t, 3), time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	q := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/backups/etcd/latest.db" {
			refuseS3(w, "AccessDenied")
			return
		}
		http.ServeContent(w, r, "", taken, bytes.NewReader(content))
	})
	s, err := Locate(t.Context(), "s3://backups/etcd/latest.db", q)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if !s.Taken.Equal(taken) || s.Bytes != int64(len(content)) {
		t.Errorf("got %d bytes from %v, want %d from %v", s.Bytes, s.Taken, len(content), taken)
	}
	if _, err := fetchFrom(t, "s3://backups/etcd/latest.db", q); err != nil {
		t.Error(err)
	}
	for _, key := range []string{"etcd", "etcd/", "etcd/la*", "etcd/typo.db"} {
		_, err := fetchFrom(t, "s3://backups/"+key, q)
		wantNoVerdict(t, err, "AccessDenied", "full key")
	}
}

func TestArchivedObjects(t *testing.T) {
	content := good(t, 3)
	const status = "<RestoreStatus><IsRestoreInProgress>%t</IsRestoreInProgress></RestoreStatus>"
	for _, c := range []struct {
		name, class, restore string
		readable             bool
		err                  string
	}{
		{name: "archived", class: "DEEP_ARCHIVE", err: "DEEP_ARCHIVE"},
		{name: "being restored", class: "GLACIER", restore: fmt.Sprintf(status, true), err: "GLACIER"},
		{name: "restored", class: "GLACIER", restore: fmt.Sprintf(status, false), readable: true},
		{name: "instant retrieval", class: "GLACIER_IR", readable: true},
		{name: "the listing does not tell", class: "INTELLIGENT_TIERING", err: "restore-object"},
	} {
		t.Run(c.name, func(t *testing.T) {
			q := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
				const object = "<Contents><Key>%s</Key><Size>%d</Size><LastModified>2026-01-0%dT00:00:00Z</LastModified><StorageClass>%s</StorageClass>%s</Contents>"
				switch {
				case r.URL.Query().Has("location"):
					fmt.Fprint(w, "<LocationConstraint/>")
				case r.URL.Query().Has("prefix"):
					restore := map[string]string{"RestoreStatus": c.restore}[r.Header.Get("X-Amz-Optional-Object-Attributes")]
					fmt.Fprintf(w, "<ListBucketResult>"+object+object+"</ListBucketResult>", "a.db", len(content), 1, "STANDARD", "", "b.db", len(content), 2, c.class, restore)
				case r.URL.Path == "/backups/b.db" && !c.readable:
					refuseS3(w, "InvalidObjectState")
				default:
					http.ServeContent(w, r, "", time.Now(), bytes.NewReader(content))
				}
			})
			if got, err := fetchFrom(t, "s3://backups", q); c.readable && (err != nil || got != "b.db") {
				t.Errorf("got %q, %v, want b.db", got, err)
			} else if !c.readable && (err == nil || IsUnfit(err) || !strings.Contains(err.Error(), c.err)) {
				t.Errorf("took %q, want an error with %q: %v", got, c.err, err)
			}
		})
	}
}

func TestClosingAnObjectEndsItsDownload(t *testing.T) {
	q := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		w.Header().Set("Content-Length", "1000000000")
		if r.URL.Query().Has("location") {
			w.Header().Del("Content-Length")
			fmt.Fprint(w, "<LocationConstraint/>")
			return
		}
		_, _ = w.Write(make([]byte, 64<<10))
		<-r.Context().Done()
	})
	b, _, err := store.OpenBucket(t.Context(), "s3://backups", q.S3)
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	r, err := candidateOf("a.db", "", objectOf(b, store.Object{Name: "a.db", Bytes: 1e9})).open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadFull(r, make([]byte, 4096)); err != nil || r.Close() != nil {
		t.Error(err)
	}
}

func TestRefusalOfPathStyleIsNamed(t *testing.T) {
	for code, message := range map[string]string{
		"SecondLevelDomainForbidden": "Use the third level domain.",
		"PathStyleDomainForbidden":   "no",
		"InvalidPathAccess":          "no",
		"AccessDenied":               "Path-style requests are not allowed.",
	} {
		q := mockS3(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", code, message)
		})
		for _, location := range []string{"s3://backups/etcd/", "s3://backups/etcd/a.db"} {
			_, err := fetchFrom(t, location, q)
			wantNoVerdict(t, err, code, "s3.addressing_style virtual")
		}
	}
}

func TestObjectWithACustomerKeyIsNamed(t *testing.T) {
	for _, message := range []string{
		"The object was stored using a form of Server Side Encryption.",
		"Missing X-Amz-Server-Side-Encryption-Customer-Key header",
	} {
		q := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Query().Has("location"):
				fmt.Fprint(w, "<LocationConstraint/>")
			case r.URL.Query().Has("prefix"):
				fmt.Fprint(w, "<ListBucketResult><Contents><Key>etcd/a.db</Key><Size>20000</Size></Contents></ListBucketResult>")
			default:
				w.WriteHeader(http.StatusBadRequest)
				fmt.Fprintf(w, "<Error><Code>InvalidRequest</Code><Message>%s</Message></Error>", message)
			}
		})
		// The object of a folder is read with GET. A whole key is first looked up with HEAD, whose response has no message.
		for _, location := range []string{"s3://backups/etcd/", "s3://backups/etcd/a.db"} {
			_, err := fetchFrom(t, location, q)
			wantNoVerdict(t, err, "SSE-C")
		}
	}
}

func TestOnlyAWholeKeyIsTriedAsAnObject(t *testing.T) {
	for name, c := range map[string]struct {
		key  string
		want int
	}{
		"a key":      {"etcd", 2},
		"a folder":   {"etcd/", 1},
		"a pattern":  {"etcd*", 1},
		"the bucket": {"", 1},
	} {
		listings := make(chan struct{}, 10)
		q := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("location") {
				fmt.Fprint(w, "<LocationConstraint/>")
				return
			}
			listings <- struct{}{}
			fmt.Fprint(w, "<ListBucketResult/>")
		})
		if _, err := Locate(t.Context(), "s3://backups/"+c.key, q); !IsNone(err) {
			t.Errorf("%s: got %v, want no backup", name, err)
		}
		if got := len(listings); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAnEmptyObjectIsAFailedBackupUnlessItStandsForAFolder(t *testing.T) {
	for name, c := range map[string]struct {
		key  string
		size int
		want bool
	}{
		"an empty object":              {"etcd/1.db", 0, true},
		"a folder":                     {"etcd/2020-06-10/", 0, false},
		"content with a folder's name": {"etcd/2020-06-10/", len(encrypted), true},
	} {
		q := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Query().Has("location"):
				fmt.Fprint(w, "<LocationConstraint/>")
			case r.URL.Query().Has("prefix"):
				fmt.Fprintf(w, "<ListBucketResult><Contents><Key>%s</Key><Size>%d</Size></Contents></ListBucketResult>", c.key, c.size)
			default:
				http.ServeContent(w, r, "", tonight, strings.NewReader(encrypted))
			}
		})
		s, err := Locate(t.Context(), "s3://backups/etcd", q)
		if err == nil {
			s.Close()
		}
		if got := err == nil; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestTheOtherBackupsOfABucketFollowTheNewest(t *testing.T) {
	content := good(t, 3)
	q := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Has("location"):
			fmt.Fprint(w, "<LocationConstraint/>")
		case r.URL.Query().Has("prefix"):
			fmt.Fprint(w, "<ListBucketResult>")
			for day := 1; day <= 3; day++ {
				fmt.Fprintf(w, "<Contents><Key>etcd-%d.db</Key><Size>%d</Size><LastModified>2026-01-0%[1]dT00:00:00Z</LastModified></Contents>", day, len(content))
			}
			fmt.Fprint(w, "</ListBucketResult>")
		default:
			http.ServeContent(w, r, "", time.Now(), bytes.NewReader(content))
		}
	})
	newest, err := Locate(t.Context(), "s3://backups/", q)
	if err != nil {
		t.Fatal(err)
	}
	defer newest.Close()

	got := newest.Object
	for other, err := range newest.Others(t.Context()) {
		if err != nil {
			t.Fatal(err)
		}
		c, err := other.Fetch(t.Context(), Options{})
		if err != nil {
			t.Fatal(err)
		}
		c.File.Close()
		got += " " + other.Object
	}
	if want := "etcd-3.db etcd-2.db etcd-1.db"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
