# METADATA
# scope: package
# title: Services select a Deployment
# description: Each Service with a selector finds the pods of a Deployment in its namespace.
# custom:
#   severity: medium
#   controls: []
#   remedy: correct the selector, or add the Deployment
#   kinds: [Deployment, Service]
package countersign.set.custom.service_pods

import data.countersign.lib.selectors
import rego.v1

deny contains {"msg": "the Service selects no pods", "index": index, "path": "/spec/selector"} if {
	some index, service in input.objects
	service.kind == "Service"
	is_object(service.spec.selector)
	not _has_pods(service)
}

_has_pods(service) if {
	some item in input.objects
	item.kind == "Deployment"
	selectors.namespace(item) == selectors.namespace(service)
	selectors.matches({"matchLabels": service.spec.selector}, item.spec.template.metadata.labels)
}
