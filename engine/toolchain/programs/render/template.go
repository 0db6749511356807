// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	gotemplate "text/template"

	"github.com/Masterminds/sprig/v3"
)

// templateJob is a batch of Go templates. The files that they have asked for are the parts of the request.
type templateJob struct {
	Functions  string            `json:"functions"` // helmfile or argo
	MissingKey string            `json:"missingKey"`
	Templates  []templateText    `json:"templates"`
	Variables  map[string]string `json:"variables"` // all that env and requiredEnv see
	Paths      map[string]noFile `json:"paths"`     // paths that were asked for and are not files
}

type templateText struct {
	Name   string          `json:"name"`
	Text   string          `json:"text"`
	Data   json.RawMessage `json:"data"`
	Folder string          `json:"folder"` // where relative paths begin
}

// templateResult is the outcome of one template. The stream of the answer is the list of them, in JSON.
type templateResult struct {
	Text    string        `json:"text"`
	Error   string        `json:"error,omitempty"`
	Unknown []unknownCall `json:"unknown,omitempty"`
}

// execution is one template of the batch while it runs.
type execution struct {
	job     *templateJob
	files   *templateFiles
	folder  string
	root    *gotemplate.Template
	depth   int
	unknown []unknownCall
}

const maxTemplateDepth = 100

func renderTemplates(r *request) answer {
	job := r.Template
	files := newTemplateFiles(r.Parts, job.Paths)
	e := &execution{job: job, files: files}
	functions := sprig.TxtFuncMap()
	for _, name := range []string{"env", "expandenv", "getHostByName"} {
		delete(functions, name)
	}
	functions["tpl"] = e.tpl
	if job.Functions == "helmfile" {
		functions["sprigGet"] = functions["get"]
		maps.Copy(functions, e.helmfileFunctions())
	} else {
		maps.Copy(functions, argoFunctions)
	}
	results := make([]templateResult, len(job.Templates))
	for i, one := range job.Templates {
		e.folder, e.unknown = one.Folder, nil
		e.root = gotemplate.New(one.Name).Option("missingkey=" + job.MissingKey).Funcs(functions)
		text, err := e.run(one)
		results[i] = templateResult{Text: text, Unknown: e.unknown}
		if err != nil {
			results[i].Error = err.Error()
		}
	}
	if len(files.wanted) > 0 {
		return answer{Wanted: files.wanted}
	}
	stream, err := json.Marshal(results)
	if err != nil {
		return answer{Error: err.Error()}
	}
	return answer{stream: stream}
}

func (e *execution) run(one templateText) (string, error) {
	isHelmfile := e.job.Functions == "helmfile"
	decoder := json.NewDecoder(bytes.NewReader(one.Data))
	if isHelmfile {
		decoder.UseNumber()
	}
	var data any
	if err := decoder.Decode(&data); err != nil {
		return "", err
	}
	if isHelmfile && (strings.Contains(one.Text, "include") || strings.Contains(one.Text, "template")) {
		if err := e.readPartials(); err != nil {
			return "", err
		}
	}
	if _, err := e.root.Parse(one.Text); err != nil {
		return "", err
	}
	return e.include(one.Name, withIntegers(data))
}

// include runs a named template, and returns its text.
func (e *execution) include(name string, data any) (string, error) {
	if e.depth >= maxTemplateDepth {
		return "", errTooDeep
	}
	e.depth++
	defer func() { e.depth-- }()
	var out strings.Builder
	err := e.root.ExecuteTemplate(&out, name, data)
	if errors.Is(err, errTooDeep) {
		return "", errTooDeep
	}
	if err != nil {
		return "", err
	}
	return out.String(), nil
}

var errTooDeep = fmt.Errorf("templates are nested more than %d deep", maxTemplateDepth)

// tpl runs a text as a template.
func (e *execution) tpl(text string, data any) (string, error) {
	// Go does not replace a template by an empty one, so each call has a name of its own.
	name := fmt.Sprintf("tpl-%d", len(e.root.Templates()))
	if _, err := e.root.New(name).Parse(text); err != nil {
		return "", err
	}
	return e.include(name, data)
}

// withIntegers turns the numbers of JSON into those that helmfile gets from YAML: whole numbers are integers.
func withIntegers(value any) any {
	switch typed := value.(type) {
	case json.Number:
		if whole, err := typed.Int64(); err == nil {
			return int(whole)
		}
		fraction, _ := typed.Float64()
		return fraction
	case map[string]any:
		for key, item := range typed {
			typed[key] = withIntegers(item)
		}
	case []any:
		for i, item := range typed {
			typed[i] = withIntegers(item)
		}
	}
	return value
}
