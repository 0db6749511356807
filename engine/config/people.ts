// SPDX-License-Identifier: Apache-2.0
// The people of a Project and their keys, and the rules about who must sign approvals, waivers and break-glass. The second half of the file
// finds mistakes in these settings that the JSON Schema cannot.
import type { Severity } from '../evaluate/decide/finding.ts';
import { fieldOf, type JsonValue, textField } from '../manifest/index.ts';
import type { Liftable } from './process.ts';
import type { SchemaFault } from './schema.ts';

/** One person with all their keys and logins. A person counts once, no matter how many of these they use. */
export interface Person {
  readonly name: string;
  readonly groups?: readonly string[];
  /** Names of keys under `trust.keys`. */
  readonly keys?: readonly string[];
  /** Public SSH keys, each as in a `.pub` file. */
  readonly ssh?: readonly string[];
  /** The address that the login has verified. Case is ignored. */
  readonly email?: string;
  /** Logins. Issuer and subject are compared exactly, and the issuer is an https URL. */
  readonly identities?: readonly {
    readonly issuer: string;
    readonly subject: string;
    readonly username?: string;
  }[];
}

/** How an approval was given in a forge (GitLab or GitHub). `run` is a run of a GitHub workflow. */
export type ForgeVia = 'merge-request' | 'pull-request' | 'deployment' | 'run';

/** A GitLab or GitHub that approvals are imported from. */
export interface Forge {
  readonly name: string;
  readonly kind: 'gitlab' | 'github';
  /** The root of its API. */
  readonly api: string;
  /** The issuer in the identities of people. Their subject is the number of the user in this forge. */
  readonly issuer: string;
}

/** Which approvals from a forge an approval rule accepts: those given in the repository `project`, in one of the ways of `via`. */
export interface ImportRule {
  readonly forge: string;
  readonly project: string;
  readonly via: readonly ForgeVia[];
  /** The environment in the forge, for a deployment or run. Default: the name of the environment in the Project. */
  readonly environment?: string;
  /** The required target branch of a merge request or pull request. Default: the default branch in the forge. */
  readonly target?: string;
  /** How many hours an import is valid. Default: 8. */
  readonly longestHours?: number;
}

/** The kinds of approvals that each forge supports. */
const FORGE_WAYS = {
  gitlab: ['merge-request', 'deployment'],
  github: ['pull-request', 'run'],
} as const satisfies Record<Forge['kind'], readonly ForgeVia[]>;

/** How many hours an import is valid by default. */
export const DEFAULT_IMPORT_HOURS = 8;

/** An approval rule: `count` different people out of `from` (people and groups) must approve in this role. */
export interface ApprovalRule {
  readonly role: string;
  readonly count: number;
  readonly from: readonly string[];
  /** Which imported approvals count. Absent: none. */
  readonly imported?: ImportRule;
  /** Makes the role an exception: it is needed only if these would deny, and then lifts them for one set. */
  readonly lifts?: readonly Liftable[];
}

/** Who may use break-glass (a signed, temporary override for emergencies) in an environment, and under which limits. */
export interface BreakGlassRule {
  readonly from: readonly string[];
  /** How many different people must sign for one incident. Default: 1. */
  readonly quorum?: number;
  /** The longest time that a break-glass may last, in hours. Default: 4. */
  readonly longestHours?: number;
  /** How many hours after its end a break-glass must be reviewed. Default: 72. */
  readonly reviewWithinHours?: number;
}

/** How many people must sign a reinstatement, which puts sets in force again in a rebuilt cluster, if `reinstate` names no quorum. */
export const DEFAULT_REINSTATE_QUORUM = 2;

/** Who may approve waivers (signed exceptions from one rule), and how many days a waiver may last, by the severity of its finding. */
export interface WaiverRule {
  readonly from: readonly string[];
  readonly longestDays?: Readonly<Partial<Record<Severity, number>>>;
}

/** How the groups of the provider become groups of the Project. */
interface LoginGroups {
  /** The claim that lists a person's groups. Default: `groups`. */
  readonly claim?: string;
  /** For each group of the provider, the groups of the Project. */
  readonly map: Readonly<Record<string, readonly string[]>>;
  /** What names a member who is not listed. Default: `email`. */
  readonly names?: 'email' | 'subject';
}

