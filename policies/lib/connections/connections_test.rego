package countersign.lib.connections_test

import data.countersign.lib.connections
import rego.v1

# test/policies/connection_strings.test.ts has the many spellings.
_forms := [
	"Server=db;Password=%s;", "host=db password=%s", "jdbc:mysql://db/shop?password=%s", "cache:6379,password=%s",
	"shop:%s@tcp(db)/shop", "jdbc:oracle:thin:shop/%s@db", "Endpoint=https://db;Secret=%s",
]

test_passwords if {
	every form in _forms { connections.has_password(sprintf(form, ["Plum7-kettle"])) }
	connections.has_address_password("postgres://shop:Plum7-kettle@db/shop")
}

test_a_dollar_for_an_s if {
	connections.has_address_password("postgres://shop:$ecret@db/shop")
	not connections.has_address_password("postgres://shop:$secret@db/shop")
}

test_references_and_placeholders if {
	every form in _forms {
		every password in ["$(DB_PASSWORD)", "{0}", "changeme", "DB_PASSWORD"] { not connections.has_password(sprintf(form, [password])) }
	}
	not connections.has_address_password("postgres://shop:$PASSWORD@db/shop")
}
