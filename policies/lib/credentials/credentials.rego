# METADATA
# scope: package
# title: Credentials
# description: Finds passwords, keys and tokens in text. Only certain signs count, since a finding about an ordinary value costs trust.
package countersign.lib.credentials

import data.countersign.lib.connections
import rego.v1

# What a text contains, such as "a private key". Undefined if it contains no credential.
within(text) := _kind(text) if {
	is_string(text)

	# Nearly all texts end here, after one pass.
	regex.match(`PRIVATE KEY|A[KS]IA|gh[oprsu]_|github_pat_|gl[a-z]+-|xox|hooks\.slack|k_live_|AIza|npm_|hv[sb]\.|AGE-SECRET|@|(?i:password|passwd|pwd|key|;secret|(client|app(lication)?)[ _]?secret|sig)\d?[ \t]*=`, text)
}

# Each issuer gives its tokens a fixed beginning, so that they can be found.
_kind(text) := "a private key" if {
	regex.match(`-----BEGIN ([A-Z]+ )*PRIVATE KEY( BLOCK)?-----(\s|\\[rn])*[A-Za-z0-9+/]{3}|AGE-SECRET-KEY-1[A-Z0-9]{58}`, text)
} else := "an access key of AWS" if {
	regex.match(`(^|[^A-Za-z0-9+/])(AKIA|ASIA)[A-Z2-7]{16}([^A-Za-z0-9]|$)`, replace(text, "EXAMPLE", "-"))
} else := "a token of GitHub" if {
	regex.match(`(^|[^A-Za-z0-9_])(gh[oprsu]_[A-Za-z0-9]{36}|github_pat_[A-Za-z0-9_]{60,})`, text)
} else := "a token of GitLab" if {
	regex.match(`(^|[^A-Za-z0-9_.-])gl(pat|dt|rt|cbt|ptt|agent|soat)-[A-Za-z0-9_.-]{20,}`, text)
} else := "a token of Slack" if {
	regex.match(`(^|[^A-Za-z0-9_-])xox[abeoprs]-[0-9][0-9A-Za-z-]{9,}|hooks\.slack\.com/services/T\w+/B\w+/\w{20}`, text)
} else := "a key of Stripe" if {
	regex.match(`(^|[^A-Za-z0-9_])[rs]k_live_[0-9A-Za-z]{20,}`, text)
} else := "a key of Google" if {
	regex.match(`(^|[^A-Za-z0-9_+/-])AIza[0-9A-Za-z_-]{35}`, text)
} else := "a token of npm" if {
	regex.match(`(^|\W)npm_[A-Za-z0-9]{36}`, text)
} else := "a token of Vault" if {
	regex.match(`(^|\W)hv[sb]\.\w{24}`, text)
} else := "a key of Azure" if {
	regex.match(`AccountKey=[A-Za-z0-9+/]{86}==`, text)
} else := "a password in an address" if {
	connections.has_address_password(text)
} else := "a password in a connection string" if {
	connections.has_password(text)
}

# The same for a value with a name. The name counts too: a value called DB_PASSWORD is a password, unless it refers to another place.
named(name, value) := found if {
	found := within(value)
} else := _by_name(name, value) if {
	is_string(name)
	is_string(value)
}

# The same for the text of a configuration file, with lines such as `password: …` and `TOKEN=…`.
configured(name, text) := found if {
	found := named(name, text)
} else := min({_by_name(key, value) |
	is_string(text)
	regex.match(`(?i)(pass|passwd|password|passphrase|secret|token|key|key_base)["']?[ \t]*[:=][ \t]*\S{8}`, text)
	some whole_line in split(text, "\n")
	regex.match(`(?i)^\s*([^#;\s].*)?(pass|secret|token|key)`, whole_line)

	# JSON can have many settings on one line.
	some line in split(replace(replace(whole_line, `{"`, `,"`), `, "`, `,"`), `,"`)
	regex.match(`(?i)^[\s"'-]*(export )?[\w.-]*(pass|passwd|password|passphrase|secret|token|key|key_base)["']?\s*[:=]`, line)
	at := indexof(replace(line, "=", ":"), ":")
	key := trim(substring(line, 0, at), " \t\"'-")
	value := trim(split(substring(line, at + 1, -1), " #")[0], " \t\r\"',;}")
})

_by_name(name, value) := "a password" if {
	regex.match(`(?i)(passwd|password|passphrase|[_.-]pass|api[_-]?key|secret[_-]?key|access_?token|auth_?token|client_?secret)$`, name)
	count(value) >= 8
	regex.match(`[0-9!#%&*+=?^~]`, value)
	not _is_reference(value)
	not _is_name(name, value)
} else := "a random secret" if {
	regex.match(`(?i)(secret|token|credentials?|key_base|(access|api|app|auth|encryption|hmac|license|master|private|secret|session|signing)[_.-]?key)$`, name)
	not regex.match(`(?i)public`, name)
	_is_random(value)
}

# A path, an address, a variable, a call, a hash, an encrypted value or a placeholder.
_is_reference(value) if {
	regex.match(`^([/.$<{%@*\[]|__|#\{|[a-z0-9+]+://|(>>)?(vault|arn|env|file|secret|unix|bws?|bitwarden):|[\w.-]+:[0-9]+$|projects/|ENC[\[(]|[\w.]+[(\[].*[)\]]$)|\s|\$[{(]`, value)
	not connections.only_resembles_variable(value)
}

_is_reference(value) if regex.match(`(?i)example|change|placeholder|dummy|redacted|xxx|unknowntocountersign`, value)

# A setting such as `secretKey` often names a Secret or one of its keys: `oauth2-client`.
_is_name(name, value) if {
	regex.match(`(?i)(secret|key)$`, name)
	regex.match(`^[a-z]+[0-9]{0,2}([._-][a-z]*[0-9]{0,4})+$`, value)
}

# A long text of letters and digits with much entropy. Names also have much entropy, but consist of words.
_is_random(value) if {
	regex.match(`^[\w+/=.-]{20,}$`, value)
	regex.match(`[0-9][A-Za-z]+[0-9].*[0-9][A-Za-z]|([a-z][A-Z0-9]{2}.*){3}`, value)
	not regex.match(`^(/[a-z]+/|[a-z]{3,}[0-9]?[./-][a-z]{2,}[0-9]?[./-]|[a-z]+-[a-z0-9]{10}$)|\.[a-z]{3,4}$|(?i)example`, value)
	_has_entropy(split(substring(value, 0, 48), ""))
}

# Whether the collision entropy is at least 3 bits a character: at most one in eight pairs of characters is equal.
_has_entropy(characters) if {
	equal_pairs := count([1 | some a in characters; some b in characters; a == b])
	equal_pairs * 8 <= count(characters) * count(characters)
}
