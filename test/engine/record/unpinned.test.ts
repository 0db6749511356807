// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from '@jest/globals';
import { fitsUnpinned, isUnnamedTest } from '../../../engine/record/unpinned.ts';
import { documentOf } from '../evaluate/stubs.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
const pem = (label: string): string => `-----BEGIN ${label}-----\nQUJD\n-----END ${label}-----\n`;

describe('an unpinned value', () => {
  const SERVICE = { apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService' };
  const CERTIFICATE = pem('CERTIFICATE');

  it.each<[string, unknown, boolean]>([
    ['checksum/config', 'abcdef01', true],
    ['checksum/config', 'sha256:abcdef01\n', true],
    ['checksum/config', 'unconfined', false],
    ['checksum/config', 12_345_678, false],
    ['config', 'abcdef01', false],
    ['container.apparmor.security.beta.kubernetes.io/checksum', 'abcdef01', false],
  ])('in the annotation %s may be %j: %s', (key, value, fits) => {
    expect(fitsUnpinned(SERVICE, ['metadata', 'annotations', key], value)).toBe(fits);
  });

  it.each([
    ['one certificate', base64(CERTIFICATE), true],
    ['two certificates', base64(CERTIFICATE + CERTIFICATE), true],
    ['a certificate and a key', base64(CERTIFICATE + pem('PRIVATE KEY')), false],
    ['a certificate with a character outside of base64', `!${base64(CERTIFICATE)}`, false],
    ['a digest', 'abcdef01', false],
  ])('in a caBundle is checked for its form: %s', (_, value, fits) => {
    expect(fitsUnpinned(SERVICE, ['spec', 'caBundle'], value)).toBe(fits);
  });

  it('is refused in a caBundle at another path or of another kind', () => {
    const custom = { ...SERVICE, apiVersion: 'shop.example/v1' };
    expect(fitsUnpinned(SERVICE, ['status', 'caBundle'], base64(CERTIFICATE))).toBe(false);
    expect(fitsUnpinned(custom, ['spec', 'caBundle'], base64(CERTIFICATE))).toBe(false);
  });
});

describe('a hook', () => {
  it.each([
    ['probe-%random%', 'test', true],
    ['probe-%random%', 'test-success, test-failure', true],
    ['probe-%random%', 'test,pre-install', false],
    ['probe-%random%', undefined, false],
    ['probe', 'test', false],
  ])('named %s for the events %s is an unnamed test: %s', (name, hook, isUnnamed) => {
    const annotations = hook === undefined ? {} : { 'helm.sh/hook': hook };
    const pod = documentOf({ apiVersion: 'v1', kind: 'Pod', metadata: { name, annotations } });
    expect(isUnnamedTest(pod)).toBe(isUnnamed);
  });
});
