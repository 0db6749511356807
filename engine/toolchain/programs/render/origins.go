// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"slices"

	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/api/resource"
)

// originsOf builds once more with annotations that say where each resource came from. They are in no output but this;
// where they cannot be had all resources come from the folder itself.
func originsOf(files *folder, job *kustomJob, built resmap.ResMap) []string {
	origins := slices.Repeat([]string{"."}, built.Size())
	if files.annotate(job.Path) != nil {
		return origins
	}
	plain := &kustomJob{Path: job.Path, Unrestricted: job.Unrestricted}
	annotated := buildWithoutSchemas(files, plain)
	if annotated == nil || !slices.EqualFunc(annotated.Resources(), built.Resources(), isNamesake) {
		var err error
		if annotated, err = build(files, plain); err != nil || annotated.Size() != built.Size() {
			return origins
		}
	}
	for i, resource := range annotated.Resources() {
		origin, err := resource.GetOrigin()
		if err != nil || origin == nil {
			continue
		}
		if origin.Path != "" {
			origins[i] = origin.Path
		} else if origin.ConfiguredIn != "" {
			origins[i] = origin.ConfiguredIn
		}
	}
	return origins
}

func isNamesake(a, b *resource.Resource) bool { return a.CurId() == b.CurId() }

// buildWithoutSchemas builds with empty schemas in CRDs, which are most of the text of a repository. It returns nil if there are none,
// or if the build needs them.
func buildWithoutSchemas(files *folder, job *kustomJob) resmap.ResMap {
	isShorter := false
	for _, path := range files.paths {
		whole, err := files.FileSystem.ReadFile(path)
		if err != nil || isKustomization(path) || !bytes.Contains(whole, schemaKey) {
			continue
		}
		defer files.WriteFile(path, whole)
		isShorter = files.WriteFile(path, withoutSchemas(whole)) == nil || isShorter
	}
	if !isShorter {
		return nil
	}
	built, err := build(files, job)
	if err != nil {
		return nil
	}
	return built
}

var schemaKey = []byte("openAPIV3Schema:\n")

func withoutSchemas(text []byte) (short []byte) {
	schemaColumn := -1
	for line := range bytes.Lines(text) {
		content := bytes.TrimLeft(line, " ")
		column := len(line) - len(content)
		if schemaColumn >= 0 && (column > schemaColumn || string(content) == "\n") {
			continue
		}
		schemaColumn = -1
		if bytes.Equal(content, schemaKey) {
			schemaColumn = column
			line = slices.Concat(line[:len(line)-1], []byte(" {}\n"))
		}
		short = append(short, line...)
	}
	return short
}
