// SPDX-License-Identifier: Apache-2.0
import { afterEach, describe, expect, it } from '@jest/globals';
import { deploymentsSection } from '../../../ui/deployments/index.ts';
import { ADDRESSES } from '../../../ui/site/index.ts';
import { bodyOf, visit, visitorWith, wordsOf } from '../site.ts';
import { admission, ago, bundleOf, type Checked, check, closeWorlds, openWorld, PENDING } from './world.ts';

afterEach(closeWorlds);

const pageOf = ({ environment, set }: Checked): string => ADDRESSES.change(environment, set);

describe('the deployment pages', () => {
  it('say where a change waits, why, and who can unblock it', async () => {
    const waiting = check('2', 1, PENDING);
    const { get } = await openWorld({ records: [waiting] });
    expect(wordsOf(await get('/ui/deployments'))).toContain(
      '1 change waits for approval web 2 in production has waited since 16 Dec 2026, 14:30 UTC. It needs 2 approvals as security. Ask bob or carol.',
    );
    const page = await get(pageOf(waiting));
    for (const text of [
      'web 2 waits for approval in production',
      'It needs 2 approvals as security. Ask bob or carol.',
      'alice security Cannot: requested the change',
      'Deployment shop/web',
      'registry.example/web:2',
    ])
      expect(wordsOf(page)).toContain(text);
    expect(bodyOf(page)).toContain(`href="${ADDRESSES.decision(waiting.id)}"`);
    const invited = await Promise.all(
      ['bob', 'alice'].map(async (person) => wordsOf(await get(pageOf(waiting), visitorWith({ person })))),
    );
    expect(invited.map((words) => words.includes('You can approve it.'))).toEqual([true, false]);
  });

  it('do not wait for the running changes of a large ledger, and say so', async () => {
    const { site } = await openWorld({ records: [check('1', 1)] });
    const section = deploymentsSection({
      ...site,
      records: { ...site.records, progress: () => ({ done: 9000, total: 9000 }) },
      changes: { ...site.changes, running: () => new Promise(() => undefined) },
    });
    expect(wordsOf(await visit(section, '/ui/deployments/production'))).toContain(
      'Changes that run One for each application. They are still being read.',
    );
    await section.close?.();
  });

  it('name the rules of a denial, the denials of the webhook, and a refused change bundle', async () => {
    const [denied, released] = [
      check('1', 1, { environment: 'dev', failed: ['pod.privileged'] }),
      check('2', 0.5),
    ];
    const bundles = [
      bundleOf(check('3', 0.4), {
        refusal: { message: 'no trusted key signed it', remedy: 'sign it again' },
      }),
    ];
    const { get, add } = await openWorld({
      records: [
        denied,
        released,
        admission('2', 0.3, { environment: 'production', failed: ['delivery.candidates'] }),
      ],
      bundles,
    });
    expect(wordsOf(await get('/ui/deployments/dev'))).toContain(
      'web 1 is blocked web 1. It was denied by pod.privileged.',
    );
    expect(wordsOf(await get(pageOf(denied)))).toContain(
      'Deployment shop/web 1 finding About the whole object Not met: Containers are not privileged high pod.privileged About this rule · Ask for a waiver',
    );
    expect(wordsOf(await get('/ui/deployments/production'))).toMatch(
      /The webhook refuses 1 change bundle.* No trusted key signed it Sign it again/,
    );
    expect(wordsOf(await get(pageOf(released)))).toMatch(
      /The webhook has denied 1 object of it.* Deployment shop\/web delivery.candidates alice/,
    );
    await add(admission('2', 0.2, { environment: 'production' }));
    expect(wordsOf(await get(pageOf(released)))).not.toContain('has denied');
  });

  it('show nothing outside the scope, and refuse malformed parameters', async () => {
    const hidden = check('2', 1, PENDING);
    const { get } = await openWorld({ records: [hidden] });
    const visitor = visitorWith({ scope: ['dev'] });
    for (const address of ['/ui/deployments', '/ui/deployments?format=csv', '/v1/deployments'])
      expect(bodyOf(await get(address, visitor))).not.toMatch(/production|web 2/);
    const missing = [
      '/ui/deployments/production',
      '/ui/deployments/nowhere',
      pageOf(hidden),
      pageOf({ ...hidden, environment: 'dev' }),
      '/ui/deployments/dev/changes/x',
      '/ui/deployments/production/workloads',
      '/v1/deployments?environment=production',
    ];
    for (const address of missing)
      await expect(get(address, visitor)).rejects.toMatchObject({ code: 'UI_NOT_FOUND' });
    for (const query of [
      'stages=applied',
      'stage=done',
      'limit=0',
      'limit=501',
      'before=yesterday',
      'project=a&project=b',
    ])
      await expect(get(`/v1/deployments?${query}`)).rejects.toMatchObject({ code: 'UI_REQUEST' });
  });

  it('keep untrusted text as text, also without a Project', async () => {
    const hostile = check('1', 1, {
      environment: 'a/<i>',
      application: '=cmd()<script>',
      requester: '"><img>',
      object: 'apps/Deployment/shop/<u>',
    });
    const { get } = await openWorld({ project: undefined, records: [hostile] });
    for (const address of [
      '/ui/deployments?project=%3Cscript%3E',
      ADDRESSES.deployments('a/<i>'),
      pageOf(hostile),
    ])
      expect(bodyOf(await get(address))).not.toMatch(/<(?:script|img|u|i)>/);
    expect(wordsOf(await get(pageOf(hostile)))).toContain(
      '=cmd()&lt;script&gt; 1 is released in a/&lt;i&gt;',
    );
    expect(bodyOf(await get('/v1/deployments?format=csv')).split('\r\n')[1]).toMatch(
      /^'=cmd\(\)<script> 1,a\/<i>,'=cmd/,
    );
  });

  it('say what to do while they are empty, and never say that nothing waits while the ledger is unread', async () => {
    const { get, site } = await openWorld();
    const words = wordsOf(await get('/ui/deployments/production'));
    for (const text of [
      'No change waits for approval',
      'countersign check deploy --env production',
      'Start it with --in-cluster',
    ])
      expect(words).toContain(text);
    const unread = deploymentsSection({
      ...site,
      records: { ...site.records, progress: () => ({ done: 0, total: 5_000 }) },
    });
    expect(wordsOf(await visit(unread, '/ui/deployments'))).toMatch(
      /^Deployments The list of changes is incomplete(?!.*No change waits)/,
    );
    expect(bodyOf(await visit(unread, '/v1/deployments'))).toBe(
      '{"deployments":[],"incomplete":"the ledger has not been read completely"}',
    );
    await expect(visit(unread, '/v1/deployments?format=csv')).rejects.toMatchObject({
      code: 'UI_UNAVAILABLE',
    });
  });
});

