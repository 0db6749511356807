// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"

	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/kustomize/kyaml/yaml/merge2"
	"sigs.k8s.io/yaml"
)

// mergeInline joins the first two steps as Kustomize joins valuesFile and valuesInline, if the job asks for it. The second step wins.
// Unlike Helm, Kustomize drops a key that is set to null, and follows "$patch".
func mergeInline(job *helmJob) ([]valueStep, error) {
	if !job.MergeInline || len(job.Values) < 2 {
		return job.Values, nil
	}
	var nodes [2]*kyaml.RNode
	for i := range nodes {
		node, err := kyaml.Parse(job.Values[i].Text)
		if err != nil {
			return nil, fmt.Errorf("values of %s: %w", job.Values[i].Name, err)
		}
		nodes[i] = node
	}
	merged, err := merge2.Merge(nodes[1], nodes[0], kyaml.MergeOptions{})
	if err != nil {
		return nil, fmt.Errorf("could not merge values: %w", err)
	}
	values, err := merged.Map()
	if err != nil {
		return nil, fmt.Errorf("could not merge values: %w", err)
	}
	text, err := yaml.Marshal(values)
	return append([]valueStep{{Kind: "yaml", Name: job.Values[1].Name, Text: string(text)}}, job.Values[2:]...), err
}
