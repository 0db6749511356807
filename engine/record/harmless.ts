// SPDX-License-Identifier: Apache-2.0
// Tells which values of a Secret give nothing away. Native rules never see these values, so they get this result instead. A value counts
// as a credential unless it is clearly something else.
import { pointerOf } from '../../base/json/pointer.ts';
import { type Document, fieldOf, isObject, type JsonValue } from '../manifest/document.ts';
import { isEncrypted, isPlaceholder, isSecret } from './secret.ts';

/**
 * The harmless values of a Secret, by JSON pointer. A chart has `generated` a value at random. A `reference` names a secret that is kept
 * elsewhere. A `setting` has no credential.
 */
type HarmlessValues = NonNullable<Document['harmless']>;

const anyOf = (...patterns: readonly RegExp[]): string => patterns.map(({ source }) => source).join('|');

/** Text that a tool replaces. `unknowntocountersign` is what rendering writes for a value that only the cluster knows. */
const VARIABLE = new RegExp(
  anyOf(
    /\$\{(?:(?:env|file|vault|ssm|sm|secrets?):[\w.:/]{1,200}|[\w./]{1,200})(?::[-=]?)?\}|\$\([A-Z_][A-Z\d_]{0,200}\)|\$[A-Z][A-Z\d]{0,99}_[A-Z\d_]{1,200}\b|\$__(?:env|file)\{[^}\n]{1,200}\}/,
    /\{\{[^{}\n]{1,200}\}\}|#\{[\w.-]{1,200}\}#?|<(?:path|secret):[^<>\n]{1,300}>|unknowntocountersign/,
    /\bref\+[a-z\d]{1,30}:\/\/[^\s"']{1,300}|\b(?:op|bws?|sm|gcpsm|awssm|azurekv|doppler|infisical|keeper|vault):\/\/[^\s"'@]{1,300}/,
  ),
  'g',
);
const FILLED = '\uFFFC';

/** A whole value that names an entry of a secret store, or asks to be filled in. */
const REFERENCE = new RegExp(
  `^(?:${anyOf(
    /op:\/\/[^\n@]+|(?:>>)?vault:[\w./-]+#\S+|vault:[\w.-]+\/[\w./-]+|(?:bws?|bitwarden):[\w/-]+|arn:aws[\w-]*:(?:secretsmanager|ssm|kms):\S+/,
    /(?:gcp:secretmanager:)?projects\/[\w-]+\/secrets\/[\w/-]+|@Microsoft\.KeyVault\(.+\)|ENC\[[\w-]+,.+\]|\{cipher\}.+/,
    /<[a-z][a-z _-]*(?: [a-z]+\d[a-z]* [a-z ]+)?>|__[a-z_]+__|(?:replace|fill)[ _-]?(?:me|this|in)|placeholder|redacted|missing|dummy[_-][a-z_-]+/,
  )})$`,
  'i',
);

/** Words in the names of credentials. */
const SECRET_WORD =
  /pass|pwd|(?<![a-z])pw(?![a-z])|secret|token|key(?!cloak)|cred|auth(?!or|entik)|authorization|bearer|salt|seed|psk|cookie|licen[cs]e|private|webhook|community|signature|(?<![a-z])(?:pin|sig)(?![a-z])/i;
/** The last words of names whose values say where or how, even after such a word: `tokenUrl`, `password_file`. */
const ABOUT =
  'url|uri|endpoint|host|hostname|port|name|username|user|file|path|dir|type|method|mode|provider|enabled|disabled|header|timeout|ttl|interval|length|issuer|audience|scopes?|realm|domain|namespace|version|algorithm|ref';
const IS_ABOUT = new RegExp(`(?:^| )(?:${ABOUT})$`);
const IS_SETTING = new RegExp(
  `(?:^| )(?:${ABOUT}|hosts|address|addr|servers?|database|db|dbname|schema|region|zone|bucket|project|tenant|login|email|from|sender|protocol|scheme|driver|sslmode|ssl|tls|insecure|level|env|environment|tz|timezone|locale|proxy|org|organization|cluster|namespaces|(?:client|tenant|subscription|project|app|installation|account) id)$`,
);
/** `PASSWORD_APP_USER` is the password of that user. */
const IS_OF_USER = /pass(?:word|wd)? .*user$/;
const IS_PUBLIC = /(?:^| )(?:public key|pub|site key)$/;
const IS_FILE = /\.(?:ya?ml|json|toml|ini|conf|cfg|cnf|config|properties|env|xml|tm?pl|hcl|alloy)$|^config$/i;
const SECRET_FILE = /(?:^|[-_.])(?:passwords?|secrets?|tokens?|credentials?|keys|users)\.\w+$/i;
const PUBLIC_BLOCK = /-----BEGIN (CERTIFICATE|PUBLIC KEY)-----[A-Za-z\d+/=\s]*-----END \1-----/g;
/** A password in an address, the hash of one, or a private key. */
const CREDENTIAL =
  /:\/\/(?!git@)[^\s/@]{0,200}[^\s/@\uFFFC]@|[\w.-](?<!\bmailto):[^\s/@:\uFFFC]{1,200}@|\$(?:2[aby]|apr1|argon2\w{0,2}|[156])\$(?!\d\d\$\uFFFC)[\w./=]|PRIVATE KEY[A-Z ]{0,9}-----\s{0,9}[A-Za-z\d+/]/;
