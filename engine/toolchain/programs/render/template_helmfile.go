// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v3"
)

// unknownCall is a call whose result only the deploying job knows. The template got Marker instead.
type unknownCall struct {
	Function string `json:"function"`
	Argument string `json:"argument"`
	Marker   string `json:"marker"`
}

// helmfileFunctions are those that helmfile's templates have beside Sprig's. None runs a program or reads a secret store.
func (e *execution) helmfileFunctions() map[string]any {
	return map[string]any{
		"exec":             func(program string, _ ...any) string { return e.standIn("exec", program) },
		"envExec":          func(_ any, program string, _ ...any) string { return e.standIn("envExec", program) },
		"getHostByName":    func(host string) string { return e.standIn("getHostByName", host) },
		"fetchSecretValue": func(string) string { return e.standIn("fetchSecretValue", "") },
		"expandSecretRefs": func(values any) any { e.standIn("expandSecretRefs", ""); return values },
		"env":              e.env,
		"expandenv":        func(text string) string { return os.Expand(text, e.env) },
		"requiredEnv":      e.requiredEnv,
		"isFile":           e.isFile,
		"isDir":            e.isDir,
		"readFile":         e.readFile,
		"readDir":          e.readDir,
		"readDirEntries":   e.readDirEntries,
		"include":          e.include,
		"get":              get,
		"getOrNil":         func(keys string, from any) (any, error) { return get(keys, nil, from) },
		"setValueAtPath":   setValueAtPath,
		"required":         required,
		"toYaml":           toYaml,
		"fromYaml":         fromYaml,
	}
}

// standIn notes a call, and returns a text that is valid as a name and that the client can find again.
func (e *execution) standIn(function, argument string) string {
	digest := sha256.Sum256([]byte(function + " " + argument))
	call := unknownCall{Function: function, Argument: argument, Marker: fmt.Sprintf("unknown-%x", digest[:4])}
	if !slices.Contains(e.unknown, call) {
		e.unknown = append(e.unknown, call)
	}
	return call.Marker
}

func (e *execution) env(name string) string {
	value, ok := e.job.Variables[name]
	if !ok {
		e.standIn("env", name)
	}
	return value
}

func (e *execution) requiredEnv(name string) string {
	if value := e.job.Variables[name]; value != "" {
		return value
	}
	return e.standIn("requiredEnv", name)
}

// get takes keys with dots between them, an optional default, and a map.
func get(keys string, rest ...any) (any, error) {
	if len(rest) < 1 || len(rest) > 2 {
		return nil, errors.New("get takes a path, an optional default and a map")
	}
	value := rest[len(rest)-1]
	if keys == "" {
		return value, nil
	}
	for key := range strings.SplitSeq(keys, ".") {
		var item reflect.Value
		if holder := reflect.ValueOf(value); holder.Kind() == reflect.Map {
			item = holder.MapIndex(reflect.ValueOf(key))
		}
		if !item.IsValid() && len(rest) == 2 {
			return rest[0], nil
		}
		if !item.IsValid() {
			return nil, fmt.Errorf("there is no value at %q", keys)
		}
		value = item.Interface()
	}
	return value, nil
}

func setValueAtPath(keys string, value any, values map[string]any) (map[string]any, error) {
	steps := strings.Split(keys, ".")
	holder := values
	for _, key := range steps[:len(steps)-1] {
		inner, ok := holder[key].(map[string]any)
		if !ok {
			return nil, fmt.Errorf("there is no map %q on the path %q", key, keys)
		}
		holder = inner
	}
	holder[steps[len(steps)-1]] = value
	return values, nil
}

func required(message string, value any) (any, error) {
	if value == nil || value == "" {
		return nil, errors.New(message)
	}
	return value, nil
}

func toYaml(value any) (string, error) {
	var out strings.Builder
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	err := errors.Join(encoder.Encode(value), encoder.Close())
	return out.String(), err
}

func fromYaml(text string) (value any, err error) {
	if err = yaml.Unmarshal([]byte(text), &value); err == nil && value == nil {
		value = map[string]any{}
	}
	return value, err
}
