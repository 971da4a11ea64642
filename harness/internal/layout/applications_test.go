package layout

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestApplicationsAreReadInTheOrderOfTheirNames(t *testing.T) {
	g := NewWithT(t)
	c, err := loadWithJob(t, "applications:\n  shop: {prefix: /s/, host: web, check: true, before-strike: swap}\n  dns: {prefix: d, host: m1, check: dig a}")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Applications).To(Equal([]Application{
		{Name: "dns", Prefix: "d", Host: "m1", Check: "dig a"},
		{Name: "shop", Prefix: "/s/", Host: "web", Check: "true", BeforeStrike: "swap"},
	}))
}

func TestWrongApplicationsNameTheirLine(t *testing.T) {
	for text, want := range map[string]string{
		"web:":                                                             "the application web has no prefix",
		"a: {prefix: /a, check: b}":                                        "the application a has no host",
		"a: {prefix: /a, host: n1, check: ' '}":                            "the application a has no check",
		"a: {prefix: /a, host: db, check: b}":                              "the application a refers to the host \"db\", which is not a node\nhint: the nodes are n1 and web",
		"a b: {prefix: /a, host: n1, check: b}":                            `"a b" is not a valid application name`,
		"a: {prefix: /a, host: n1, check: b, write: c}":                    "the application a has no list command",
		"a: {prefix: /a, host: n1, check: b, list: c}":                     "the application a has no write command",
		"a: {prefix: /a, host: n1, check: b, rpo: 5s}":                     "the application a has an rpo, but no write and list",
		"a: {prefix: /a, host: n1, check: b, write: c, list: d, rpo: -5s}": "the rpo of the application a must not be negative",
		"a: {prefix: /a, host: n1, check: b, write: c, list: d, rpo: 5}":   "rpo must be a duration",
		"a: {prefix: /a, host: n1, check: b, accept-changes: [primary]}":   `"primary" in accept-changes of the application a has no *`,
		"a: {chek: b}":   "unknown key \"chek\"\nhint: did you mean check?",
		"- {prefix: /a}": "applications must be a mapping of keys to values",
	} {
		_, err := loadWithJob(t, "applications:\n  "+text)
		NewWithT(t).Expect(err).To(MatchError(ContainSubstring("cluster.yaml:3: "+want)), text)
	}
}
