/** `npm run screenshot`: regenerates the manual's picture of the dashboard from the demonstration's cluster. */
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import { SERVICE_PORT } from './corosync-conf.ts';
import { PROJECT_DIRECTORY } from './paths.ts';

const DIRECTORY = join(PROJECT_DIRECTORY, '.demo-screenshot');
const PICTURE = join(PROJECT_DIRECTORY, 'docs/dashboard.png');

function demo(...words: readonly string[]): string {
  const directory = ['--folder', DIRECTORY];
  return execFileSync(
    process.execPath,
    [join(import.meta.dirname, 'main.js'), ...directory, ...words],
    { encoding: 'utf8' },
  );
}

const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
try {
  // A login on hatwo would end with its power cycle.
  const [link = ''] = /(?<=haone: )https:\S+/.exec(demo('--keep', '--plain', '--steps', '2')) ?? [];
  const till = `tcp://${new URL(link).hostname.replace(/\d+$/, '100')}:${SERVICE_PORT}`;
  // The command returns before its own node is power-cycled, which is the last step.
  spawnSync(join(DIRECTORY, 'bin/hatwo'), [
    ...'crm cluster rehearse --power-cycle --yes --check'.split(' '),
    till,
  ]);
  const page = await browser.newPage({
    ignoreHTTPSErrors: true,
    viewport: { width: 1200, height: 600 },
  });
  await page.goto(link);
  await page.locator('.verdict.ok').waitFor({ timeout: 120_000 });
  await page.screenshot({ path: PICTURE, fullPage: true });
  process.stdout.write(`${PICTURE}\n`);
} finally {
  await browser.close();
  demo('--stop');
}
