/** Tries the playground as a new user does: from the npm tarball, outside the checkout and without root. */
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { Session } from '@holdfast/playground/test/session.js';
import { chromium } from 'playwright-core';
import { packagesOf } from '@holdfast/harness/builds.js';
import t from 'tap';
import { NpmProject } from './npm-project.ts';

const AS_USER =
  process.getuid?.() === 0 ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : [];

async function installTarball(project: NpmProject): Promise<void> {
  const tarballs = await packagesOf('npm');
  project.install(
    tarballs.filter((path) => /holdfast-\d[^/]*\.tgz$/.test(path)),
    ['--offline'],
  );
  chmodSync(project.folder, 0o755);
}

void t.test(
  'the dashboard shows the failover of the PostgreSQL example',
  { timeout: 600_000, skip: missing({ packages: ['chromium'] }) },
  async (t) => {
    const project = new NpmProject();
    t.teardown(() => {
      project.remove();
    });
    await installTarball(project);
    const holdfast = join(project.folder, 'node_modules/.bin/holdfast');
    const example = join(project.folder, 'node_modules/holdfast/examples/postgres/cluster.crm');
    const startedAt = performance.now();
    const session = new Session(t, [...AS_USER, holdfast, 'playground', '--cib', example], {
      HOME: '/nonexistent',
    });
    await session.see(/Dashboards/);
    t.comment(
      `started in ${Math.round(performance.now() - startedAt)} ms; the target on an idle machine is 10 s`,
    );
    session.child.stdin.write('id; crm status\n');
    const primary = await session.see(/\* Promoted: \[ (\w+) \]/);
    const standby = primary === 'haone' ? 'hatwo' : 'haone';
    t.notMatch(session.output, 'uid=0');
    t.match(session.output, 'Failover: ready');

    const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
    t.teardown(() => browser.close());
    const page = await browser.newPage({ ignoreHTTPSErrors: true });
    await page.goto(await session.see(new RegExp(`${standby}: (https:\\S+)`)));
    page.setDefaultTimeout(90_000);
    await page.locator('summary', { hasText: 'Resources' }).click();
    await page.getByTitle(`Promoted on ${primary}`, { exact: true }).first().waitFor();
    const takeover = page.getByTitle(`Promoted on ${standby}`, { exact: true });
    t.equal(await takeover.count(), 0);
    session.child.stdin.write(`unplug ${primary}\n`);
    await takeover.first().waitFor();
    await page.getByText(`${primary} is offline`).first().waitFor();
    t.equal(await session.finish(`expect 'db-address.*Started ${standby}' crm status`), '');
  },
);
