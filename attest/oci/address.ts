// SPDX-License-Identifier: Apache-2.0
// Protects against server-side request forgery. A manifest or a registry can name any host, so each IP address is checked before a
// connection is made. Private addresses need the user's permission. Link-local ones and cloud metadata services are always refused.
import { type LookupAddress, lookup as resolve } from 'node:dns';
import { BlockList, isIP, type LookupFunction } from 'node:net';
import { AttestError } from '../error.ts';

/** The rules for the hosts that may be contacted. */
export interface NetworkRules {
  /** Use http instead of https, which is allowed only for loopback addresses. */
  readonly plainHttp: boolean;
  /** The host names that may have a private address, in lower case and without a port. */
  readonly privateHosts: readonly string[];
  /**
   * The trusted certificates (PEM) by host, with its port if it has one. For such a host, only these count; for other hosts, Node's own do.
   */
  readonly certificates?: ReadonlyMap<string, string>;
  /** The client certificate and its key (PEM) by host, with its port if it has one. */
  readonly clients?: ReadonlyMap<string, { readonly cert: string; readonly key: string }>;
  /**
   * Set if checked files name the addresses. Each address then chooses between http and https itself, and this machine too must be in
   * `privateHosts`.
   */
  readonly isForFiles?: true;
  /** The time in which a host must accept a connection, also through a proxy. Default: the limit of the whole request. */
  readonly connectMs?: number;
  /** Ends running requests and prevents new ones. */
  readonly signal?: AbortSignal;
  /** Finds the addresses of a name before a proxy is asked for it. Default: the name service of this machine. */
  readonly resolve?: (host: string) => Promise<readonly string[]>;
}

/** The rules for a service that the user configured. Its own host may be private, and http is allowed for this machine. */
export const rulesForService = ({ protocol, hostname }: URL): NetworkRules => ({
  plainHttp: protocol === 'http:',
  privateHosts: [hostname.replace(/^\[|\]$/g, '').toLowerCase()],
});

type AddressKind = 'public' | 'private' | 'loopback' | 'forbidden';

const RANGES: readonly (readonly [AddressKind, string, number])[] = [
  ['loopback', '127.0.0.0', 8],
  ['loopback', '::1', 128],
  // Link-local addresses include the metadata services of clouds. No registry uses them, nor a multicast group.
  ['forbidden', '169.254.0.0', 16],
  ['forbidden', 'fe80::', 10],
  // The metadata services of AWS over IPv6 and of Alibaba Cloud lie in private ranges.
  ['forbidden', 'fd00:ec2::254', 128],
  ['forbidden', '100.100.100.200', 32],
  ['forbidden', '0.0.0.0', 8],
  ['forbidden', '::', 128],
  ['forbidden', '224.0.0.0', 3],
  ['forbidden', 'ff00::', 8],
  // These IPv6 ranges embed IPv4 addresses. They are forbidden as a whole; only mapped addresses (`::ffff:`) are decoded and checked.
  ['forbidden', '64:ff9b::', 32],
  ['forbidden', '2002::', 16],
  ['forbidden', '2001::', 32],
  ['private', '10.0.0.0', 8],
  ['private', '100.64.0.0', 10],
  ['private', '172.16.0.0', 12],
  ['private', '192.0.0.0', 24],
  ['private', '192.168.0.0', 16],
  ['private', '198.18.0.0', 15],
  ['private', 'fc00::', 7],
];

const LISTS = RANGES.map(([kind, network, prefix]) => {
  const list = new BlockList();
  list.addSubnet(network, prefix, familyOf(network));
  return { kind, list, family: familyOf(network) };
});

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return address.includes(':') ? 'ipv6' : 'ipv4';
}

/** Classifies an address. A mapped IPv4 address counts as the IPv4 address. */
export function addressKind(address: string): AddressKind {
  const bare = address.replace(/^\[|\]$/g, '').replace(/%.*$/, '');
  const mapped = mappedAddress(bare) ?? bare;
  if (isIP(mapped) === 0) return 'forbidden';
  const family = familyOf(mapped);
  return LISTS.find((one) => one.family === family && one.list.check(mapped, family))?.kind ?? 'public';
}

/** The IPv4 address inside `::ffff:a.b.c.d`, in any notation. */
function mappedAddress(address: string): string | undefined {
  if (isIP(address) !== 6) return undefined;
  const host = new URL(`http://[${address}]/`).hostname;
  const [, high, low] = /^\[::ffff:([0-9a-f]{1,4}):([0-9a-f]{1,4})\]$/.exec(host) ?? [];
  if (high === undefined || low === undefined) return undefined;
  const [left, right] = [Number.parseInt(high, 16), Number.parseInt(low, 16)];
  return [left >> 8, left & 255, right >> 8, right & 255].join('.');
}

