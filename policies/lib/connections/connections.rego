# METADATA
# scope: package
# title: Connection strings
# description: Finds passwords in addresses and in the connection strings of databases. References and placeholders are no passwords.
package countersign.lib.connections

import rego.v1

# Whether a text has `scheme://user:password@host`. The user of a database in Azure has an `@` itself.
has_address_password(text) if {
	regex.match(`://[^/ ]*@`, text)
	some i, address in split(text, "://")
	i > 0
	regex.match(`^[^/:\s"',]*:[^/@\s"',]{3,}@`, address)

	# A query can follow a port at once: https://shop:8443?mail=web@shop
	not regex.match(`^[^@]*:(\d+|port)\?[\w.-]+=`, address)
	not regex.match(`^[^:]*:[^@]*@sha256:`, address)
	user := split(address, ":")[0]
	password := split(substring(address, count(user) + 1, -1), "@")[0]
	_is_literal(password)
	not _is_local_default(user, password, address)
	not _is_for_tests(split(address, "/")[0])
}

# A default such as `guest:guest@localhost`.
_is_local_default(user, user, address) if regex.match(`(?i)^[^@]*@(localhost|127\.0\.0\.1)([:/]|$)`, address)

# A database on the machine of a job lives only as long as that job. In a pod, `localhost` is often a proxy for a real database.
_is_for_tests(text) if {
	input.file.type in {"gitlab-ci", "github-workflow"}
	regex.match(`(?i)[@=/(:] ?(localhost|127\.0\.0\.1)([^\w.-]|$)`, text)
}

# Whether a text has a password in a connection string of .NET, ODBC, JDBC, libpq or Go, or in the query of a URL.
has_password(text) if {
	regex.match(`(?i)(password\d?|passwd|pwd|AccessKey|;Secret|(client|app(lication)?)[ _]?(secret|key))[ \t]*=`, text)

	# A connection string may go on in the next line after a semicolon.
	some line in _lines(replace(replace(text, "\r", ""), ";\n", ";"))
	regex.match(`(?i)(password\d?|passwd|pwd|AccessKey|;Secret|(client|app(lication)?)[ _]?(secret|key))[ \t]*=`, line)
	not _is_for_tests(line)
	some password in _settings(replace(line, `\"`, `"`))
	_is_literal(password)
}

has_password(text) if {
	regex.match(`[:/][^\s/]*@`, text)
	some line in _lines(text)
	contains(line, "@")
	not _is_for_tests(line)
	some password in _logins(line)
	_is_literal(password)
}

# Settings that only line breaks separate. Program code has quotes, commas or spaces around `=`.
has_password(text) if {
	regex.match(`(?i)(password|passwd|pwd|secret) *=`, text)
	lines := replace(replace(text, `\n`, "\n"), "\r", "")
	regex.match(`(?m)^[ \t]*((?i:server|host(name)?|data ?source|database|dbname|initial catalog|dsn|driver|user ?id|client ?id)=|(Server(name)?|Data Source|Database|Driver) *= *)[^\s"'=]([^\n"'=]*[^\s"'=,])? *$`, lines)
	not _is_for_tests(lines)
	some line in _lines(lines)
	some password in _captured(`^[ \t]*(?:(?i:password|passwd|pwd|client ?secret)=|(?:Password|PWD) *= *)([^\s=](?:.*[^\s,)\\])?) *$`, line)
	not regex.match(`^["']?(/|\./)|\s#`, password)
	_is_literal(password)
}

# A shared access signature (SAS) of Azure: ?sv=2024-11-04&se=…&sig=…
has_password(text) if {
	contains(text, "sig=")
	some line in _lines(replace(text, `\u0026`, "&"))
	regex.match(`\b(sv|se)=\d`, line)
	some signature in _captured(`\bsig=([\w%+/-]{40,})`, line)
	_is_literal(signature)
}

# The lines of a text. JSON can have many values on one line.
_lines(text) := [part | some line in split(replace(replace(text, `","`, "\"\n\""), `", "`, "\"\n\""), "\n"); some part in _parts(line)]

# A search with groups has a limit on its text, so a long line is read in parts that overlap. The additions keep a cut key from looking whole,
# and make a cut password a reference.
_parts(line) := [line] if {
	count(line) <= 2000
} else := [concat("", [_cut(i > 0, "x"), substring(line, i * 1000, 2000), _cut(((i * 1000) + 2000) < length, "${")]) |
	length := count(line)
	some i in numbers.range(0, (length - (length % 1000)) / 1000)
]

_cut(true, addition) := addition

_cut(false, _) := ""

