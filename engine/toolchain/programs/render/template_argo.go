// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"regexp"
	"strings"

	"sigs.k8s.io/yaml"
)

// argoFunctions are those that the templates of an ApplicationSet have beside Sprig's.
var argoFunctions = map[string]any{
	"normalize": normalize,
	"slugify":   slugify,
	"toYaml": func(value any) (string, error) {
		text, err := yaml.Marshal(value)
		return strings.TrimSuffix(string(text), "\n"), err
	},
	"fromYaml": func(text string) (map[string]any, error) {
		value := map[string]any{}
		err := yaml.Unmarshal([]byte(text), &value)
		return value, err
	},
	"fromYamlArray": func(text string) ([]any, error) {
		value := []any{}
		err := yaml.Unmarshal([]byte(text), &value)
		return value, err
	},
}

const (
	maxDNSName  = 253
	defaultSlug = 50
)

// normalize makes a DNS name of a text.
func normalize(text string) string {
	name := regexp.MustCompile(`[^-a-z0-9.]`).ReplaceAllString(strings.ToLower(text), "-")
	return strings.Trim(name[:min(len(name), maxDNSName)], "-.")
}

// slugify takes [length [whole words]] text, and joins the words of the text with dashes.
func slugify(arguments ...any) (string, error) {
	length, keepsWords, text := defaultSlug, true, ""
	for _, argument := range arguments {
		switch typed := argument.(type) {
		case int:
			length = typed
		case bool:
			keepsWords = typed
		case string:
			text = typed
		default:
			return "", errors.New("slugify takes a length, a boolean and a text")
		}
	}
	words := strings.FieldsFunc(normalize(text), func(r rune) bool { return r == '-' || r == '.' })
	slug := strings.Join(words, "-")
	if length <= 0 || len(slug) <= length {
		return slug, nil
	}
	if end := strings.LastIndex(slug[:length+1], "-"); keepsWords && end >= 0 {
		return slug[:end], nil
	}
	return slug[:length], nil
}
