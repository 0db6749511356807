# METADATA
# scope: package
# title: Dockerfiles
# description: The instructions and stages of a Dockerfile.
package countersign.lib.dockerfiles

import rego.v1

instructions := input.file.content.instructions

path(index) := sprintf("/instructions/%d", [index])

words(text) := [word | some word in split(replace(text, "\t", " "), " "); word != ""]

# The pairs of name and value that an ENV or ARG sets. A value ends at its first space.
assignments(instruction) := [[substring(word, 0, at), trim(substring(word, at + 1, -1), `"'`)] |
	some word in words(instruction.text)
	at := indexof(word, "=")
	at > 0
] if {
	contains(words(instruction.text)[0], "=")
} else := [[all[0], trim(all[1], `"'`)] |
	instruction.command == "ENV"
	all := words(instruction.text)
]

# Replaces variables by the last value that the instructions before an index give them. FROM sees only those before the first stage.
expanded(text, index) := concat("", array.concat([parts[0]], [_substituted(part, index) | some i, part in parts; i > 0])) if {
	parts := split(text, "$")
}

_substituted(part, index) := concat("", [values[count(values) - 1], rest]) if {
	[[_, braced, fallback, bare, rest]] := regex.find_all_string_submatch_n(`^(?:\{(\w+)(?::-([^}]*))?\}|(\w+))(.*)$`, part, 1)
	values := array.concat([fallback | fallback != ""], [value |
		some earlier in array.slice(instructions, 0, index)
		earlier.command in {"ARG", "ENV"}
		_sees(instructions[index], earlier)
		some [name, value] in assignments(earlier)
		name == concat("", [braced, bare])
	])
} else := concat("", ["$", part])

_sees(_, earlier) if earlier.stage == -1

_sees(instruction, _) if instruction.command != "FROM"

# The stages in their order: {"index", "base", "name"}. `index` is that of the FROM, and an unnamed stage has an empty name.
stages := [{"index": i, "base": expanded(trim(all[0], `"`), i), "name": lower(all[2])} |
	some i, instruction in instructions
	instruction.command == "FROM"
	all := array.concat(words(instruction.text), ["", "", ""])
]

# For each stage, a set with the earlier stage that it builds on. The set is empty if the stage builds on an image.
parents[number] := {i | some i, earlier in stages; i < number; earlier.name == lower(stage.base)} if some number, stage in stages