/** A login whose password has a slash or follows one, as for Oracle, and a password in SQL. */
const LOGIN =
  /:\/\/[\w.-]{0,100}:(?!\d+\/)[^\s@\uFFFC]{1,200}@|(?:^|[:=\s])\w{1,100}\/[^\s/@\uFFFC]{1,200}@(?!sha256:|v\d)|identified by '[^\uFFFC]/i;
/** A map or list of credentials, whose entries may have any name. */
const SEVERAL =
  /(?:passwords|tokens|secrets|credentials|api[_-]?keys|users|logins|accounts)["']?:[ \t\r]{0,9}[\n{]\s{0,99}["']?([\w.@-]{1,100})["']?:[ \t]{0,40}["']?([^\s"',]{1,200})/gi;
/** A name, and the first word of its value. */
const ASSIGNMENT =
  /(?<![\w.-])([\w.-]{1,100})(?=["']?(?:[ \t]{0,40}[:=>]|[ \t])[ \t]{0,40}["']?([^\s"',;<]{0,200}))/g;
const NO_VALUE =
  /^(?:true|false|yes|no|on|off|null|none|~|[=:{[\]}]*|.*\uFFFC[}\]]*|\/[a-z]+\/[\w./-]+|token)$/i;
/** Pairs of a key and a value that make a setting, unless the key names a credential. Words may be joined, as in `BATCHSIZE`. */
const PLAIN_SETTINGS: readonly (readonly [key: RegExp, value: RegExp])[] = [
  // A small number or a duration, a path, and an image, under any key.
  [/./, /^(?:\d\d?|\d{1,4}(?:ms|[smhd])|none|round.robin)$/i],
  [/./, /^~?\/\.?[a-z]+(?:\/[\w.-]+)+$/],
  [/./, /^[a-z\d-]+(?:\.[a-z\d-]+)+(?::\d+)?(?:\/[a-z\d._-]+)+:[\w.-]+$/],
  [
    /(?:(?<!sup)port|size|(?<!ac)count|limit|seconds|duration|interval|timeout|retries|\bmax.+s)$/,
    /^\d{1,10}[a-z]{0,2}$/i,
  ],
  [
    /(?:format|priority|level|precision|compression|index|prefix|suffix|name|namespace|type|template|canned ?acl)$/,
    /^[\w./<>-]{1,63}$/,
  ],
  [/(?:^| )image(?: base)?$/, /^[\w./:%()-]+$/],
  [/repository$/, /^(?:s3|b2|gs|azure|swift):[\w./:\uFFFC-]+$/],
];
/** How a client logs in or calls a webhook. Such a key has the name of a credential, so only these values pass. */
const METHOD = /(?:method|mechanism)=(?:get|post|put|plain|login|scram-sha-\d+)$/i;
/** The entries that SOPS adds to an encrypted file of variables. */
const SOPS_ENTRY =
  /^sops_(?:lastmodified|(?:un)?encrypted_(?:suffix|regex)|shamir_threshold|(?:age|pgp|kms|gcp_kms|azure_kv|hc_vault|key_groups)__list_\d+__map_\w+)$/;
/** Longer values are not searched, and count as credentials. */
const MAX_LENGTH = 256 * 1024;

const wordsOf = (name: string): string =>
  name
    .replaceAll(/(?<=[a-z])(?=[A-Z])|[^A-Za-z\d]+/g, ' ')
    .toLowerCase()
    .trim();

const namesCredential = (name: string): boolean =>
  SECRET_WORD.test(name) && (!IS_ABOUT.test(wordsOf(name)) || IS_OF_USER.test(wordsOf(name)));

/** Whether a word looks like a token: it is long, and changes often between letters and digits, or between the cases. */
const isRandom = (word: string): boolean =>
  (word.match(/\d[A-Za-z]/g) ?? []).length >= 2 || (word.match(/[a-z][A-Z](?![a-z]{2})/g) ?? []).length >= 3;

function hasCredential(text: string): boolean {
  if (CREDENTIAL.test(text) || LOGIN.test(text) || /[\0\uFFFD]/.test(text)) return true;
  if ((text.match(/[A-Za-z\d]{14,}|[\da-f]{8}(?:-[\da-f]{4}){3}/g) ?? []).some(isRandom)) return true;
  // A comment is prose, unless it has an assignment.
  const settings = text.replaceAll(/^[ \t]*[#;][^:=\n]*$|-----(?:BEGIN|END) [A-Z ]{1,40}-----/gm, '');
  // The value may also stand in a block, or in a field `value` below the name.
  const joined = settings
    .replaceAll(/["',]{0,2}\s{1,40}"?value"?:|:(?: [|>][-+]?\s+|\s+- (?![\w"]+:)| \[(?=[^\]]))/g, ': ')
    .replaceAll(/\b(?:Bearer|Basic) /g, 'token ');
  const entries = [...settings.matchAll(SEVERAL)];
  if (entries.some(([, name = '', value = '']) => !IS_SETTING.test(wordsOf(name)) && !NO_VALUE.test(value)))
    return true;
  return [...joined.matchAll(ASSIGNMENT)].some(
    ([, name = '', value = '']) => namesCredential(name) && !NO_VALUE.test(value),
  );
}

