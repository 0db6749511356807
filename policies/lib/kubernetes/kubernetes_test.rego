package countersign.lib.kubernetes_test

import data.countersign.lib.kubernetes
import rego.v1

test_stated if {
	kubernetes.minor == 31 with input.context.environment.kubernetes as "v1.31.4"
}

test_newest if {
	kubernetes.minor == 37 with input.context as {}
	not kubernetes.stated_minor with input.context as {}
}

test_target if {
	every parameters, minor in {{}: 31, {"target": "1.33"}: 33, {"target": "1.3"}: 30} {
		kubernetes.target_minor(parameters) == minor with input.context.environment.kubernetes as "1.30"
	}
}
