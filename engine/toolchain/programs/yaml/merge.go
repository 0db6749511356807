// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"

	"go.yaml.in/yaml/v2"
	tree "go.yaml.in/yaml/v3"
)

// onlyOverrides says whether a strict reader's complaints are all about keys that override a merged one:
//
//	<<: *base
//	name: worker    # base has a name too
//
// YAML allows that, and kubectl reads it as it is meant. It also allows it between the mappings of one merge (<<: [*a, *b]), where the
// first one wins. A key that is written twice with the same scalar loses nothing either, unless it is at the top, where it shows a missing
// line of ---. Three things are no overrides: the same key with two values, a merge after the key that it changes, and a second merge that
// changes what the first one brought.
//
// The strict reader tells only the line of each value, so the text is parsed once more, into a tree. A complaint about a line
// on which the tree has no override is not excused.
func onlyOverrides(text []byte, complaints []string) bool {
	var root tree.Node
	if err := tree.Unmarshal(text, &root); err != nil {
		return false
	}
	found := overrides{}
	if !found.in(&root, false) {
		return false
	}
	for _, complaint := range complaints {
		var line int
		if _, err := fmt.Sscanf(complaint, "line %d: key ", &line); err != nil || !found[line] {
			return false
		}
	}
	return true
}

// overrides has the lines of values that override a merged one.
type overrides map[int]bool

// in gathers the overrides below a node; false when a key is set twice in any other way.
func (o overrides) in(node *tree.Node, isTop bool) bool {
	if node.Kind == tree.MappingNode && !o.inMapping(node, isTop) {
		return false
	}
	for _, child := range node.Content {
		if !o.in(child, node.Kind == tree.DocumentNode) {
			return false
		}
	}
	return true
}

func (o overrides) inMapping(node *tree.Node, isTop bool) bool {
	own, merged := map[string]*tree.Node{}, map[string]bool{}
	for i := 0; i+1 < len(node.Content); i += 2 {
		key, value := node.Content[i], node.Content[i+1]
		if isMerge(key) {
			brought := o.mergedBy(value)
			for name := range brought {
				if own[name] != nil || merged[name] {
					return false
				}
			}
			for name := range brought {
				merged[name] = true
			}
			continue
		}
		name := nameOf(key)
		before := own[name]
		if before != nil && (isTop || !isSameScalar(before, value)) {
			return false
		}
		own[name] = value
		if merged[name] || before != nil {
			o[value.Line] = true
		}
	}
	return true
}

// isSameScalar says whether kubectl reads two nodes as one value. Quotes matter only around what is no text without them.
func isSameScalar(a, b *tree.Node) bool {
	if a.Kind != tree.ScalarNode || b.Kind != tree.ScalarNode || a.Value != b.Value || (a.Style|b.Style)&tree.TaggedStyle != 0 {
		return false
	}
	if (a.Style == 0) == (b.Style == 0) {
		return true
	}
	var plain any
	return yaml.Unmarshal([]byte(a.Value), &plain) == nil && plain == a.Value
}

// mergedBy has the keys that a merge brings. Of a list of mappings the first one that has a key wins, and the reader begins with the last.
func (o overrides) mergedBy(value *tree.Node) map[string]bool {
	brought := map[string]bool{}
	sources := []*tree.Node{value}
	if value.Kind == tree.SequenceNode {
		sources = value.Content
	}
	for i := len(sources) - 1; i >= 0; i-- {
		later := len(brought) > 0
		set := membersOf(sources[i])
		for _, member := range set {
			if later && brought[member.name] {
				o[member.line] = true
			}
		}
		for _, member := range set {
			brought[member.name] = true
		}
	}
	return brought
}

type member struct {
	name string
	line int // of the value
}

// membersOf lists what a mapping sets, with what it merges itself.
func membersOf(node *tree.Node) (set []member) {
	if node.Kind == tree.AliasNode {
		node = node.Alias
	}
	if node.Kind == tree.SequenceNode {
		for _, item := range node.Content {
			set = append(set, membersOf(item)...)
		}
		return set
	}
	if node.Kind != tree.MappingNode {
		return nil
	}
	for i := 0; i+1 < len(node.Content); i += 2 {
		if key, value := node.Content[i], node.Content[i+1]; isMerge(key) {
			set = append(set, membersOf(value)...)
		} else {
			set = append(set, member{nameOf(key), value.Line})
		}
	}
	return set
}

func isMerge(key *tree.Node) bool { return key.Kind == tree.ScalarNode && key.ShortTag() == "!!merge" }

func nameOf(key *tree.Node) string {
	if key.Kind == tree.AliasNode {
		key = key.Alias
	}
	return key.Value
}
