# METADATA
# scope: package
# title: Kubernetes
# description: The version of Kubernetes that objects are checked for.
package countersign.lib.kubernetes

import rego.v1

# The minor version that the environment states: 34 for "1.34". Undefined if the environment states none.
stated_minor := to_number(split(input.context.environment.kubernetes, ".")[1])

# The minor version of the environment, or else the newest one that Countersign knows.
default minor := 37

minor := stated_minor

# The minor version to upgrade to: the parameter `target`, or else the next one. It is never below the present version.
target_minor(parameters) := max([minor, to_number(split(parameters.target, ".")[1])]) if parameters.target

target_minor(parameters) := minor + 1 if not parameters.target
