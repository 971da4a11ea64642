package manualpage

import (
	"slices"
	"testing"
)

var samplePages = []Page{
	{Path: Dir + "/README.md", Markdown: "# Manual\n\nTLS"},
	{Path: Dir + "/01-start.md", Markdown: "# Start\n\nA city.\n\n## Install\n\nSee [this](#limits).\n\n```\n# comment\n```\n\n" +
		"### A host's disk\n\nIt is small. It has [certificates](hidden.md) for TLS.\n\n## Limits\n\nA disk is slow.\n"},
	{Path: Dir + "/reference/hosts.md", Markdown: "# Hosts\n\n## TLS\n\nIt is restored.\n"},
}

func TestSectionEndsAtTheNextHeadingOfItsLevel(t *testing.T) {
	const want = "## Install\n\nSee this (firedrill help start limits).\n\n    # comment\n\n### A host's disk\n\n" +
		"It is small. It has certificates (firedrill help hidden) for TLS.\n\nThe whole page: firedrill help start\n"
	section, _ := Find(samplePages, "install")
	if got := section.Text(80); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestFind(t *testing.T) {
	for topic, want := range map[string]string{
		"start": "Start", "start install": "Install", "Start a host's disk": "A host's disk", "start a-hosts-disk": "A host's disk",
		"start comment": "", "limits": "", "": "",
	} {
		section, found := Find(samplePages, topic)
		if section.Heading != want || found != (want != "") {
			t.Errorf("%q: got %q (%t), want %q", topic, section.Heading, found, want)
		}
	}
}

func TestSearch(t *testing.T) {
	const (
		tls  = "hosts tls: It is restored."
		disk = "start a-hosts-disk: It has certificates for TLS."
	)
	for query, want := range map[string][]string{
		"tls":                  {tls, disk},
		"certs":                {disk},
		"restoring":            {tls},
		"why is my disk slow?": {"start limits: A disk is slow.", "start a-hosts-disk: It is small."},
		"ci":                   nil, // too short to stand for "city"
		"hidden":               nil, // only the target of a link
		"it":                   nil,
		"":                     nil,
	} {
		var got []string
		for _, m := range Search(samplePages, query) {
			got = append(got, m.Topic()+": "+m.Excerpt)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", query, got, want)
		}
	}
}

func TestFormsOfAWordHaveOneStem(t *testing.T) {
	for _, forms := range []string{"address addresses", "pass passes passed passing", "restore restores restored restoring"} {
		if got := slices.Compact(stems(forms)); len(got) != 1 {
			t.Errorf("%s: got the stems %q, want one", forms, got)
		}
	}
}
