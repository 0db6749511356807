// SPDX-License-Identifier: Apache-2.0
// The parts of `deploy` that need neither a server nor a cluster.
import { describe, expect, it } from '@jest/globals';
import { parseCommand } from '../../../cli/args.ts';
import { approvalLines } from '../../../cli/deploy/approvals.ts';
import { deploy } from '../../../cli/deploy/deploy.ts';
import { applicationOf } from '../../../cli/deploy/flags.ts';
import { refuseTwin } from '../../../cli/deploy/helm/twin.ts';
import { linksOf } from '../../../cli/deploy/links.ts';
import { inApplyOrder, withEncodedSecrets, withLiveValues } from '../../../cli/deploy/objects.ts';
import { ownFolder } from '../../../cli/deploy/record.ts';
import { refuseOtherDeletes } from '../../../cli/deploy/remove.ts';

const SECRET = '/Secret/shop/mail';
const secret = (fields: object) =>
  new Map([[SECRET, Buffer.from(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', ...fields }))]]);

describe('the folder of a deployed change', () => {
  it('is another one if the same id holds the record of another environment', () => {
    const taken = `${import.meta.dirname}/../../released/format-2/change`;
    expect([
      ownFolder(taken, 'production'),
      ownFolder(taken, 'pay/review/*'),
      ownFolder('free', 'staging'),
    ]).toEqual([taken, `${taken}-pay%2Freview%2F%2A`, 'free']);
  });
});

describe('the command line of deploy', () => {
  it.each([
    ['chart --release web --application shop', 'shop'],
    ['chart --release web', 'web'],
    ['deploy/mail/', 'mail'],
    ['mail.yaml -- kubectl apply -f -', 'mail'],
    ['web-shop-1.2.3.tgz', 'web-shop'],
  ])('%s names the application %s', (line, name) => {
    expect(applicationOf(parseCommand(deploy, line.split(' ')))).toBe(name);
  });

  it.each(['-', 'a b', '--rollback'])('%s names no application', (line) => {
    expect(() => applicationOf(parseCommand(deploy, line.split(' ')))).toThrow(
      'the application needs a name',
    );
  });

  it('leaves the flags after -- to the command', () => {
    const { positionals, command } = parseCommand(deploy, ['web', '--', 'kubectl', '--rollback', '--', '-f']);
    expect({ positionals, command }).toEqual({
      positionals: ['web'],
      command: ['kubectl', '--rollback', '--', '-f'],
    });
  });
});

describe('a new release without --release', () => {
  const beside = (chart: string) =>
    refuseTwin(
      {
        name: 'shop',
        helm: async () => ({
          isSuccess: true,
          out: JSON.stringify([{ name: 'web', chart }]),
          err: '',
          end: '',
        }),
      },
      { bytes: Buffer.from('# Source: shop/templates/web.yaml') },
    );

  it('is refused if the chart runs under another name', () =>
    expect(beside('shop-0.1.0-rc.1')).rejects.toMatchObject({
      message: 'this chart already runs as "web", and --release is missing',
      hint: 'add --release web to change what runs, or --release shop to install a second copy',
    }));

  it('is accepted beside another chart', () => expect(beside('shop-mail-0.1.0')).resolves.toBeUndefined());
});

describe('the links of a change', () => {
  it('come from the variables of GitLab, without a credential', () => {
    const url = 'https://git.shop.example/shop/web';
    const env = {
      ...{
        CI_PROJECT_URL: url,
        CI_COMMIT_SHA: 'abc',
        CI_PIPELINE_URL: 'https://job:token@git.shop.example/p/7?key=1',
      },
      ...{ CI_MERGE_REQUEST_PROJECT_URL: url, CI_MERGE_REQUEST_IID: '42' },
    };
    expect(linksOf(env, undefined)).toEqual({
      commit: `${url}/-/commit/abc`,
      mergeRequest: `${url}/-/merge_requests/42`,
      pipeline: 'https://git.shop.example/p/7',
    });
  });

  it('come from the variables of GitHub, and a branch has no pull request', () => {
    const env = {
      GITHUB_SERVER_URL: 'https://hub.example',
      GITHUB_REPOSITORY: 'shop/web',
      GITHUB_SHA: 'abc',
      GITHUB_RUN_ID: '7',
    };
    const links = {
      commit: 'https://hub.example/shop/web/commit/abc',
      pipeline: 'https://hub.example/shop/web/actions/runs/7',
    };
    expect(linksOf({ ...env, GITHUB_REF: 'refs/heads/main' }, undefined)).toEqual(links);
    expect(linksOf({ ...env, GITHUB_REF: 'refs/pull/42/merge' }, undefined)).toEqual({
      ...links,
      mergeRequest: 'https://hub.example/shop/web/pull/42',
    });
  });

  it('are left out if they do not use https', () => {
    expect(
      linksOf({ CI_PROJECT_URL: 'http://git.shop.example/web', CI_COMMIT_SHA: 'abc' }, undefined),
    ).toEqual({});
  });
});

describe('objects that deploy applies', () => {
  it('begin with namespaces and definitions, and end with webhooks', () => {
    const ids = [
      '/Namespace//shop',
      'apiextensions.k8s.io/CustomResourceDefinition//things.shop.example',
      SECRET,
      'apps/Deployment/shop/web',
      'shop.example/Thing/shop/one',
      'admissionregistration.k8s.io/ValidatingWebhookConfiguration//things',
    ];
    expect(inApplyOrder(ids.toReversed())).toEqual(ids);
  });

  it('have all values of a Secret in data', () => {
    const encoded = withEncodedSecrets(
      secret({ data: { a: 'YQ==', b: 'YQ==' }, stringData: { b: 'b' } }),
    ).get(SECRET);
    expect(JSON.parse(Buffer.from(encoded ?? []).toString()).data).toEqual({ a: 'YQ==', b: 'Yg==' });
  });

  it('never replace the value of a Secret with an encrypted or an unknown one', async () => {
    const value = 'ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]';
    expect(() => withEncodedSecrets(secret({ stringData: { a: value } }))).toThrow(
      'Secret shop/mail is encrypted',
    );
    await expect(withLiveValues(secret({ data: ['a'] }), undefined)).rejects.toThrow(
      'the earlier value of data.a in Secret shop/mail is unknown',
    );
  });
});

it('a removal stops if Helm would delete an object that runs and is not in the change', async () => {
  const [running, empty] = [{ read: async () => ({}) }, { read: async () => undefined }];
  await expect(refuseOtherDeletes(secret({}), [], running)).rejects.toThrow(
    'Helm would delete other objects',
  );
  await refuseOtherDeletes(secret({}), [SECRET], running);
  await refuseOtherDeletes(secret({}), [], empty);
  await refuseOtherDeletes(
    secret({ metadata: { annotations: { 'helm.sh/resource-policy': 'keep' } } }),
    [],
    running,
  );
});

it('deploy says for each role who is missing', () => {
  const approvals = [
    { role: 'security', count: 2, approvedBy: ['bob'], missing: ['carol', 'dave'] },
    { role: 'owner', count: 1, approvedBy: ['erin'], missing: [] },
  ];
  expect(approvalLines({ approvals })).toEqual([
    'security: 1 of 2 approvals, by bob; waiting for 1 of carol, dave',
    'owner: 1 of 1 approvals, by erin',
  ]);
});
