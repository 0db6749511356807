// SPDX-License-Identifier: Apache-2.0

package main

import (
	"maps"
	"math/rand"
	"testing"

	"helm.sh/helm/v3/pkg/releaseutil"
)

func TestSplitsAsHelm(t *testing.T) {
	defer func() { separator = helmSeparator }()
	pieces := []string{"---", "\n---", "-", "\n", "\r\n", " ", "\t", "\v", "\u00a0", "a: 1", "#"}
	random := rand.New(rand.NewSource(1))
	for range 100_000 {
		text := ""
		for range random.Intn(9) {
			text += pieces[random.Intn(len(pieces))]
		}
		separator = helmSeparator
		wanted := releaseutil.SplitManifests(text)
		begun, isSame := withoutFirstSeparators(map[string]string{"a": text})
		separator = laterSeparator
		if got := releaseutil.SplitManifests(begun["a"]); isSame && !maps.Equal(got, wanted) {
			t.Fatalf("%q: got %q, wanted %q", text, got, wanted)
		}
	}
}