/**
 * Refuses an IP address of a host unless the rules allow it. With https, a public address passes, and a private or loopback address passes
 * if the host is in `privateHosts`. With `plainHttp`, only loopback passes.
 * @throws {AttestError} REGISTRY_ADDRESS
 */
export function checkAddress(host: string, address: string, rules: NetworkRules): void {
  const kind = addressKind(address);
  const isAllowed = rules.privateHosts.includes(host);
  if (kind === 'loopback' && (isAllowed || (rules.plainHttp && !rules.isForFiles))) return;
  if (kind === 'loopback' && rules.isForFiles)
    throw refused(host, address, 'it is a private address', howToAllow(host, rules));
  if (rules.plainHttp)
    throw refused(host, address, 'http is allowed only for this machine', 'remove --plain-http to use https');
  if (kind === 'public' || (kind === 'private' && isAllowed)) return;
  throw refused(
    host,
    address,
    kind === 'forbidden' ? 'this address can never be a registry' : 'it is a private address',
    kind === 'forbidden' ? 'check the name of the registry' : howToAllow(host, rules),
  );
}

const howToAllow = (host: string, { isForFiles }: NetworkRules): string =>
  // The Project cannot list an IPv6 address.
  isForFiles && isIP(host) !== 6
    ? `if you trust this host, add to countersign.yaml: registries: [{host: ${host}, private: true}]`
    : `allow it with --allow-private ${host}`;

const refused = (host: string, address: string, why: string, hint: string): AttestError =>
  new AttestError('REGISTRY_ADDRESS', `host ${JSON.stringify(host)} has the address ${address}: ${why}`, {
    hint,
  });

/**
 * A DNS lookup for connections that fails unless `checkAddress` allows every address. The connection uses a checked address, so a second,
 * different DNS response has no effect.
 */
export const checkedLookup =
  (host: string, rules: NetworkRules): LookupFunction =>
  (hostname, options, callback) => {
    resolve(hostname, { ...options, all: true }, (error, addresses: readonly LookupAddress[]) => {
      try {
        if (error !== null) throw error;
        for (const { address } of addresses) checkAddress(host, address, rules);
        const [first] = addresses;
        if (first === undefined) throw new Error('the name has no address');
        if (options.all === true) callback(null, [...addresses]);
        else callback(null, first.address, first.family);
      } catch (cause) {
        callback(cause instanceof Error ? cause : new Error('lookup failed'), '', 0);
      }
    });
  };

/** Names that exist only inside a network: names without a dot, and names below the usual internal domains. */
const INTERNAL_NAME = /^[^.]+$|\.(?:internal|local|localdomain|localhost|home\.arpa|svc)$/;
/** If a proxy is the only way out of a network, DNS may never answer for outside names. */
const LOOKUP_MS = 2_000;

/** The names whose lookup timed out in the last minute. Each request would otherwise wait for the same timeout. */
const timedOutHosts = new Set<string>();

function addressesOf(host: string): Promise<readonly string[]> {
  if (timedOutHosts.has(host)) return Promise.resolve([]);
  return new Promise((fulfil) => {
    const timer = setTimeout(() => {
      timedOutHosts.add(host);
      setTimeout(() => timedOutHosts.delete(host), 60_000).unref();
      fulfil([]);
    }, LOOKUP_MS);
    resolve(host, { all: true }, (error, found: readonly LookupAddress[]) => {
      clearTimeout(timer);
      // A late response means a slow name service, which must be asked again.
      if (error === null) timedOutHosts.delete(host);
      fulfil(error === null ? found.map(({ address }) => address) : []);
    });
  });
}

/**
 * Checks a name that a proxy will connect to. Its addresses must be allowed as for a direct connection. A name that only the proxy can
 * resolve is refused if it is an internal one. Any other host must still prove its name by TLS before it receives a request.
 * Rejects with {AttestError} REGISTRY_ADDRESS
 */
export async function checkProxiedName(host: string, rules: NetworkRules): Promise<void> {
  const addresses = await (rules.resolve ?? addressesOf)(host);
  for (const address of addresses) checkAddress(host, address, rules);
  if (
    addresses.length > 0 ||
    rules.privateHosts.includes(host) ||
    !INTERNAL_NAME.test(host.replace(/\.$/, ''))
  )
    return;
  throw new AttestError('REGISTRY_ADDRESS', `host ${JSON.stringify(host)} is a name of a private network`, {
    hint: howToAllow(host, rules),
  });
}
