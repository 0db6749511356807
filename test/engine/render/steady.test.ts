// SPDX-License-Identifier: Apache-2.0
// The program tells what a rendering depends on. Only one that depends on more than its request is repeated.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { afterAll, describe, expect, it } from '@jest/globals';
import type { RenderResponse } from '../../../engine/render/program.ts';
import { sendRequest } from '../../../engine/render/run.ts';
import { openRenderPool } from '../../../engine/render/thread.ts';
import { chartOf, frame } from './place.ts';

const pool = openRenderPool(frame);
afterAll(() => pool.close());

const VALUES = { 'values.yaml': 'now: {a: {keys: 1}, b: {}}\ntext: "{{ uuidv4 }}"\na: 97\n' };

function render(text: string): Promise<RenderResponse> {
  const files = { ...chartOf(`kind: A\ntext: |\n  ${text}\n`), ...VALUES };
  const parts = Object.entries(files).map(([path, content]) => ({ path, bytes: Buffer.from(content) }));
  const helm = { release: 'r', namespace: 'n', values: [] };
  return pool.run((thread) => sendRequest(thread, { parts, helm }, frame.now));
}

describe('a template', () => {
  it.each([
    ['{{ .Release.Name | trunc 63 | quote }}', 'nothing'],
    ['{{ range $name, $value := .Values.now }}{{ $value.keys | default "uuidv4" }}{{ end }}', 'nothing'],
    ['{{/* uses now */}}now: true', 'nothing'],
    ['{{ if not .Values.a }}{{ randAlphaNum 5 }}{{ end }}', 'nothing'],
    ['{{ tpl "{{ .Values.a }}" . }}', 'nothing'],
    ['{{ now | date "2006" }}', 'clock'],
    ['{{ date "2006" "no time" }}{{ randInt 1 9 }}', 'clock'],
    ['{{ randAlphaNum 5 }}', 'chance'],
    ['{{ .Values.password | default (randAlphaNum 5) }}', 'chance'],
    ['{{ tpl .Values.text . }}', 'chance'],
    ['{{ keys .Values.now | join "," }}', 'chance'],
    ['{{ (genCA "a" 1).Cert | b64enc }}', 'chance'],
  ])('%s depends on %s', async (text, wanted) => {
    const { dependsOn, error } = await render(text);
    expect({ dependsOn, error }).toEqual({ dependsOn: wanted, error: undefined });
  });

  it('gets a new key for each certificate, and one that its authority has signed', async () => {
    const text = `{{ $ca := genCA "ca" 1 }}{{ $web := genSignedCert "web" nil nil 1 $ca }}{{ toJson (list $ca $web) }}`;
    const printed = Buffer.from((await render(text)).stream).toString();
    const [ca, web] = JSON.parse(printed.slice(printed.indexOf('[{')));
    const certificate = new X509Certificate(web.Cert);
    expect([
      certificate.verify(new X509Certificate(ca.Cert).publicKey),
      certificate.checkPrivateKey(createPrivateKey(web.Key)),
      web.Key === ca.Key,
    ]).toEqual([true, true, false]);
  });
});
