/** Tests in Chromium how the dashboard copes with restarts, lost connections and ordinary slips. */
import { randomInt } from 'node:crypto';
import { missing } from '@holdfast/base/test/needs.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { chromium } from 'playwright-core';
import t from 'tap';
import { look, PHONE } from './support/screens.ts';

const CONFIGURATION = `property stonith-enabled=false
primitive shop ocf:holdfast:dummy op monitor interval=5s
commit
`;

void t.test('the dashboard', { skip: missing({ packages: ['chromium'] }) }, async (t) => {
  const cluster = clusterFor(t);
  await cluster.start();
  const haone = cluster.node('haone');
  t.match(await haone.crm('--force --wait configure', CONFIGURATION), { code: 0 });
  const port = randomInt(20_000, 30_000);
  t.match(await haone.crm(`web enable --port ${port} --without-metrics`), { code: 0 });
  t.teardown(() => haone.crm('web disable'));
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
  t.teardown(() => browser.close());
  const logIn = async (option = '--write') => {
    const page = await browser.newPage({ ignoreHTTPSErrors: true, viewport: PHONE });
    const link = (await haone.crm(`web login ${option}`)).out.trim();
    await page.goto(link);
    await page.locator('.service').waitFor();
    const open = (path: string) => page.goto(`https://127.0.0.1:${port}/#/${path}`);
    const button = (name: string) => page.getByRole('button', { name, exact: true });
    return { page, link, open, button };
  };

  await t.test('a double click on Run leaves the result on the screen', async (t) => {
    const { page, open, button } = await logIn();
    await open('resource/shop');
    await button('Clear moves').click();
    await button('Run command').click();
    // The second click lands on the button that has taken the place of Run.
    await button('Close').hover();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    t.match(await look(t, page, 'dialog', /Done/), 'has no move');
    await button('Close').click();
    await t.resolves(page.locator('dialog').waitFor({ state: 'detached' }));
  });

  await t.test('Back closes the preview', async (t) => {
    const { page, button } = await logIn();
    await page.locator('.service a').click();
    await button('Stop').click();
    await page.getByText('crm resource stop shop').waitFor();
    await page.goBack();
    await t.resolves(page.locator('dialog').waitFor({ state: 'detached' }));
  });

  for (const id of ['100%', 'absent'])
    await t.test(`the unknown resource ${id} has an error and no actions`, async (t) => {
      const { page, open } = await logIn();
      await open(`resource/${id}`);
      await page.getByText(`there is no resource ${id}`).waitFor();
      t.equal(await page.locator('main button').count(), 0);
    });

  await t.test('the navigation has large targets on a phone', async (t) => {
    const { page } = await logIn();
    const targets = await page.locator('.top a, .top button').all();
    t.equal(targets.length, 6);
    for (const target of targets) {
      const { width = 0, height = 0 } = (await target.boundingBox()) ?? {};
      t.ok(Math.min(width, height) >= 44, `${width}×${height}`);
    }
  });

  await t.test('a used link leads to the valid session', async (t) => {
    const { page, link } = await logIn();
    await page.goto('about:blank');
    await page.goto(link);
    t.match(await look(t, page, '.service', /shop/), 'already used');
  });

  await t.test('a logout without a connection is an error', async (t) => {
    const { page, button } = await logIn();
    await page.context().setOffline(true);
    await button('Log out').click();
    t.notMatch(await look(t, page, '.error', /logout failed/), 'has ended');
    await page.context().setOffline(false);
    await button('Log out').click();
    await page.getByText('The session has ended').waitFor();
  });

  for (const context of browser.contexts()) await context.close();
  await t.test('a wall screen reports a dead daemon and recovers', async (t) => {
    const { page } = await logIn('--screen wall');
    // Frequent requests find any moment at which the new daemon refuses the token.
    await page.evaluate(`window.statuses = new Set();
      void (async () => { for (;;) statuses.add((await fetch('/api/session')).status); })()`);
    for (const signal of ['SIGKILL', 'SIGTERM', 'SIGTERM'] as const) {
      await haone.stop(signal);
      // "Not proven" is not critical.
      await look(t, page, '.verdict.critical', /not responding/);
      haone.start();
      await page.getByText('live, updated').waitFor();
    }
    t.same(await page.evaluate('[...statuses].sort()'), [200, 503]);
  });
});
