// SPDX-License-Identifier: Apache-2.0
// Writes the compliance report as OSCAL assessment results, NIST's exchange format for audit tools. Each environment is one result, with an
// observation and a finding for each control.

import { hash } from 'node:crypto';
import { jsonText } from '../../base/escape/json.ts';
import { oneLine } from '../../base/escape/log.ts';
import { markdownText } from '../../base/escape/markdown.ts';
import type { Assessment, ControlAssessment, EnvironmentAssessment } from '../html/controls/assessment.ts';
import { liftText } from '../html/controls/assessment.ts';
import { environmentName, missingIn, tallyOf, UNRECORDED } from '../html/controls/words.ts';
import { countedText } from '../html/report/exemptions.ts';

const NAMESPACE = 'https://countersign.dev/ns/oscal';
/** The UUID that RFC 9562 defines as the namespace for URLs. `uuidOf` derives every id from it and a name. */
const URL_UUID = Buffer.from('6ba7b8119dad11d180b400c04fd430c8', 'hex');

/** Returns the OSCAL document as JSON. All UUIDs are derived from `seed`, so the same assessment at the same time gives the same text. */
export function controlsOscal(assessment: Assessment, now: Date): string {
  const { framework, from, to, environments } = assessment;
  const time = now.toISOString();
  const seed = hash('sha256', JSON.stringify([framework.name, from, to, environments, time]));
  const limits = [...framework.notCovered.map(({ title }) => title), UNRECORDED];
  const description = `Countersign verifies the signed deployment decisions of the period and compares them with each control. Not covered: ${markdownText(limits.join('; '))}.`;
  // OSCAL results must refer to an assessment plan (`import-ap`). A short description, embedded in the document, serves as that plan.
  const plan = {
    uuid: uuidOf(`${seed}/plan`),
    title: 'Assessment plan',
    description,
    base64: { 'media-type': 'text/markdown', value: Buffer.from(description).toString('base64') },
  };
  const results = {
    uuid: uuidOf(seed),
    metadata: {
      title: `Controls of ${markdownText(framework.title)}`,
      'last-modified': time,
      version: time,
      'oscal-version': '1.2.3',
      props: propsOf({ framework: framework.name }),
    },
    'import-ap': { href: `#${plan.uuid}` },
    results: environments.map((one, index) => ({
      ...resultOf(one, `${seed}/${index}`, time),
      start: from,
      end: to,
    })),
    'back-matter': { resources: [plan] },
  };
  return `${jsonText({ 'assessment-results': results }, 2)}\n`;
}

function resultOf(assessed: EnvironmentAssessment, seed: string, time: string): object {
  const { project, environment, decisions, controls, coverageGaps = [], lifts = [] } = assessed;
  // A finding is either satisfied or not satisfied, so a control that is not applicable has only its observation.
  const findings = controls
    .filter(({ status }) => status !== 'not applicable')
    .map((control) => findingOf(control, seed));
  return {
    uuid: uuidOf(seed),
    title: markdownText(environmentName(assessed)),
    description: [
      tallyOf(controls),
      ...coverageGaps.map((gap) => `Coverage gap: ${markdownText(gap)}`),
      ...lifts.map((lift) => markdownText(liftText(lift))),
    ].join('. '),
    props: propsOf({ project, environment, decisions }),
    'reviewed-controls': {
      'control-selections': [
        { 'include-controls': controls.map(({ id }) => ({ 'control-id': tokenOf(id) })) },
      ],
    },
    observations: controls.map((control) => observationOf(control, seed, time)),
    ...(findings.length === 0 ? {} : { findings }),
  };
}

function observationOf(control: ControlAssessment, seed: string, collected: string): object {
  const { id, status, judged, denials, waivers, letThrough, notCovered } = control;
  return {
    uuid: uuidOf(`${seed}/observation/${id}`),
    title: titleOf(control),
    description: markdownText(control.reason),
    props: [
      ...propsOf({ control: id, status, objects: judged, denials, waivers, 'let-through': letThrough }),
      ...control.rules.flatMap(({ code, isUsed }) => propsOf({ [isUsed ? 'rule' : 'unused-rule']: code })),
      ...control.evidence.flatMap(({ title }) => propsOf({ 'required-evidence': title })),
      ...missingIn(control).flatMap((text) => propsOf({ 'missing-evidence': text })),
      ...control.processes.flatMap(({ name }) => propsOf({ process: name })),
      ...(control.exemptions ?? []).flatMap((one) => propsOf({ exemption: countedText(one) })),
      ...control.causes.flatMap((decision) => propsOf({ decision })),
    ],
    methods: ['TEST'],
    collected,
    ...(notCovered === undefined ? {} : { remarks: `Not covered: ${markdownText(notCovered)}` }),
  };
}

const findingOf = (control: ControlAssessment, seed: string): object => ({
  uuid: uuidOf(`${seed}/finding/${control.id}`),
  title: titleOf(control),
  description: markdownText(control.reason),
  target: {
    type: 'objective-id',
    'target-id': `${tokenOf(control.id)}_obj`,
    status: { state: control.status === 'covered' ? 'satisfied' : 'not-satisfied' },
  },
  'related-observations': [{ 'observation-uuid': uuidOf(`${seed}/observation/${control.id}`) }],
});

const titleOf = ({ id, title }: ControlAssessment): string => markdownText(`${id}: ${title}`);

/** OSCAL allows neither empty values nor spaces around a value. */
const propsOf = (values: Readonly<Record<string, string | number | undefined>>): readonly object[] =>
  Object.entries(values)
    .map(([name, value = '']) => ({ name, ns: NAMESPACE, value: oneLine(`${value}`).trim() }))
    .filter(({ value }) => value !== '');

/** An id as NIST's catalogues write it: `AC-6(1)` is `ac-6.1`. A token must begin with a letter or an underscore. */
const tokenOf = (id: string): string =>
  id
    .toLowerCase()
    .replace(/\((\w+)\)/g, '.$1')
    .replace(/[^\p{L}\p{N}._-]/gu, '-')
    .replace(/^(?!\p{L})/u, '_');

/** A UUID of version 5 (RFC 9562, section 5.5). */
function uuidOf(name: string): string {
  const bytes = hash('sha1', Buffer.concat([URL_UUID, Buffer.from(`${NAMESPACE}/${name}`)]), 'buffer');
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x50, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString('hex', 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
