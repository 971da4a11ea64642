package batch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
)

// HasSearch reports whether one of the files has the result of a search.
func HasSearch(files []results.File) bool {
	return slices.ContainsFunc(files, func(f results.File) bool {
		var first struct {
			Schema int `json:"search_schema"`
		}
		return json.NewDecoder(bytes.NewReader(f.Text)).Decode(&first) == nil && first.Schema != 0
	})
}

// MergeSearches returns the shards of one search as one result.
func MergeSearches(files []results.File) (reports.Search, error) {
	shards, err := decodeSearches(files)
	if err != nil {
		return reports.Search{}, err
	}
	first := shards[0]
	all := reports.Search{
		Schema: first.Schema, Runtime: first.Runtime, Cluster: first.Cluster, Firedrill: first.Firedrill, Seed: first.Seed, Started: first.Started,
	}
	seen := map[int]bool{}
	for _, s := range shards {
		otherEtcd := s.EtcdVersion != all.EtcdVersion && s.EtcdVersion != "" && all.EtcdVersion != ""
		if seen[s.Shard] || s.Shards != first.Shards || s.Runtime != first.Runtime || s.Cluster != first.Cluster || otherEtcd {
			return reports.Search{}, hint.Add(fmt.Errorf("the searches with seeds %d and %d are not distinct shards of the same command", first.Seed, s.Seed),
				"pass the results of one attempt only, and merge the shards of each command separately")
		}
		seen[s.Shard] = true
		all.Add(s)
	}
	for shard := 1; shard <= first.Shards; shard++ {
		if !seen[shard] {
			all.Add(reports.Search{MissingShards: []int{shard}})
		}
	}
	return all, nil
}

// maxShards is the most completions of an Indexed Job of Kubernetes.
const maxShards = 100_000

func decodeSearches(files []results.File) (all []reports.Search, _ error) {
	for _, f := range files {
		for documents := json.NewDecoder(bytes.NewReader(f.Text)); documents.More(); {
			var s reports.Search
			switch err := documents.Decode(&s); {
			case err != nil:
				return nil, fmt.Errorf("%s: %w", f.Name, err)
			case s.Schema == 0:
				return nil, hint.Add(fmt.Errorf("%s: not a chaos search result, so it cannot be merged with search results", f.Name),
					"merge drills and searches separately")
			case s.Schema != reports.SearchSchema:
				return nil, fmt.Errorf("%s: the search result has schema version %d, but this firedrill supports version %d", f.Name, s.Schema, reports.SearchSchema)
			case s.Shard < min(s.Shards, 1) || s.Shard > s.Shards || s.Shards > maxShards:
				return nil, fmt.Errorf("%s: invalid shard number %d of %d", f.Name, s.Shard, s.Shards)
			}
			all = append(all, s)
		}
	}
	return all, nil
}
