package simulator

import (
	"bytes"
	"io"
	"net/http"
	"regexp"
	"sync"
	"testing"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// responseCache repeats the API server's response to a read until the next write to the same
// resource in the same namespace. The invariants and the fake servers read several times in each
// turn, and most requests would be such repeats.
//
// A repeated response is never stale: envtest runs no controllers, so every write to the namespace
// of a harness passes through this cache.
type responseCache struct {
	mu         sync.Mutex
	namespaces map[string]map[string]*cachedResource
}

// cachedResource holds the responses for one resource in one namespace.
type cachedResource struct {
	writing   int // writes whose outcome is not known
	written   int
	responses map[string]cachedResponse
}

type cachedResponse struct {
	status int
	header http.Header
	body   []byte
}

// responses serves every client of the shared API server.
var responses = &responseCache{}

// namespacedPath matches the namespace, the resource and the subresource. It leaves out
// cert-manager, whose objects disappear when a test deletes its CRD.
var namespacedPath = regexp.MustCompile(`^/(?:api|apis/(?:apps|policy|networking\.k8s\.io|` + regexp.QuoteMeta(v1alpha1.GroupVersion.Group) +
	`))/[^/]+/namespaces/([^/]+)/([^/]+)(?:/[^/]+/(.+))?`)

// enable caches the responses for a namespace until the test ends.
func (c *responseCache) enable(tb testing.TB, namespace string) {
	tb.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.namespaces == nil {
		c.namespaces = map[string]map[string]*cachedResource{}
	}
	c.namespaces[namespace] = map[string]*cachedResource{}
	tb.Cleanup(func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.namespaces, namespace)
	})
}

// resources returns what a request may read or change, or nothing if it is not cached.
func (c *responseCache) resources(req *http.Request) []*cachedResource {
	match, query := namespacedPath.FindStringSubmatch(req.URL.Path), req.URL.Query()
	if match == nil || req.Method == http.MethodGet && (query.Has("watch") || query.Has("resourceVersion")) {
		return nil
	}
	names := []string{match[2]}
	if match[3] == "eviction" {
		names = append(names, "poddisruptionbudgets")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	namespace := c.namespaces[match[1]]
	if namespace == nil {
		return nil
	}
	var found []*cachedResource
	for _, name := range names {
		if namespace[name] == nil {
			namespace[name] = &cachedResource{responses: map[string]cachedResponse{}}
		}
		found = append(found, namespace[name])
	}
	return found
}

// wrap puts the cache in front of a transport.
func (c *responseCache) wrap(next http.RoundTripper) http.RoundTripper {
	return cachingTransport{c, next}
}

type cachingTransport struct {
	*responseCache
	next http.RoundTripper
}

func (t cachingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	resources := t.resources(req)
	switch {
	case len(resources) == 0 || req.URL.Query().Has("dryRun"):
		return t.next.RoundTrip(req)
	case req.Method != http.MethodGet:
		return t.write(req, resources)
	case req.Context().Err() != nil:
		return nil, req.Context().Err()
	default:
		return t.read(req, resources[0])
	}
}

func (t cachingTransport) write(req *http.Request, resources []*cachedResource) (*http.Response, error) {
	t.mu.Lock()
	for _, r := range resources {
		r.writing++
		clear(r.responses)
	}
	t.mu.Unlock()
	response, err := t.next.RoundTrip(req)
	if err != nil || response.StatusCode == http.StatusGatewayTimeout {
		return response, err // the write may still take effect, so these resources are never cached again
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, r := range resources {
		r.writing--
		r.written++
	}
	return response, nil
}

func (t cachingTransport) read(req *http.Request, r *cachedResource) (*http.Response, error) {
	key := req.Header.Get("Impersonate-User") + " " + req.Header.Get("Accept") + " " + req.URL.RequestURI()
	t.mu.Lock()
	cached, ok := r.responses[key]
	written := r.written
	t.mu.Unlock()
	if !ok {
		response, err := t.next.RoundTrip(req)
		if err != nil || response.StatusCode != http.StatusOK && response.StatusCode != http.StatusNotFound {
			return response, err
		}
		defer response.Body.Close()
		cached = cachedResponse{status: response.StatusCode, header: response.Header}
		if cached.body, err = io.ReadAll(response.Body); err != nil {
			return nil, err
		}
		t.mu.Lock()
		if r.writing == 0 && r.written == written {
			r.responses[key] = cached
		}
		t.mu.Unlock()
	}
	return &http.Response{
		StatusCode: cached.status, Header: cached.header.Clone(), Body: io.NopCloser(bytes.NewReader(cached.body)), Request: req,
	}, nil
}