/** Which logins count as signatures, for which uses and environments. */
export interface LoginRule {
  /** The name of one of the Project's issuers. */
  readonly issuer: string;
  /** The URL of the issuer's OpenID configuration, if it is not below the issuer's own URL. */
  readonly discovery?: string;
  /** The address on the signer's machine to which `--login browser` returns. */
  readonly redirectUri?: string;
  /** The scopes to request besides `openid`. */
  readonly scopes?: readonly string[];
  readonly groups?: LoginGroups;
  /** What a login may sign: `approval`, `waiver`, `break-glass` or `lock`. */
  readonly uses: readonly string[];
  readonly environments: readonly string[];
}

/** The sections of a Project that concern people. Each may be absent. */
export interface PeopleSettings {
  readonly people?: readonly Person[];
  readonly waivers?: WaiverRule;
  readonly login?: LoginRule;
  readonly issuers?: readonly { readonly name: string; readonly issuer: string; readonly jwks?: object }[];
  readonly forges?: readonly Forge[];
  readonly trust?: { readonly keys?: readonly JsonValue[] };
  readonly environments?: readonly {
    readonly approvals?: readonly ApprovalRule[];
    readonly breakGlass?: BreakGlassRule;
    readonly reinstate?: { readonly from: readonly string[]; readonly quorum?: number };
  }[];
}

/** The person who owns this key of the Project, if any. */
export const personOfKey = (people: readonly Person[], keyName: string): Person | undefined =>
  people.find(({ keys = [] }) => keys.includes(keyName));

/** The person with this login, if any. Issuer and subject are compared exactly. */
export const personOfIdentity = (
  people: readonly Person[],
  login: { readonly issuer: string; readonly subject: string },
): Person | undefined =>
  people.find(({ identities = [] }) =>
    identities.some(({ issuer, subject }) => issuer === login.issuer && subject === login.subject),
  );

/** Whether a person is in this list of people and groups. */
export const isAmong = ({ name, groups = [] }: Person, from: readonly string[]): boolean =>
  from.includes(name) || groups.some((group) => from.includes(group));

/** The listed people behind each name of a person or a group. */
export function membersOf(people: readonly Person[]): ReadonlyMap<string, readonly Person[]> {
  const pairs = people.flatMap((person) =>
    [person.name, ...(person.groups ?? [])].map((name) => ({ name, person })),
  );
  return new Map(
    [...Map.groupBy(pairs, ({ name }) => name)].map(([name, all]) => [name, all.map(({ person }) => person)]),
  );
}

/** The groups of the Project that the provider's groups fill. Their members need not be listed. */
export const providerGroups = (login: LoginRule | undefined): readonly string[] =>
  Object.values(login?.groups?.map ?? {}).flat();

/** An address in lower case and without its `+tag`. Two addresses with one mailbox never count as two people. */
export const mailboxOf = (address: string): string => address.toLowerCase().replace(/(?<=.)\+[^@]*@/, '@');

/** Reserved roles, for approving a waiver, a break-glass or a lock. */
const OWN_ROLES: ReadonlySet<string> = new Set(['waiver', 'review', 'lock']);

/**
 * Finds mistakes in the sections about people. Examples are a key of two people, which would count for both, and a rule that nobody
 * can meet.
 */
