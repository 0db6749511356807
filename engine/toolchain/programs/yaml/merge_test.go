// SPDX-License-Identifier: Apache-2.0

package main

import "testing"

const bases = "a: &a {x: 1, y: 1}\nb: &b {x: 2, z: 2}\n"

func TestReadsWhatOverridesAMergeAsKubectl(t *testing.T) {
	for name, text := range map[string]string{
		"a key after the merge":           "c:\n  <<: *a\n  x: 3\n",
		"a key after it, in one line":     "c: {<<: *a, x: 3}\n",
		"a merge in an item of a list":    "c:\n  - <<: *a\n    x: 3\n",
		"a merge of several":              "c:\n  <<: [*a, *b]\n",
		"a merge of several, and a key":   "c:\n  <<: [*a, *b]\n  x: 3\n",
		"a merge of what merges itself":   "c: &c\n  <<: *a\n  x: 3\nd:\n  <<: *c\n  x: 4\n",
		"several of which one merges":     "c: &c\n  <<: *a\n  x: 3\nd:\n  <<: [*c, *b]\n  z: 4\n",
		"a merge of a written mapping":    "c:\n  <<: {x: 1}\n  x: 3\n",
		"two merges of different keys":    "c:\n  <<: *a\n  <<: {w: 1}\n  x: 3\n",
		"a merge after keys it has not":   "c:\n  w: 1\n  <<: *a\n  x: 3\n",
		"a key whose value is an alias":   "c:\n  <<: *a\n  x: *b\n",
		"a key whose value is below":      "c:\n  <<: *a\n  x:\n    - 3\n",
		"a key whose value is nothing":    "c:\n  <<: *a\n  x:\n  w: 1\n",
		"a key twice with one value":      "c:\n  x: 3\n  x: 3\n",
		"a key twice with one text":       "c:\n  x: web\n  x: \"web\"\n",
		"a key in quotes":                 "c:\n  <<: *a\n  \"x\": 3\n",
		"lines that end as on Windows":    "c:\r\n  <<: *a\r\n  x: 3\r\n",
		"a merge in a merge":              "c:\n  <<:\n    <<: *a\n    x: 3\n  x: 4\n",
		"a block scalar before the merge": "w: |\n  <<: 1\n  x: 1\nc:\n  <<: *a\n  x: 3\n",
	} {
		t.Run(name, func(t *testing.T) {
			if !check(t, []byte(bases+text)) {
				t.Fatalf("refused: %v", sections([]byte(bases+text)))
			}
		})
	}
}

func TestRefusesWhatIsNoOverride(t *testing.T) {
	for name, text := range map[string]string{
		"a merge after the key":             "c:\n  x: 3\n  <<: *a\n",
		"a key twice":                       "c:\n  x: 3\n  x: 4\n",
		"a key twice, as number and text":   "c:\n  x: 3\n  x: \"3\"\n",
		"a key twice, as boolean and text":  "c:\n  x: yes\n  x: 'yes'\n",
		"a key twice at the top":            "c: 3\nc: 3\n",
		"a key twice after a merge":         "c:\n  <<: *a\n  x: 3\n  x: 4\n",
		"a key twice beside an override":    "c: {<<: *a, x: 3}\nd: {w: 1, w: 2}\n",
		"a key twice on one line with one":  "c: {<<: *a, x: 3, w: 1, w: 2}\n",
		"a key twice in a merged mapping":   "c:\n  <<: {w: 1, w: 2}\n",
		"a second merge that brings it too": "c:\n  <<: *a\n  <<: *b\n",
		"one boolean written in two ways":   "c:\n  yes: 1\n  true: 2\n",
	} {
		t.Run(name, func(t *testing.T) {
			for _, s := range sections([]byte(bases + text)) {
				if s.kind == duplicate {
					return
				}
			}
			t.Fatal("read")
		})
	}
}