# The passwords among the settings of one line. Each form requires a sign of a connection string, so that program code does not count.
_settings(line) := union({_with_semicolons(line), _with_spaces(line), _in_query(line), _with_commas(line), _of_azure(line), _of_client(line)})

# .NET, ODBC, PDO and JDBC: Server=db;Password=…
_with_semicolons(line) := _captured(`(?i)(?:^|[;:="'>])\s*(?:(?:ssl|keystore|truststore)?password|passwd|pwd|SharedAccessKey)[ \t]*=[ \t]*("[^"]+"\s*(?:;|"|'|$)|'[^']+'|\{[^}]+\}+|[^;"'<][^;"<]*)`, line) if {
	regex.match(`(?i)jdbc:[^\s;]*;|;\s*(server|host(name)?|addr(ess)?|provider|data ?source|database|dbname|initial catalog|dsn|driver|uid|user ?(id|name)?|SharedAccessKeyName) ?=|(^|[:="'>\s])(server|host(name)?|addr(ess)?|provider|data ?source|database|dbname|dsn|driver|uid|user ?(id|name)?) ?=[^;]*;`, line)
} else := set()

# libpq: host=db password=…
_with_spaces(line) := _captured(`(?:^|[\s"'])(?:ssl)?password[ \t]*=[ \t]*('(?:\\.|[^'\\])+'|"[^"]+"|[^\s"']+)(?:\s+\w+\s*=|\s*["';]|\s*$)`, line) if {
	regex.match(`(^|[\s"'=:])(host|hostaddr|dbname|user|username|sslmode) ?= ?[^\s;]*[^\s,;] +\w+ ?=|(= ?[^\s;"]*[^\s,;"]|["']) +(host|hostaddr|dbname|user|username|sslmode) ?=`, line)
	not regex.match(`(?i)\b(where|and|set) +(user|password) ?=`, line)
} else := set()

# A URL: jdbc:postgresql://db/shop?user=shop&password=…
_in_query(line) := _captured(`(?i)(?:[?&]|&amp;)(?:(?:ssl|keystore|truststore)?password\d?|passwd|pwd)=([^&\s"'<][^&\s"<]*)`, line) if {
	regex.match(`://|jdbc:`, line)

	# The `pwd` of a link to a meeting is meant to be shared.
	not regex.match(`https://[\w.-]*zoom\.us/`, line)
} else := set()

# Redis for .NET, and the JDBC drivers of MySQL and Teradata: cache:6379,password=…
_with_commas(line) := _captured(`(?i)[,(/] ?password=([^,)\s"'<][^,)\s"<]*)`, line) if {
	regex.match(`(?i)jdbc:|[\w.-]:\d{2,5}, ?\w+=|(^|["'\s])[\w.-]+,password=|,(abortConnect|ssl)=`, line)
} else := set()

# Services of Azure: Endpoint=https://shop.example;Id=…;Secret=…
_of_azure(line) := _captured(`(?i);(?:AccessKey|Secret)=([^;\s"'<]+)`, line) if {
	regex.match(`(?i)endpoint=\w+://`, line)
} else := set()

# The secret of an OAuth client: Client Id=…;Client Secret=…, and ?client_id=…&client_secret=…
_of_client(line) := _captured(`(?i)(?:^|[;?&"'])\s*(?:(?:client|app(?:lication)?)[ _]?secret|app(?:lication)? ?key)[ \t]*=[ \t]*("[^"]+"\s*(?:;|"|'|$)|'[^']+'|[^;&\s"'<][^;&"<]*)`, line) if {
	regex.match(`(?i)[;&] ?((client|app(lication)?|tenant|user)[ _]?id|application client id|data source|server|url|authtype)=|\b((client|app(lication)?|tenant|user)[ _]?id|data source|server|url|authtype)=[^;&]*[;&]`, line)
} else := set()

# The passwords in the logins of one line.
_logins(line) := union({_in_dsn(line), _in_oracle(line), _with_slash(line)})

# A password in Base64 can have a slash, which some drivers accept: postgres://shop:…/…@db. After a port, a slash begins the path.
_with_slash(line) := _captured(`(?:postgres(?:ql)?|mysql|mariadb|mssql|sqlserver|mongodb|rediss?|amqps?)(?:\+\w+)?://[\w.-]*:(\d*[A-Za-z+][\w+]*/[\w+/]*=*)@`, line)

