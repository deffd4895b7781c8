package store_test

import (
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/archive/archivetest"
	"github.com/zkensemble/zookeeper-operator/internal/archive/contract"
	"github.com/zkensemble/zookeeper-operator/internal/archive/store"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, config contract.Store, mounts store.Mounts) *store.Store {
	t.Helper()
	s, err := store.Open(t.Context(), config, mounts)
	must(t, err)
	return s
}

func names(t *testing.T, s *store.Store, folder, after string) ([]string, error) {
	t.Helper()
	var all []string
	for entry, err := range s.List(t.Context(), folder, after) {
		if err != nil {
			return nil, err
		}
		all = append(all, entry.Name)
	}
	return all, nil
}

// keepsItsPromises writes a number of objects, and one of several parts.
func keepsItsPromises(t *testing.T, s *store.Store, objects int) {
	t.Helper()
	ctx, large := t.Context(), bytes.Repeat([]byte("large"), 4<<20)
	for _, content := range [][]byte{[]byte("small"), large} {
		key := fmt.Sprintf("a/b/%d", len(content))
		must(t, s.Put(ctx, key, bytes.NewReader(content), int64(len(content))))
		if err := s.Put(ctx, key, bytes.NewReader(bytes.ToUpper(content)), int64(len(content))); !errors.Is(err, store.ErrExists) {
			t.Errorf("%s is written twice: %v", key, err)
		}
		var got bytes.Buffer
		if err := s.Get(ctx, key, &got); err != nil || !bytes.Equal(got.Bytes(), content) {
			t.Errorf("%s has %d bytes: %v", key, got.Len(), err)
		}
	}
	if err := s.Put(ctx, "a/b/half", io.MultiReader(strings.NewReader("half"), iotest.ErrReader(io.ErrClosedPipe)), 8); err == nil {
		t.Error("half of an object is written")
	}
	must(t, errors.Join(s.Delete(ctx, "a/b/5"), s.Delete(ctx, "a/b/5")))
	if err := s.Get(ctx, "a/b/5", io.Discard); !errors.Is(err, store.ErrMissing) {
		t.Errorf("what was deleted: %v", err)
	}
	var many []string
	for i := range objects {
		many = append(many, fmt.Sprintf("%04d", i))
		must(t, s.Put(ctx, "a/c/"+many[i], strings.NewReader("x"), 1))
	}
	for _, c := range []struct {
		folder, after string
		want          []string
	}{{"a", "", []string{"b", "c"}}, {"a/b", "", []string{"20971520"}}, {"a/c", "0002z", many[3:]}, {"none", "", nil}} {
		if got, err := names(t, s, c.folder, c.after); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s after %q: %v, %v", c.folder, c.after, got, err)
		}
	}
}

func TestAFolderKeepsThePromises(t *testing.T) {
	t.Parallel()
	keepsItsPromises(t, open(t, contract.Store{Folder: t.TempDir()}, store.Mounts{}), 5)
}

// It runs where ZK_REAL_STARTS=1 is set, as hack/e2e.sh does.
func TestARealBucketKeepsThePromises(t *testing.T) {
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts a real store: set ZK_REAL_STARTS=1")
	}
	server := zkserver.LaunchS3(t)
	config := contract.Store{S3: &contract.S3{Bucket: server.Bucket, Endpoint: server.Endpoint, PathStyle: true}}
	keepsItsPromises(t, open(t, config, store.Mounts{Credentials: server.Credentials}), 1010)
	config.S3.Bucket = "another"
	if _, err := names(t, open(t, config, store.Mounts{Credentials: server.Credentials}), "a", ""); !errors.Is(err, store.ErrFailed) {
		t.Errorf("a bucket that is not there is empty: %v", err)
	}
}

func TestAFolderThatCannotBeReadIsNotEmpty(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	s := open(t, contract.Store{Folder: root}, store.Mounts{})
	must(t, os.WriteFile(filepath.Join(root, "file"), nil, 0o600))
	if _, err := names(t, s, "file", ""); !errors.Is(err, store.ErrFailed) {
		t.Errorf("a file: %v", err)
	}
	must(t, os.RemoveAll(root))
	if _, err := names(t, s, "a", ""); !errors.Is(err, store.ErrFailed) {
		t.Errorf("a store that is gone: %v", err)
	}
}

func TestAListBeginsWhereItIsAsked(t *testing.T) {
	t.Parallel()
	bucket := archivetest.NewBucket(t)
	for i := range 100 {
		bucket.Objects[fmt.Sprintf("prefix/a/%02d", i)] = nil
	}
	got, err := names(t, open(t, bucket.Config, bucket.Mounts), "a", "87")
	if bucket.Do(func() {}); err != nil || len(got) != 12 || bucket.Listed != 12 {
		t.Errorf("%v of %d that were listed: %v", got, bucket.Listed, err)
	}
}

func TestEachCallEndsAndTellsNoCredential(t *testing.T) {
	t.Parallel()
	for _, fault := range []archivetest.Fault{archivetest.Silent, archivetest.Refusing} {
		bucket := archivetest.NewBucket(t)
		bucket.Fault = fault
		s := open(t, bucket.Config, bucket.Mounts)
		if fault == archivetest.Silent {
			s.Patience = 50 * time.Millisecond
		}
		_, listed := names(t, s, "a", "")
		for _, err := range []error{listed, s.Put(t.Context(), "a", strings.NewReader("x"), 1), s.Get(t.Context(), "a", io.Discard), s.Delete(t.Context(), "a")} {
			if !errors.Is(err, store.ErrFailed) || strings.Contains(err.Error(), archivetest.AccessKey) {
				t.Errorf("%s: %v", fault, err)
			}
		}
		if s.Errors() != 4 || fault == archivetest.Refusing && !strings.Contains(listed.Error(), "Credential=(a credential)") {
			t.Errorf("%s: %d errors, of which one is %v", fault, s.Errors(), listed)
		}
	}
}

func TestCredentialsAndAuthorityAreThoseThatAreMounted(t *testing.T) {
	t.Parallel()
	bucket, seen := archivetest.NewBucket(t), make(chan string, 1)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seen <- r.Header.Get("Authorization")
		bucket.ServeHTTP(w, r)
	}))
	defer server.Close()
	bucket.Config.S3.Endpoint, bucket.Mounts.CA = server.URL, t.TempDir()
	must(t, os.WriteFile(filepath.Join(bucket.Mounts.CA, contract.CA), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	s := open(t, bucket.Config, bucket.Mounts)
	for _, key := range []string{"FIRST", "SECOND"} {
		must(t, os.WriteFile(filepath.Join(bucket.Mounts.Credentials, contract.AccessKeyID), []byte(key+"\n"), 0o600))
		_, err := names(t, s, "a", "")
		must(t, err)
		if header := <-seen; !strings.Contains(header, "Credential="+key+"/") {
			t.Errorf("with %s: %s", key, header)
		}
	}
}
