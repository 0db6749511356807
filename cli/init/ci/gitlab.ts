// SPDX-License-Identifier: Apache-2.0
// The files that `init --ci gitlab` writes.
import { npmAddress } from '../../../project/source.ts';
import { inputLines, type Job, type JobRequest } from './job.ts';

const TEMPLATE = '.gitlab/countersign.yml';
const PIPELINE = '.gitlab-ci.yml';

/**
 * Our job makes GitLab start merge request pipelines, which alone decide about a merge. These rules put the user's other jobs into them
 * too.
 */
const WORKFLOW = `# All jobs run in the pipeline of a merge request, because only that pipeline decides whether it can be merged.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_OPEN_MERGE_REQUESTS
      when: never
    - when: always
`;

/** The template of the component, and a pipeline that includes it. */
export function gitlabJob({ scopes, source, template, existing }: JobRequest): Job {
  const jobs = scopes.flatMap((scope) => [
    `  - local: ${TEMPLATE}`,
    ...inputLines(scope, source && npmAddress(source), 'inputs', '    ', {
      'job-name': scope.environment && `countersign-${scope.environment}`,
    }),
  ]);
  const include = ['include:', ...jobs, ''].join('\n');
  const pipeline = existing(PIPELINE);
  const hasWorkflow = /^workflow\s*:/m.test(pipeline ?? '');
  const note = hasWorkflow
    ? 'the job runs in every pipeline that your workflow: rules create, merge request pipelines included'
    : 'the job also runs in merge request pipelines, which alone decide about a merge: add the workflow too, or your other jobs are missing there; jobs with rules or only must allow merge requests';
  return {
    own: [{ path: TEMPLATE, text: template('gitlab/templates/check.yml') }],
    entry: { path: PIPELINE, text: `${include}${WORKFLOW}` },
    addition: hasWorkflow ? include : `${include}${WORKFLOW}`,
    variablePlace: 'under Settings > CI/CD > Variables, without "Protect variable"',
    notes: pipeline === undefined ? [] : [note],
  };
}
