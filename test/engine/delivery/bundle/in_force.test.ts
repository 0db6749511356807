// SPDX-License-Identifier: Apache-2.0
// A record that binds one environment, against later versions of the Project, and against a server that is out of date.
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { credentialsDigest, digestOfAll } from '../../../../engine/config/binding.ts';
import { RELOAD_PROJECT } from '../../../../engine/config/out_of_date.ts';
import type { Project } from '../../../../engine/config/project.ts';
import { type Load, withLoad } from '../../../../engine/delivery/bundle/stale.ts';
import { type BundleOptions, later, type Made, openApprover, POLICY, PRODUCTION } from './approved.ts';
import { OBJECTS } from './objects.ts';

const hex = (digit: string): string => digit.repeat(64);
const [PROJECT, SETTINGS] = [hex('a'), hex('c')];
const shop = openApprover({ settingsDigests: { production: SETTINGS } });
const BINDING = {
  settingsDigest: { sha256: SETTINGS },
  policiesDigest: { sha256: digestOfAll([POLICY.digest]) },
};
const approversDigest = {
  sha256: digestOfAll(['bob', 'carol', 'alice'].map((name) => credentialsDigest(shop.project, name))),
};
const bound = (approval: BundleOptions['approval'], record: object = approval ?? {}): Promise<Made> =>
  shop.bundle(OBJECTS, {
    ...(approval && { approval }),
    edit: (one) => ({ ...one, ...record, approversDigest }),
  });

let good: Made;
beforeAll(async () => {
  good = await bound(BINDING);
});
afterAll(() => shop.close());

type Overrides = Parameters<typeof shop.verify>[1];
const OWN = { ...POLICY, isOwn: true } as const;
const ELSEWHERE = { digest: hex('b') };
const HERE = { ...ELSEWHERE, settingsDigests: { production: hex('d') } };
const NEW_POLICY = { policies: new Map([['production', [{ ...OWN, digest: hex('9') }]]]) };
const OTHER = 'it was decided under another Project';
const OTHER_SETTINGS = `${OTHER} with other settings`;
const OTHER_POLICY = 'it was decided without the current version of policy "baseline"';

async function refusalOf(overrides: Overrides, made = good) {
  const set = await shop.verify(made.files, { policies: new Map([['production', [OWN]]]), ...overrides });
  return set?.refusal ?? set?.startRefusal;
}
const graced = (project: Partial<Project>, remedy = ''): Partial<Project> => {
  const entries = [...remedy.matchAll(/digest: "(.+?)", until: "(.+?)"/g)];
  const grace = entries.map(([, digest = '', until = '']) => ({ digest, until }));
  return { ...project, environments: [{ ...PRODUCTION, grace }] };
};
const peopleWith = (carol: object | undefined): Partial<Project> => ({
  ...ELSEWHERE,
  people: (shop.project.people ?? []).flatMap((one) =>
    one.name !== 'carol' ? [one] : carol ? [{ ...one, ...carol }] : [],
  ),
});

