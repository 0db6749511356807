// SPDX-License-Identifier: Apache-2.0
// Names files as GitLab, GitHub and Azure DevOps know them: from the top of the repository, wherever the job runs.
import { isAbsolute, relative, resolve, sep } from 'node:path';
import type { Finding, Location } from '../../engine/index.ts';
import { type FilePosition, isRemoteName, positionToEdit } from '../../engine/location.ts';
import { isBelow, realPath, workTreeOf } from '../../engine/render/root.ts';
import { PROJECT_FILE } from '../../project/project.ts';
import type { CheckReport } from '../../reports/html/report/check_report.ts';
import type { Io } from '../io.ts';

/** Runners name their checkout in these variables. A runner without Git downloads the files, and leaves no `.git`. */
const CHECKOUTS = ['CI_PROJECT_DIR', 'GITHUB_WORKSPACE', 'BUILD_SOURCESDIRECTORY'];

/** The place of a finding for a service that requires a file. A finding without one, such as a missing approval, is at the Project. */
export function placeInRepository({ location }: Finding, project = PROJECT_FILE): FilePosition {
  const place = location && positionToEdit(location);
  return isInFile(place) ? place : { file: project, line: 1, column: 1 };
}

/** Standard input is no file, and neither is a remote chart that the command line names. */
export const isInFile = (place: FilePosition | undefined): place is FilePosition =>
  place !== undefined && place.file !== '-' && !isRemoteName(place.file);

/** The same report with paths from the top of the work tree. A file outside of every work tree keeps its path. */
export function fromTop<Report extends Pick<CheckReport, 'decision' | 'project'>>(
  report: Report,
  env: Io['env'],
): Report {
  const pathOf = pathsFromTop(env);
  const findings = report.decision.findings.map((finding) =>
    finding.location === undefined ? finding : { ...finding, location: moved(finding.location, pathOf) },
  );
  return {
    ...report,
    decision: { ...report.decision, findings },
    project: pathOf(report.project ?? PROJECT_FILE),
  };
}

function moved(location: Location, pathOf: (file: string) => string): Location {
  const { file, source, decidedBy } = location;
  return {
    ...location,
    file: pathOf(file),
    ...(source !== undefined && { source: pathOf(source) }),
    ...(decidedBy !== undefined && { decidedBy: { ...decidedBy, file: pathOf(decidedBy.file) } }),
  };
}

function pathsFromTop(env: Io['env']): (file: string) => string {
  const own = workTreeOf('.');
  const checkouts = CHECKOUTS.flatMap((name) => env[name] || []).map(realPath);
  const find = (file: string): string => {
    // Git knows a file by its real path. The path of a link counts only if the link leads out of the work tree.
    for (const path of [realPath(file), resolve(file)]) {
      const contains = (top: string | undefined): boolean => top !== undefined && isBelow(path, top);
      const top = contains(own) ? own : (workTreeOf(path) ?? checkouts.find(contains));
      const inner = top === undefined ? undefined : relative(top, path);
      if (inner !== undefined && !isAbsolute(inner)) return inner.replaceAll(sep, '/') || '.';
    }
    return file;
  };
  const known = new Map([['-', '-']]);
  return (file) => {
    const path = known.get(file) ?? (isRemoteName(file) ? file : find(file));
    known.set(file, path);
    return path;
  };
}
