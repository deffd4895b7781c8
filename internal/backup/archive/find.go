package archive

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/backup/archive/contract"
	"github.com/zkensemble/zookeeper-operator/internal/backup/archive/store"
)

// Candidates returns the archives that match NAMESPACE/NAME or NAMESPACE/NAME/UID, or this ensemble's for "".
func Candidates(ctx context.Context, s *store.Store, own contract.Ensemble, from string) ([]Archive, error) {
	if from == "" {
		return []Archive{Of(s, own)}, nil
	}
	parts := strings.Split(from, "/")
	for _, part := range parts {
		if !IsName(part) || len(parts) < 2 || len(parts) > 3 {
			return nil, refuse("%q is neither NAMESPACE/NAME nor NAMESPACE/NAME/UID", from)
		}
	}
	if len(parts) == 3 {
		return []Archive{Of(s, contract.Ensemble{Namespace: parts[0], Name: parts[1], UID: parts[2]})}, nil
	}
	var found []Archive
	for entry, err := range s.List(ctx, from, "") {
		if err != nil {
			return nil, err
		}
		found = append(found, Archive{s, path.Join(from, entry.Name)})
	}
	return found, nil
}

// OfName describes the archives that have a base backup and the namespace and name of an ensemble, the newest first.
// If one cannot be listed, it returns the others and the first error.
func OfName(ctx context.Context, s *store.Store, e contract.Ensemble) (found []contract.EarlierArchive, err error) {
	candidates, err := Candidates(ctx, s, e, path.Join(e.Namespace, e.Name))
	for _, a := range candidates {
		if uid := path.Base(a.Folder); IsName(uid) {
			bases, errList := a.Bases(ctx)
			if err = cmp.Or(err, errList); len(bases) > 0 {
				found = append(found, contract.EarlierArchive{UID: uid, Time: bases[len(bases)-1].Time, Since: bases[0].Time})
			}
		}
	}
	slices.SortStableFunc(found, func(x, y contract.EarlierArchive) int { return y.Time.Compare(x.Time) })
	return found, err
}

// All returns the folders of a store that are named like archives.
func All(ctx context.Context, s *store.Store) ([]Archive, error) {
	found := []Archive{{Store: s}}
	for range 3 { // NAMESPACE/NAME/UID
		var below []Archive
		for _, a := range found {
			for entry, err := range s.List(ctx, a.Folder, "") {
				if err != nil {
					return nil, err
				}
				if IsName(entry.Name) && !strings.Contains(entry.Name, ".") {
					below = append(below, Archive{s, a.key(entry.Name)})
				}
			}
		}
		found = below
	}
	return found, nil
}

// Ambiguity is a [*Refusal] to choose among the archives of several ensembles that had one name.
type Ambiguity struct {
	error
	contract.Choice
}

// Unwrap returns the [*Refusal].
func (a *Ambiguity) Unwrap() error { return a.error }

// Find returns the one archive that is meant. That of the own ensemble counts only if it is named by its
// UID, or nothing is named, because a new ensemble has only just started its own.
func Find(ctx context.Context, s *store.Store, own contract.Ensemble, from string) (Archive, error) {
	return find(ctx, s, own, from, false)
}

// FindInPlace is [Find] for a restore that replaces the own ensemble's data. Its name means its own
// archive, and is ambiguous if an earlier ensemble has one, even the only one.
func FindInPlace(ctx context.Context, s *store.Store, own contract.Ensemble, from string) (Archive, error) {
	return find(ctx, s, own, from, from == path.Join(own.Namespace, own.Name))
}

func find(ctx context.Context, s *store.Store, own contract.Ensemble, from string, meansOwn bool) (Archive, error) {
	candidates, err := Candidates(ctx, s, own, from)
	if err != nil {
		return Archive{}, err
	}
	var found Archive
	basesOf := map[Archive][]Base{}
	for _, a := range candidates {
		if !meansOwn && a == Of(s, own) && strings.Count(from, "/") == 1 {
			continue
		}
		bases, err := a.Bases(ctx)
		if err != nil {
			return Archive{}, err
		}
		if len(bases) > 0 {
			found, basesOf[a] = a, bases
		}
	}
	switch {
	case len(basesOf) == 0:
		return Archive{}, refuse("the store has no base backup under %s", s.Path(cmp.Or(from, Of(s, own).Folder)))
	case len(basesOf) == 1 && (!meansOwn || found == Of(s, own)):
		return found, nil
	default:
		return Archive{}, ambiguity(ctx, from, basesOf)
	}
}

// ambiguity describes each archive, given its bases.
func ambiguity(ctx context.Context, from string, basesOf map[Archive][]Base) error {
	var candidates []contract.Candidate
	since := map[string]time.Time{}
	for a, bases := range basesOf {
		base := bases[len(bases)-1]
		c := contract.Candidate{UID: path.Base(a.Folder), Time: base.Time, Bytes: base.Bytes}
		for segment, err := range a.Segments(ctx, base.Zxid) {
			if err != nil {
				return err
			}
			c.Time, c.Bytes = segment.Time, c.Bytes+segment.Bytes
		}
		candidates, since[c.UID] = append(candidates, c), bases[0].Time
	}
	slices.SortFunc(candidates, func(a, b contract.Candidate) int { return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.UID, b.UID)) })
	texts := make([]string, len(candidates))
	var caution string
	for i, c := range candidates {
		if i > 0 && since[candidates[i-1].UID].Before(c.Time) {
			caution = ". " + contract.ConcurrentHelp
		}
		texts[i] = fmt.Sprintf("%s/%s (until %s, %d bytes)", from, c.UID, c.Time.UTC().Format(time.RFC3339), c.Bytes)
	}
	return &Ambiguity{
		refuse("several ensembles had the name %s; specify one by its UID: %s%s", from, strings.Join(texts, ", "), caution),
		contract.Choice{Candidates: candidates[:min(len(candidates), contract.CandidateLimit)]},
	}
}