# Go: shop:…@tcp(db:3306)/shop, shop:…@(db:3306)/shop, and shop:…@db:3306/shop
_in_dsn(line) := _captured(`(?:^|[\s="']|://)[\w.@${}()-]+:([^\s"/][^\s"]*)@(?:(?:tcp[46]?|unix|cloudsql[\w-]*)\(|\([\w.:-]+\)/|/\w|[\w.-]+(?::\d{2,5}/|/[\w/]+\?\w+=))`, line) if {
	regex.match(`@((tcp[46]?|unix|cloudsql[\w-]*)\(|\([\w.:-]+\)/|/\w|[\w.-]+(:\d{2,5}/|/[\w/]+\?\w+=))`, line)

	# `has_address_password` decides about URLs, and `_in_oracle` about those of Oracle.
	not regex.match(`://\S*@([\w.-]+[:/]|/)|@sha256:|jdbc:oracle:`, line)
} else := set()

# Oracle: jdbc:oracle:thin:shop/…@db, and shop/…@db:1521/shop
_in_oracle(line) := _captured(`(?i)(?:jdbc:oracle:\w+:|^|[\s="'])\w+/("[^"]+"|[^\s/@]+)@`, line) if {
	regex.match(`(?i)jdbc:oracle:\w+:\w+/|(^|[\s="'])\w+/[^\s/@]+@(//[\w.-]|\(DESCRIPTION|[\w.-]+:\d{2,5}[/:])`, line)
} else := set()

_captured(pattern, line) := {found[1] | some found in regex.find_all_string_submatch_n(pattern, line, -1)}

_is_literal(written) if {
	password := _without_variable(trim(written, "\"'; \t"))
	password != ""
	not _is_reference(password)
	not _is_placeholder(password)
}

# The default in `${NAME:-default}` is a password like any other.
_without_variable(password) := trim_suffix(substring(password, indexof(password, ":") + 2, -1), "}") if {
	regex.match(`^\$\{\w+:[-=][^}]*\}$`, password)
} else := password

# Whether a value begins with `$` but is a password, such as `$ecret1` or `$ummer!`. Names of variables are in capitals, have an
# underscore, have no digit, or say what they hold.
only_resembles_variable(value) if {
	regex.match(`^\$[A-Za-z][A-Za-z0-9!#%&*+?^~@]{4,}$`, value)
	regex.match(`[a-z]`, value)
	regex.match(`[0-9!#%&*+?^~@]`, value)
	not regex.match(`(?i)^\$[a-z0-9]*(pass(word|wd)?|pwd?|secret|token|key)(\d?|b(ase)?64)$`, value)
}

# In these words the `$` stands for an S.
only_resembles_variable(value) if regex.match(`^\$(ecre?t|ecur(e|ity)|ummer|uper|pring|unshine|hadow|trong|ystem|esame)[A-Za-z]*$`, value)

# A variable of a shell, of Kubernetes or of a template, or a place to fill in a format.
_is_reference(password) if regex.match(`\$[{(]|\{\{|\{%|#\{|%[{(]|<%|^\$\d$|\$[A-Z][A-Z_]{2,}|^\$(env:|__)|^%(\w+%|[a-z]$|\d\$s)|^__\w+__$`, password)

_is_reference(password) if {
	regex.match(`^\$+[A-Za-z_]\w*\$?$`, password)
	not only_resembles_variable(password)
}

# A marker such as `<password>` or `{0}`. In ODBC, braces with other content quote a password.
_is_reference(password) if regex.match(`^(<|&lt;|\(\(|\[\D*\]$|\{(\d|[A-Za-z_][A-Za-z_. :'"\[\]-]*|[A-Z_]+\d?)?\}$|[@#~]+[A-Za-z_.]+[@#~]+$|[@:][A-Za-z_]+$|\?$|\x60|\+\s|\.\s)`, password)

# A file, an entry of a secret store, an encrypted value, or a call.
_is_reference(password) if regex.match(`^(/[\w.-]+/|(vault|arn|env|file|secret|ref\+\w+|op|sm|bws?|bitwarden):|ENC[\[(]|\{cipher\}|@Microsoft\.|(process|os|env|config|settings|self|this|var)\.[A-Za-z_]|[A-Za-z_.]+[(\[](["'A-Za-z_.)\]]*$|["']))`, password)

_is_placeholder(password) if regex.match(`(?i)^((my|your|the|db|some|insert|enter)[ _-]?)*(pass|password|passwd|pwd|secret)([ _-]?here)?$|^(x+|\*+|\.+|true|false|null|none|todo)$`, password)

_is_placeholder(password) if regex.match(`(?i)example|placeholder|dummy|redacted|unknowntocountersign|(change|replace)[_-]?(me|it|this)`, password)

# The name of a variable, for a tool that replaces it.
_is_placeholder(password) if regex.match(`^[A-Z_]*(PASS|PWD|SECRET)[A-Z_]*$`, password)
