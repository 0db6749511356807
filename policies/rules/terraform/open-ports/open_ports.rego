# METADATA
# scope: package
# title: "Plans open no administrative ports to the internet"
# description: "No firewall rule of AWS, Azure or Google Cloud lets every address reach remote logins or databases."
# custom:
#   severity: high
#   controls: [nist-800-53:SC-7, soc2:CC6.6, iso27001:A.8.20, pci-dss:1.3.1, dora:Art.9.4.b]
#   evidence_from: [files]
#   file_types: [terraform-plan]
#   acts_at: check
#   remedy: "limit the source to your own networks"
#   parameters:
#     type: object
#     default: {}
#     additionalProperties: false
#     properties:
#       ports: {type: array, minItems: 1, items: {type: integer, minimum: 0, maximum: 65535}}
package countersign.rules.terraform.open_ports

import data.countersign.lib.plans
import rego.v1

deny contains plans.malformed[_]

deny contains {"msg": sprintf("%v opens port %d to the internet", [resource.address, min(ports)]), "path": path} if {
	some path, resource in plans.changes
	ports := {port |
		some [low, high] in _open(resource.type, resource.change.after)
		some port in object.get(input.parameters, "ports", [22, 23, 445, 1433, 2375, 2379, 3306, 3389, 5432, 6379, 9200, 10250, 27017])
		low <= port
		port <= high
	}
	count(ports) > 0
}

_everybody := {"0.0.0.0/0", "::/0", "*", "Internet"}

_all := [0, 65535]

# The ranges of TCP ports that a resource opens to every address.
_open("aws_security_group", group) := {_aws(rule) | some rule in group.ingress}

_open("aws_default_security_group", group) := {_aws(rule) | some rule in group.ingress}

_open("aws_security_group_rule", rule) := {_aws(rule)} if rule.type == "ingress"

_open("aws_vpc_security_group_ingress_rule", rule) := {_aws(rule)}

_open("azurerm_network_security_group", group) := {range | some rule in group.security_rule; some range in _azure(rule)}

_open("azurerm_network_security_rule", rule) := _azure(rule)

_open("google_compute_firewall", firewall) := {range |
	not firewall.direction == "EGRESS"
	not firewall.disabled == true
	_is_open(firewall, ["source_ranges"])
	some allowed in firewall.allow
	lower(allowed.protocol) in {"tcp", "6", "all"}
	ports := _texts(allowed, ["ports"])
	some range in ({_range(text) | some text in ports} | {_all | count(ports) == 0})
}

_aws(rule) := _aws_range(lower(min(_texts(rule, ["protocol", "ip_protocol"]))), rule) if {
	_is_open(rule, ["cidr_blocks", "ipv6_cidr_blocks", "cidr_ipv4", "cidr_ipv6"])
}

_aws_range(protocol, _) := _all if protocol in {"-1", "all"}

_aws_range(protocol, rule) := [rule.from_port, rule.to_port] if protocol in {"tcp", "6"}

_azure(rule) := {_range(text) |
	lower(rule.direction) == "inbound"
	lower(rule.access) == "allow"
	lower(rule.protocol) in {"tcp", "*"}
	_is_open(rule, ["source_address_prefix", "source_address_prefixes"])
	some text in _texts(rule, ["destination_port_range", "destination_port_ranges"])
}

_is_open(rule, names) if count(_texts(rule, names) & _everybody) > 0

# The texts in some members, each of which is a text or a list.
_texts(rule, names) := {text |
	some name in names
	walk(rule[name], [_, text])
	is_string(text)
}

_range("*") := _all

_range(text) := [min(ends), max(ends)] if {
	regex.match(`^\d+(-\d+)?$`, text)
	ends := [to_number(end) | some end in split(text, "-")]
}
