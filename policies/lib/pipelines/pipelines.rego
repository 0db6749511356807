# METADATA
# scope: package
# title: Pipelines
# description: The scripts, variables and foreign code of GitLab CI files and GitHub workflows, by their JSON pointers.
package countersign.lib.pipelines

import data.countersign.lib.files
import rego.v1

_gitlab := input.file.content if input.file.type == "gitlab-ci"

_github := input.file.content if input.file.type == "github-workflow"

_steps[files.pointer(["jobs", name, "steps", i])] := step if {
	some name, job in _github.jobs
	some i, step in job.steps
}

_steps[files.pointer(["runs", "steps", i])] := step if some i, step in _github.runs.steps

# Each script, at the place where it is written. So `extends` and `!reference` need not be followed.
scripts[files.pointer(keys)] := text if {
	walk(_gitlab, [keys, text])
	is_string(text)
	_is_script(keys)
	not _is_in_reference(keys)
}

scripts[concat("", [path, "/run"])] := step.run if {
	some path, step in _steps
	is_string(step.run)
}

# `!reference [.setup, env]` is read as a list of keys. It begins with the name of a hidden job, and contains no commands.
_is_in_reference(keys) if {
	list := object.get(_gitlab, array.slice(keys, 0, count(keys) - 1), null)
	is_array(list)
	every key in list { regex.match(`^[\w.:-]+$`, sprintf("%v", [key])) }
	regex.match(`^\.\w`, sprintf("%v", [list[0]]))
}

_is_script(keys) if {
	some key in keys
	key in {"script", "before_script", "after_script", "pre_get_sources_script"}
}

# `!reference` can take commands from any key of a hidden job.
_is_script(keys) if {
	is_string(keys[0])
	startswith(keys[0], ".")
	every key in keys { not key in {"variables", "stage", "tags", "needs", "extends", "artifacts", "cache", "environment"} }
}

# Each variable, and each input of an action: {"name", "value"}.
variables[files.pointer(array.concat(keys, [name]))] := {"name": name, "value": _value(value)} if {
	walk(input.file.content, [keys, mapping])
	is_object(mapping)
	keys[count(keys) - 1] in {"variables", "env", "with"}

	# A service lives only as long as its job, so its password protects nothing.
	not "services" in array.slice(keys, 1, count(keys))
	some name, value in mapping
}

_value(variable) := object.get(variable, "value", null) if is_object(variable)

_value(variable) := variable if not is_object(variable)

# The actions and reusable workflows of GitHub.
uses[concat("", [path, "/uses"])] := step.uses if some path, step in _steps

uses[files.pointer(["jobs", name, "uses"])] := job.uses if some name, job in _github.jobs

# The includes of GitLab, also those of child pipelines. Each is a text or a mapping.
includes[path] := value if {
	some path, value in _includes
	not is_array(value)
}

includes[sprintf("%s/%d", [path, i])] := item if {
	some path, value in _includes
	is_array(value)
	some i, item in value
}

_includes["/include"] := _gitlab.include

_includes[files.pointer([name, "trigger", "include"])] := job.trigger.include if some name, job in _gitlab
