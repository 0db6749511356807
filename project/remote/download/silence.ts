// SPDX-License-Identifier: Apache-2.0
// A firewall that drops packets lets each download wait for its limit. So a silent host is asked once, and a silent network is given up.
import { messageOf } from '../../../base/error.ts';
import { failed } from './access.ts';

/** The words with which the HTTP client and Git's runner report silence. */
const SILENT = /\bno answer within \d+ ms/;
/** This many silent hosts, and no answer from any other, show that the network is closed. */
const HOSTS_MAX = 3;

const NETWORK_HINT = 'check the network, and set HTTPS_PROXY if it requires a proxy';

/** Returns a function that runs the download of an address, unless that would only wait again. It warns once, at the first silence. */
export function unlessSilent(
  warn: (text: string) => void,
): <T>(address: string, download: () => Promise<T>) => Promise<T> {
  const silent = new Set<string>();
  let isAnswered = false;
  return async (address, download) => {
    const host = URL.parse(address)?.host || (/^(?:[^@/]*@)?([^:/]*)/.exec(address)?.[1] ?? '');
    if (silent.has(host)) throw failed(`${JSON.stringify(host)} does not answer`, NETWORK_HINT);
    if (!isAnswered && silent.size >= HOSTS_MAX)
      throw failed('it was not tried, because the network does not answer', NETWORK_HINT);
    try {
      const result = await download();
      isAnswered = true;
      return result;
    } catch (error) {
      if (!SILENT.test(messageOf(error))) throw error;
      if (silent.size === 0)
        warn(`gave up on ${JSON.stringify(host)}, which does not answer: ${NETWORK_HINT}`);
      silent.add(host);
      throw error;
    }
  };
}
