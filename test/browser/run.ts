// SPDX-License-Identifier: Apache-2.0
//
// The web UI and the HTML reports in a real browser:
//   npm run suite -- browser                 everything
//   npm run suite -- browser site demo       some parts: files, site, fresh, demo, organisation
// Prints one line for each check and ends with "N passed, N failed". Exit code 0, 1, or 77 without Chromium. The pictures of all pages
// are in test/browser/.build: look at them after a change of the style.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';
import { startTally, type Tally } from '../cluster/checks/tally.ts';
import { chromiumPath } from './chromium.ts';
import { checkFiles } from './files.ts';
import { checkDemo } from './site/demo.ts';
import { checkFresh } from './site/fresh.ts';
import { checkOrganisation } from './site/organisation.ts';
import { checkSite } from './site/site.ts';

/** Each part gets an empty folder. */
const PARTS: Readonly<Record<string, (browser: Browser, tally: Tally, folder: string) => Promise<void>>> = {
  files: checkFiles,
  site: checkSite,
  fresh: checkFresh,
  demo: checkDemo,
  organisation: checkOrganisation,
};

/** The lanes run at the same time, and the parts of a lane one after the other. */
const LANES = [['files', 'fresh', 'demo', 'organisation'], ['site']];

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function main(wanted: readonly string[]): Promise<number> {
  const unknown = wanted.find((name) => !Object.hasOwn(PARTS, name));
  if (unknown !== undefined) throw new Error(`"${unknown}" must be one of ${Object.keys(PARTS).join(', ')}`);
  const executablePath = chromiumPath();
  if (executablePath === undefined) {
    const isInCi = (process.env['CI'] ?? '') !== '';
    print(`${isInCi ? 'failed' : 'skipped'}: Chromium is not installed`);
    return isInCi ? 1 : 77;
  }
  const root = mkdtempSync(join(tmpdir(), 'countersign-browser-'));
  const browser = await chromium.launch({ executablePath });
  const tally = startTally(print);
  const runLane = async (names: readonly string[]): Promise<void> => {
    for (const name of names.filter((one) => wanted.length === 0 || wanted.includes(one))) {
      mkdirSync(join(root, name));
      await PARTS[name]?.(browser, tally, join(root, name)).catch((error: unknown) =>
        tally.check(`the part "${name}" runs to its end`, () => Promise.reject(error)),
      );
    }
  };
  try {
    await Promise.all(LANES.map(runLane));
  } finally {
    await browser.close();
    rmSync(root, { recursive: true, force: true, maxRetries: 3 });
  }
  print(`${tally.passed()} passed, ${tally.failed()} failed`);
  return tally.failed() === 0 ? 0 : 1;
}

process.exit(await main(process.argv.slice(2)));
