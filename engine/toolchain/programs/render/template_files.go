// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
)

// noFile is what the client found at a path instead of a file: a folder, a refusal, or nothing.
type noFile struct {
	IsFolder bool          `json:"isFolder"`
	Entries  []folderEntry `json:"entries"`
	Refusal  string        `json:"refusal"`
}

// folderEntry has the methods that templates use on the result of readDirEntries.
type folderEntry struct {
	Base   string `json:"name"`
	Folder bool   `json:"isFolder"`
}

func (f folderEntry) Name() string { return f.Base }
func (f folderEntry) IsDir() bool  { return f.Folder }

// templateFiles has what the client handed over. It notes each other path that a template asks for.
type templateFiles struct {
	files  map[string][]byte
	others map[string]noFile
	wanted []string
}

func newTemplateFiles(parts []part, others map[string]noFile) *templateFiles {
	f := &templateFiles{files: map[string][]byte{}, others: others}
	for _, part := range parts {
		f.files[part.Path] = part.data
	}
	return f
}

// found is what a path holds. A path that is not known yet counts as an empty file, so that one round finds many paths.
type found struct {
	noFile
	isFile bool
	data   []byte
}

func (e *execution) look(name string) (found, error) {
	if !path.IsAbs(name) {
		name = path.Join(e.folder, name)
	}
	f := e.files
	if data, ok := f.files[name]; ok {
		return found{isFile: true, data: data}, nil
	}
	other, ok := f.others[name]
	if !ok && len(f.wanted) < maxWanted && !slices.Contains(f.wanted, name) {
		f.wanted = append(f.wanted, name)
	}
	if other.Refusal != "" {
		return found{}, errors.New(other.Refusal)
	}
	return found{noFile: other, isFile: !ok}, nil
}

func (e *execution) isFile(name string) (bool, error) {
	at, err := e.look(name)
	return at.isFile, err
}

func (e *execution) isDir(name string) (bool, error) {
	at, err := e.look(name)
	return at.IsFolder, err
}

func (e *execution) readFile(name string) (string, error) {
	at, err := e.look(name)
	if err == nil && !at.isFile {
		err = fmt.Errorf("there is no file %q", name)
	}
	return string(at.data), err
}

func (e *execution) readDirEntries(name string) ([]folderEntry, error) {
	at, err := e.look(name)
	if err == nil && !at.IsFolder {
		err = fmt.Errorf("there is no folder %q", name)
	}
	return at.Entries, err
}

// readDir lists the files of a folder, each with the path of the folder.
func (e *execution) readDir(name string) (files []string, err error) {
	entries, err := e.readDirEntries(name)
	for _, entry := range entries {
		if !entry.Folder {
			files = append(files, path.Join(name, entry.Base))
		}
	}
	return files, err
}

// readPartials defines the templates of the files _*.tpl beside the template.
func (e *execution) readPartials() error {
	names, _ := e.readDir(".")
	for _, name := range names {
		if !strings.HasPrefix(name, "_") || !strings.HasSuffix(name, ".tpl") {
			continue
		}
		text, err := e.readFile(name)
		if err == nil {
			_, err = e.root.New(name).Parse(text)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