export function peopleFaults(stated: PeopleSettings): readonly SchemaFault[] {
  const { people = [], waivers, environments = [] } = stated;
  // Each setting that requires signatures becomes "`count` people out of `from`". `ruleFaults` checks that enough people exist.
  const rules = environments.flatMap(({ approvals = [], breakGlass, reinstate }, index) => [
    ...approvals.map((rule, at) => ({ ...rule, pointer: `/environments/${index}/approvals/${at}` })),
    ...(breakGlass === undefined
      ? []
      : [
          {
            from: breakGlass.from,
            count: breakGlass.quorum ?? 1,
            pointer: `/environments/${index}/breakGlass`,
          },
        ]),
    ...(reinstate === undefined
      ? []
      : [
          {
            from: reinstate.from,
            count: reinstate.quorum ?? DEFAULT_REINSTATE_QUORUM,
            pointer: `/environments/${index}/reinstate`,
          },
        ]),
  ]);
  const taken = environments.flatMap(({ approvals = [] }, index) =>
    approvals.flatMap(({ role }, at) => {
      const name = JSON.stringify(role);
      const pointer = `/environments/${index}/approvals/${at}/role`;
      if (OWN_ROLES.has(role)) return [{ message: `role ${name} is reserved`, pointer }];
      // An approval names only its role. With two rules for one role, the people of one rule could satisfy the other.
      const isAgain = approvals.findIndex((rule) => rule.role === role) < at;
      return isAgain ? [{ message: `role ${name} already has a rule`, pointer }] : [];
    }),
  );
  if (waivers !== undefined) rules.push({ from: waivers.from, count: 1, pointer: '/waivers' });
  const [members, open] = [membersOf(people), providerGroups(stated.login)];
  return [
    ...loginFaults(stated),
    ...forgeFaults(stated),
    ...personFaults(stated, people),
    ...taken,
    ...rules.flatMap((rule) => ruleFaults(rule, members, open)),
  ];
}

/** The login needs an issuer whose keys are in a file, or that the server vouches for. Signatures must verify years later. */
function loginFaults(stated: PeopleSettings): readonly SchemaFault[] {
  const { login, issuers = [] } = stated;
  if (login === undefined) return [];
  const issuer = issuers.find(({ name }) => name === login.issuer);
  if (issuer !== undefined && (issuer.jwks === undefined || 'file' in issuer.jwks))
    return memberFaults(stated, issuer.issuer);
  const name = JSON.stringify(login.issuer);
  const message =
    issuer === undefined
      ? `issuer ${name} is not declared`
      : `the jwks of issuer ${name} must be a file, or absent`;
  return [{ message, pointer: '/login/issuer' }];
}

export const hasAccountAt = ({ identities = [] }: Person, issuers: readonly string[]): boolean =>
  identities.some(({ issuer }) => issuers.includes(issuer));

/** Whether a person has no key and no listed account, so that only their address names them. */
export const hasOnlyAddress = ({ keys = [], ssh = [], identities = [] }: Person): boolean =>
  keys.length + ssh.length + identities.length === 0;

/**
 * Whether a listed person could sign again as an unlisted member of the provider's groups. An address can go out of date. The account then
 * links two logins, but nothing links a login with a key or with an account elsewhere.
 */
export function mayCountAgain(person: Person, login: LoginRule | undefined, issuer: string): boolean {
  if (login?.groups === undefined || hasAccountAt(person, [issuer])) return false;
  return login.groups.names === 'subject' || person.email === undefined || !hasOnlyAddress(person);
}

/** With groups of the provider, the login must recognise every listed person. */
function memberFaults({ login, people = [] }: PeopleSettings, issuer: string): readonly SchemaFault[] {
  const groups = providerGroups(login);
  return people.flatMap((person, index) => {
    const { name } = person;
    const pointer = `/people/${index}`;
    if (groups.includes(name))
      return [{ message: `group ${JSON.stringify(name)} has the same name as a person`, pointer }];
    if (!mayCountAgain(person, login, issuer)) return [];
    return [
      {
        message: `${JSON.stringify(name)} needs an identity at ${JSON.stringify(issuer)}, or could count again as a member of login.groups`,
        pointer,
      },
    ];
  });
}

/** Finds mistakes in the settings for imported approvals. */
function forgeFaults({
  forges = [],
  people = [],
  trust,
  environments = [],
}: PeopleSettings): readonly SchemaFault[] {
  const names = forges.map(({ name }) => name);
  const twice = names.flatMap((name, index) =>
    names.indexOf(name) === index
      ? []
      : [{ message: `forge ${JSON.stringify(name)} is declared twice`, pointer: `/forges/${index}/name` }],
  );
  const rules = environments.flatMap(({ approvals = [] }, index) =>
    approvals.flatMap(({ imported }, at) =>
      imported === undefined
        ? []
        : importFaults(imported, forges, `/environments/${index}/approvals/${at}/imported`),
    ),
  );
  // The holder of an import key can claim approvals of other people, so the key must not belong to a person who may need approvals.
  const importing = new Set((trust?.keys ?? []).flatMap(importKey));
  const owned = people.flatMap(({ keys = [] }, index) =>
    keys.flatMap((key, at) =>
      importing.has(key)
        ? [
            {
              message: `key ${JSON.stringify(key)} imports approvals, so it must not belong to a person`,
              pointer: `/people/${index}/keys/${at}`,
            },
          ]
        : [],
    ),
  );
  return [...twice, ...rules, ...owned];
}

