// SPDX-License-Identifier: Apache-2.0

/** What an expression should be, so that most calls have an answer. */
export type Kind = 'any' | 'number' | 'text' | 'array' | 'set' | 'object' | 'collection';

const table = (kind: Kind, text: string): readonly (readonly [Kind, string])[] =>
  text
    .trim()
    .split(/\s*\n\s*/)
    .map((line) => [kind, line]);

/** Calls of builtins with the kind of their result. `<text>` stands for an expression of that kind. */
export const CALLS: readonly (readonly [Kind, string])[] = [
  ...table(
    'number',
    `
    (<number> + <number>)
    (<number> - <number>)
    (<number> * <number>)
    (<number> / <number>)
    (<number> % <number>)
    count(<collection>)
    count(<text>)
    sum(<array>)
    product(<array>)
    round(<number>)
    ceil(<number>)
    floor(<number>)
    abs(<number>)
    to_number(<text>)
    to_number(<any>)
    indexof(<text>, <text>)
    bits.and(<number>, <number>)
    bits.lsh(<number>, 2)
    units.parse_bytes(<text>)`,
  ),
  ...table(
    'text',
    `
    concat(<text>, <array>)
    concat(",", <set>)
    sprintf("%v|%v", [<any>, <any>])
    sprintf("%s %d", [<any>, <number>])
    sprintf("%.2f %5d %x", [<number>, <number>, <any>])
    json.marshal(<any>)
    lower(<text>)
    upper(<text>)
    substring(<text>, <number>, <number>)
    substring(<text>, 1, -1)
    trim(<text>, <text>)
    trim_left(<text>, <text>)
    trim_right(<text>, <text>)
    trim_prefix(<text>, <text>)
    trim_suffix(<text>, <text>)
    trim_space(<text>)
    replace(<text>, <text>, <text>)
    strings.reverse(<text>)
    strings.replace_n({"a": "b", "b": "cc"}, <text>)
    type_name(<any>)
    format_int(<number>, 10)
    format_int(<number>, 16)
    base64.encode(<text>)
    base64.decode(<text>)
    urlquery.encode(<text>)`,
  ),
  ...table(
    'array',
    `
    array.concat(<array>, <array>)
    array.slice(<array>, <number>, <number>)
    array.slice(<array>, 0, 2)
    array.reverse(<array>)
    split(<text>, <text>)
    split(<text>, ",")
    sort(<collection>)
    numbers.range(<number> % 50, 3)
    regex.find_n("[a-c]+", <text>, -1)
    regex.split("[,./]", <text>)`,
  ),
  ...table(
    'set',
    `
    (<set> | <set>)
    (<set> & <set>)
    (<set> - <set>)
    object.keys(<object>)
    union({<set>, <set>})
    intersection({<set>, <set>})
    graph.reachable({"a": ["b"], "b": ["c", "a"]}, <set>)`,
  ),
  ...table(
    'object',
    `
    object.union(<object>, <object>)
    object.union_n([<object>, <object>])
    object.remove(<object>, <array>)
    object.remove(<object>, ["a"])
    object.filter(<object>, <set>)
    object.filter(<object>, ["a", "b"])
    json.filter(<object>, ["a/b", "b"])
    json.remove(<object>, ["a/b", "name"])
    json.patch(<object>, [{"op": "add", "path": "/x", "value": <any>}])`,
  ),
  ...table(
    'any',
    `
    object.get(<object>, <any>, <any>)
    object.get(<object>, ["a", "b"], <any>)
    max(<collection>)
    min(<collection>)
    max(<array>)
    json.unmarshal(<text>)
    json.unmarshal(json.marshal(<any>))
    json.is_valid(<text>)
    contains(<text>, <text>)
    startswith(<text>, <text>)
    endswith(<text>, <text>)
    regex.match("^[a-c]+$", <text>)
    regex.match("(?i)A|é", <text>)
    regex.match(<text>, <text>)
    glob.match("a*", [], <text>)
    glob.match("{a,b}/**", ["/"], <text>)
    is_number(<any>)
    is_string(<any>)
    is_set(<any>)
    is_array(<any>)
    is_object(<any>)
    is_null(<any>)
    is_boolean(<any>)
    semver.is_valid(<text>)
    net.cidr_contains("10.0.0.0/8", <text>)
    object.subset(<collection>, <collection>)
    strings.any_prefix_match(<text>, <array>)`,
  ),
];