it('GET /v1/deployments answers with JSON and CSV, page by page', async () => {
  const waiting = check('2', 1, { ...PENDING, repository: 'shop/web' });
  const { get } = await openWorld({ records: [check('1', 2, { environment: 'dev' }), waiting] });
  expect(JSON.parse(bodyOf(await get('/v1/deployments?limit=1')))).toEqual({
    deployments: [
      {
        ...{
          environment: 'production',
          set: waiting.set,
          name: 'web 2',
          application: 'web',
          project: 'shop/web',
          group: 'shop',
          team: 'shop',
        },
        ...{
          requester: 'alice',
          decision: waiting.id,
          since: ago(1),
          stage: 'waiting',
          note: 'It needs 2 approvals as security.',
        },
        way: [{ step: 'checked', text: 'checked', time: ago(1), by: 'alice' }],
        approvals: {
          state: 'waiting',
          roles: [{ role: 'security', count: 2, given: [], able: ['bob', 'carol'] }],
        },
        ...{ objects: 1, images: ['registry.example/web:2'], page: pageOf(waiting) },
      },
    ],
    next: '1-',
  });
  const next = '/v1/deployments?limit=1&before=1-&format=csv';
  expect(await get('/v1/deployments?limit=1&format=csv')).toMatchObject({ kind: 'csv', next });
  expect(bodyOf(await get(next))).toMatch(
    /^Change,Environment,Project,.*\r\nweb 1,dev,web,security,shop,released,.*\r\n$/,
  );
});