function importKey(key: JsonValue): readonly string[] {
  const uses = fieldOf(key, 'uses');
  const name = textField(key, 'name');
  return name !== undefined && Array.isArray(uses) && uses.includes('import') ? [name] : [];
}

function importFaults(
  { forge: name, via }: ImportRule,
  forges: readonly Forge[],
  pointer: string,
): readonly SchemaFault[] {
  const forge = forges.find((one) => one.name === name);
  if (forge === undefined)
    return [{ message: `forge ${JSON.stringify(name)} is not declared`, pointer: `${pointer}/forge` }];
  const ways: readonly ForgeVia[] = FORGE_WAYS[forge.kind];
  const at = via.findIndex((one) => !ways.includes(one));
  return at < 0
    ? []
    : [
        {
          message: `${forge.kind} does not support ${JSON.stringify(via[at])}`,
          pointer: `${pointer}/via/${at}`,
        },
      ];
}

/** Finds a name, key or login that two people share, and keys that `trust.keys` lacks or assigns to another person. */
function personFaults({ trust }: PeopleSettings, people: readonly Person[]): readonly SchemaFault[] {
  const known = new Map((trust?.keys ?? []).map((key) => [textField(key, 'name'), textField(key, 'person')]));
  const owners = new Map<string, string>();
  const names = new Set(people.map(({ name }) => name));
  return people.flatMap(({ name, keys = [], identities = [], groups = [], email }, index) => {
    const faults: SchemaFault[] = [];
    const report = (message: string, at: string): unknown =>
      faults.push({ message, pointer: `/people/${index}${at}` });
    const claim = (what: string, at: string): void => {
      const owner = owners.get(what);
      if (owner !== undefined) report(`${what} already belongs to ${JSON.stringify(owner)}`, at);
      else owners.set(what, name);
    };
    claim(`the name ${JSON.stringify(name)}`, '/name');
    for (const [at, key] of keys.entries()) {
      claim(`key ${JSON.stringify(key)}`, `/keys/${at}`);
      if (!known.has(key)) report(`key ${JSON.stringify(key)} is missing under trust.keys`, `/keys/${at}`);
      const person = known.get(key) ?? name;
      if (person !== name)
        report(
          `key ${JSON.stringify(key)} belongs to ${JSON.stringify(person)} under trust.keys`,
          `/keys/${at}`,
        );
    }
    if (email !== undefined) claim(`the address ${JSON.stringify(mailboxOf(email))}`, '/email');
    for (const [at, { issuer, subject }] of identities.entries())
      claim(`the login ${JSON.stringify(subject)} of ${JSON.stringify(issuer)}`, `/identities/${at}`);
    // Rules name people and groups in one list, so a group and a person with the same name would be ambiguous.
    const alike = groups.find((group) => names.has(group));
    if (alike !== undefined)
      report(`group ${JSON.stringify(alike)} has the same name as a person`, '/groups');
    return faults;
  });
}

function ruleFaults(
  { from, count, pointer }: { readonly from: readonly string[]; count: number; pointer: string },
  members: ReadonlyMap<string, readonly Person[]>,
  open: readonly string[],
): readonly SchemaFault[] {
  const nobody = from.findIndex((name) => !members.has(name) && !open.includes(name));
  if (nobody >= 0)
    return [
      {
        message: `${JSON.stringify(from[nobody])} is neither a person nor a group under people`,
        pointer: `${pointer}/from/${nobody}`,
      },
    ];
  const eligible = new Set(from.flatMap((name) => members.get(name)?.slice(0, count) ?? [])).size;
  // Only the provider knows how many members its groups have.
  return eligible >= count || from.some((name) => open.includes(name))
    ? []
    : [{ message: `${count} people are required, but only ${eligible} can sign`, pointer }];
}
