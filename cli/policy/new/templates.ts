// SPDX-License-Identifier: Apache-2.0
// The rules that `policy new` starts from. Each one passes its tests and `policy lint`.

/** The texts of a new rule. `name` is its package. */
export interface Template {
  readonly rule: (name: string) => string;
  readonly tests: (name: string) => string;
  /** The sections of its page. */
  readonly page: string;
}

const OBJECT: Template = {
  rule: (name) => `# METADATA
# scope: package
# title: Workloads carry a required label
# description: Each workload has the label that the company requires.
# custom:
#   severity: medium
#   controls: []
#   remedy: add the label under metadata.labels
package ${name}

_kinds := {"Deployment", "StatefulSet", "DaemonSet", "CronJob"}

_label := "owner"

# The value of the label, or "" if the object has none.
_value := object.get(input.object, ["metadata", "labels", _label], "")

# An object is denied if every line between the braces is true.
deny contains {"msg": msg, "path": "/metadata"} if {
	input.object.kind in _kinds
	_value in {"", null}
	msg := sprintf("the label %q is missing", [_label])
}
`,
  tests: (name) => `package ${name}_test

import data.${name} as rule

_deployment(labels) := {"kind": "Deployment", "metadata": {"labels": labels}}

test_a_missing_label_is_denied if {
	count(rule.deny) == 1 with input.object as _deployment({})
}

test_the_label_is_allowed if {
	rule.deny == set() with input.object as _deployment({"owner": "shop"})
}

test_other_kinds_are_allowed if {
	rule.deny == set() with input.object as {"kind": "Service"}
}
`,
  page: `## Avoid

\`\`\`yaml
kind: Deployment
metadata:
  name: web
\`\`\`

## Prefer

\`\`\`yaml
kind: Deployment
metadata:
  name: web
  labels:
    owner: shop
\`\`\`

## Why

The label says whom to ask about a workload.
`,
};

const CONTAINER: Template = {
  rule: (name) => `# METADATA
# scope: package
# title: Containers have no terminal
# description: No container asks for an interactive terminal.
# custom:
#   severity: medium
#   controls: []
#   remedy: remove tty from the container
package ${name}

import data.countersign.lib.pods

# A pod whose containers cannot be read is denied.
deny contains finding if some finding in pods.malformed

# A container is denied if every line between the braces is true.
deny contains {"msg": msg, "path": item.path} if {
	some item in pods.containers
	item.container.tty == true
	msg := sprintf("container %q has a terminal", [item.name])
}
`,
  tests: (name) => `package ${name}_test

import data.${name} as rule

_pod(containers) := {"apiVersion": "v1", "kind": "Pod", "spec": {"containers": containers}}

test_a_terminal_is_denied if {
	count(rule.deny) == 1 with input.object as _pod([{"name": "web", "tty": true}])
}

test_no_terminal_is_allowed if {
	rule.deny == set() with input.object as _pod([{"name": "web"}])
}

test_malformed_containers_are_denied if {
	rule.deny != set() with input.object as _pod("web")
}
`,
  page: `## Avoid

\`\`\`yaml
containers:
  - name: web
    tty: true
\`\`\`

## Prefer

\`\`\`yaml
containers:
  - name: web
\`\`\`

## Why

A terminal invites changes by hand, which no review has seen.
`,
};

export const TEMPLATES: ReadonlyMap<string, Template> = new Map([
  ['object', OBJECT],
  ['container', CONTAINER],
]);