const isPlainSetting = (key: string, text: string): boolean =>
  SECRET_WORD.test(key)
    ? METHOD.test(`${wordsOf(key)}=${text}`) && !text.includes('=')
    : PLAIN_SETTINGS.some(([name, value]) => name.test(wordsOf(key)) && value.test(text));

function classOf(key: string, written: string): HarmlessValues[string] | undefined {
  const whole = written.trim();
  if (whole.length > MAX_LENGTH || whole === '') return undefined;
  const text = whole.replaceAll(VARIABLE, FILLED).replaceAll(PUBLIC_BLOCK, '').trim();
  if (REFERENCE.test(whole) || /^(?:Bearer |Basic )?\uFFFC(?:[:/]?\uFFFC)*$/.test(text)) return 'reference';
  if (IS_PUBLIC.test(wordsOf(key)) && !CREDENTIAL.test(text)) return 'setting';
  if (text === '' || /^(?:true|false|\{\}|\[\])$/.test(text)) return 'setting';
  // An id is often random. Masks of stored inputs, such as `xxxx`, have no structure, so they never pass for a file.
  const words = wordsOf(key);
  if (IS_SETTING.test(words) && words.endsWith(' id') && /^[\w.-]+$/.test(text)) return 'setting';
  if (hasCredential(text)) return undefined;
  // In `passwords.yaml`, each entry may be one.
  if (IS_FILE.test(key) && SECRET_FILE.test(key) && !text.includes(FILLED)) return undefined;
  const isFile = (IS_FILE.test(key) || key === '.dockerconfigjson') && /[:=]\s|=.*\n|":|\s\{|<\//.test(text);
  const isAddress = /^[a-z][\w+:]*:\/\/\S+$/.test(text) && (text.includes(FILLED) || !SECRET_WORD.test(key));
  // The address of a webhook is its credential, and `name:word` may be a login.
  const isLogin = /^[\w.-]+:(?!\/\/|\d+(?:$|[,/]))/.test(text) && !text.startsWith('jdbc:');
  const isSetting = IS_SETTING.test(words) && !namesCredential(key) && !/webhook/i.test(key) && !isLogin;
  return isFile || isAddress || isSetting || isPlainSetting(key, text) ? 'setting' : undefined;
}

/** The values of a Secret as text, with their keys and JSON pointers. */
function* textsOf(secret: JsonValue): Generator<{ key: string; pointer: string; text: string }> {
  for (const field of ['data', 'stringData']) {
    const values = fieldOf(secret, field);
    for (const [key, value] of Object.entries(isObject(values) ? values : {})) {
      if (typeof value !== 'string' || isPlaceholder(value)) continue;
      const text = field === 'data' ? Buffer.from(value, 'base64').toString() : value;
      yield { key, pointer: pointerOf([field, key]), text };
    }
  }
}

/** The harmless values of a Secret. For stored inputs, whose values are masked, they are those that were stored. */
export function harmlessValuesOf({ value, generated, harmless }: Document): HarmlessValues {
  if (harmless !== undefined || !isSecret(value)) return harmless ?? {};
  const texts = [...textsOf(value)];
  const hasSops = texts.some(({ key, text }) => key === 'sops_mac' && isEncrypted(text));
  return Object.fromEntries(
    texts.flatMap(({ key, pointer, text }) => {
      if (hasSops && SOPS_ENTRY.test(key)) return [[pointer, 'setting']];
      const found = generated?.includes(pointer) === true ? 'generated' : classOf(key, text);
      return found === undefined ? [] : [[pointer, found]];
    }),
  );
}

const WORD = /[^\s"':@,;&=]+/g;

/** The JSON pointers of the values that differ between two renderings of a Secret, and have no credential in the words that stay. */
export function generatedValues(first: JsonValue, second: JsonValue): readonly string[] {
  const others = new Map([...textsOf(second)].map(({ pointer, text }) => [pointer, text]));
  return [...textsOf(first)].flatMap(({ pointer, text }) => {
    const other = others.get(pointer) ?? text;
    // `htpasswd` hashes a password of the values with a random salt.
    if (other === text || text.length > MAX_LENGTH || /\$2[aby]\$\d\d\$/.test(text)) return [];
    const staying = new Set(other.match(WORD));
    const rest = text.replaceAll(WORD, (word) => (staying.has(word) ? word : FILLED));
    // Random punctuation can leave short words that are equal by chance.
    return /\w{4}/.test(rest) && hasCredential(rest.replaceAll(VARIABLE, FILLED).replaceAll(PUBLIC_BLOCK, ''))
      ? []
      : [pointer];
  });
}
