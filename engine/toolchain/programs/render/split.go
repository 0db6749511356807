// SPDX-License-Identifier: Apache-2.0

package main

import (
	"regexp"
	"strings"
	_ "unsafe" // for go:linkname

	"helm.sh/helm/v3/pkg/release"
	"helm.sh/helm/v3/pkg/releaseutil"
)

// separator is the pattern at which Helm splits a file into documents: (?:^|\s*\n)---\s*. It is tried at every byte, which takes half
// the time of a chart with large CRDs.
//
//go:linkname separator helm.sh/helm/v3/pkg/releaseutil.sep
var separator *regexp.Regexp

var (
	helmSeparator = separator
	// A pattern that begins with fixed text is searched quickly. Helm trims each document, so white space before it makes no difference.
	laterSeparator = regexp.MustCompile(`\n---\s*`)
)

// sortManifests is Helm's function of that name, with the quick pattern wherever the documents stay the same.
func sortManifests(files map[string]string) ([]*release.Hook, []releaseutil.Manifest, error) {
	if begun, isSame := withoutFirstSeparators(files); isSame {
		files, separator = begun, laterSeparator
		defer func() { separator = helmSeparator }()
	}
	return releaseutil.SortManifests(files, nil, releaseutil.InstallOrder)
}

// withoutFirstSeparators cuts the separator that the quick pattern cannot find. It fails if Helm would then trim more of a file.
func withoutFirstSeparators(files map[string]string) (map[string]string, bool) {
	begun := make(map[string]string, len(files))
	for name, text := range files {
		text = strings.TrimLeft(strings.TrimPrefix(strings.TrimSpace(text), "---"), "\t\n\f\r ")
		if text != strings.TrimSpace(text) {
			return nil, false
		}
		begun[name] = text
	}
	return begun, true
}