describe('a record that binds its environment', () => {
  it('starts after an edit elsewhere, and after a person was added', async () => {
    const people = [...(shop.project.people ?? []), { name: 'erin', groups: ['security'] }];
    expect(await refusalOf({ project: { ...ELSEWHERE, people } })).toBeUndefined();
  });

  it('is refused under other settings, until a grace names its settings or its Project', async () => {
    const refusal = await refusalOf({ project: HERE });
    expect(refusal).toEqual({
      message: OTHER_SETTINGS,
      remedy: `approve and check the change again, or add to environment "production": grace: [{digest: "sha256:${SETTINGS}", until: "2026-11-25"}]`,
    });
    for (const digest of [SETTINGS, PROJECT])
      expect(
        await refusalOf({ project: graced(HERE, refusal?.remedy?.replace(SETTINGS, digest)) }),
      ).toBeUndefined();
  });

  it('is refused under other policies, until the printed grace is added', async () => {
    const refusal = await refusalOf(NEW_POLICY);
    expect(refusal?.message).toBe(OTHER_POLICY);
    expect(await refusalOf({ ...NEW_POLICY, project: graced(ELSEWHERE, refusal?.remedy) })).toBeUndefined();
  });

  it('needs one grace if both its settings and its policies differ', async () => {
    const { remedy } = (await refusalOf({ ...NEW_POLICY, project: HERE })) ?? {};
    expect(remedy?.match(/digest:/g)).toHaveLength(1);
    expect(await refusalOf({ ...NEW_POLICY, project: graced(HERE, remedy) })).toBeUndefined();
  });

  it('is refused if its check knew an approver by other keys or logins', async () => {
    const identities = [{ issuer: 'https://login.example', subject: '8f2c' }];
    for (const carol of [{ identities }, { keys: ['carol'] }, undefined])
      expect((await refusalOf({ project: peopleWith(carol) }))?.message).toBe(
        `${OTHER}, in which the requester or an approver has other keys or logins`,
      );
  });

  it('is refused if its check knew the requester as another person', async () => {
    const people = (shop.project.people ?? []).filter(({ name }) => name !== 'alice');
    expect((await refusalOf({ project: { ...ELSEWHERE, people } }))?.message).toBe(
      `${OTHER}, in which the requester or an approver has other keys or logins`,
    );
  });

  it('does not count an approver who has lost the role', async () => {
    expect((await refusalOf({ project: peopleWith({ groups: [] }) }))?.message).toBe(
      'its approvals do not hold: 1 of 2 as "security" by bob (by key); carol does not have the role',
    );
  });

  it('cannot use approvals that were given under other policies', async () => {
    const earlier = { ...BINDING, policiesDigest: { sha256: hex('8') } };
    const messages = [earlier, BINDING, {}].map(
      async (record) => (await refusalOf({}, await bound(earlier, record)))?.message,
    );
    expect(await Promise.all(messages)).toEqual([
      OTHER_POLICY,
      expect.stringContaining('bob approved for another version of the policies'),
      expect.stringContaining('bob approved for another version of the policies'),
    ]);
  });

  it('binds the whole Project if it was made for an earlier countersign, and still counts new approvals', async () => {
    const made = await bound(BINDING, {});
    expect(await refusalOf({}, made)).toBeUndefined();
    expect((await refusalOf({ project: ELSEWHERE }, made))?.message).toBe(`${OTHER} (sha256:${PROJECT})`);
  });

  it('binds the whole Project if one of its approvals does', async () => {
    const made = await bound(undefined, BINDING);
    expect(await refusalOf({}, made)).toBeUndefined();
    expect((await refusalOf({ project: ELSEWHERE }, made))?.message).toBe(`${OTHER} (sha256:${PROJECT})`);
  });
});

describe('a server', () => {
  const OUT_OF_DATE = ": the server's Project is out of date";
  /** A load some hours after the record was made. */
  const load = (hours: number, more: Partial<Load> = {}): Load => ({
    ...{
      timeMs: later(hours).getTime(),
      digests: [hex('b'), hex('d')],
      policies: [{ ...OWN, digest: hex('9') }],
    },
    ...more,
  });
  const OF_RECORD = { digests: [PROJECT, SETTINGS], policies: [OWN] };
  const having = (...loads: Load[]): Overrides => ({
    loads: new Map([['production', loads]]),
    now: later(2),
  });

  it.each([
    ['loaded its own before the record was made', [load(-1)], OUT_OF_DATE],
    ['has reloaded since, but never had the version of the record', [load(-1), load(1)], OUT_OF_DATE],
    ['had the version of the record before its own', [load(-1, OF_RECORD), load(1)], ''],
    ['started after the record was made', [load(1)], ''],
  ])('says who is out of date if it %s', async (_, loads, advice) => {
    expect((await refusalOf({ ...having(...loads), project: HERE }))?.message).toBe(OTHER_SETTINGS + advice);
    expect((await refusalOf({ ...having(...loads), ...NEW_POLICY }))?.message).toBe(OTHER_POLICY + advice);
  });

  it('says how to reload if it restarted with a file that is older than the record', async () => {
    const refusal = await refusalOf({
      ...having(load(1, { writtenMs: later(-1).getTime() })),
      project: HERE,
    });
    expect(refusal?.remedy?.split('; only if the server is up to date: ')).toEqual([
      RELOAD_PROJECT,
      expect.stringMatching(/^approve and check the change again/),
    ]);
  });

  it('says that it is out of date if it lacks the key of a newer record, or the role of an approver', async () => {
    for (const project of [{ ...ELSEWHERE, trust: {} }, peopleWith({ groups: [] })]) {
      expect((await refusalOf({ ...having(load(-1)), project }))?.message).toContain(OUT_OF_DATE);
      expect((await refusalOf({ ...having(load(1)), project }))?.message).not.toContain(OUT_OF_DATE);
    }
  });

  it('keeps the time of a load through a refresh that changes nothing', () => {
    expect(withLoad([load(-1)], load(1))).toEqual([load(-1)]);
    expect(withLoad([load(-1)], load(1, OF_RECORD))).toEqual([load(-1), load(1, OF_RECORD)]);
  });
});
