// SPDX-License-Identifier: Apache-2.0
// The key `people[].ssh` of the Project.
import { parseSshKey, type SshKey } from '../../attest/ssh/index.ts';
import type { PeopleSettings, Person } from './people.ts';

/** The person who owns this SSH key, if any. */
export const personOfSshKey = ({ people = [] }: PeopleSettings, key: SshKey): Person | undefined =>
  people.find(({ ssh = [] }) => ssh.some((line) => parseSshKey(line).line === key.line));
