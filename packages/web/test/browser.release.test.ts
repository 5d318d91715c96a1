/** Uses the dashboard of a real pair in Chromium. */
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { chromium } from 'playwright-core';
import t from 'tap';
import { logIn, send } from './support/https.ts';

const MARKUP = '<img src=x id=injected>';
const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
const SERIOUS_FINDINGS = `axe.run().then(({ violations }) => violations
  .filter(({ impact }) => /serious|critical/.test(impact)).map(({ id, nodes }) => id + nodes[0].html))`;

const CUT_TABLES = `[...document.querySelectorAll('.scroll')].filter((each) => each.scrollWidth > each.clientWidth).length`;

const AGENT = `state="\${0%/*}/$OCF_RESOURCE_INSTANCE"
case "$1" in
  meta-data) echo '<resource-agent name="file"><parameters><parameter name="password"><content type="string"/></parameter></parameters><actions/></resource-agent>' ;;
  start) [ "$OCF_RESOURCE_INSTANCE" != broken ] || { echo 'ocf-exit-reason:${MARKUP}' >&2; exit 1; }; touch "$state" ;;
  stop) rm -f "$state" ;;
  monitor) [ -e "$state" ] || exit 7 ;;
esac`;

const CONFIGURATION = `property stonith-enabled=false
primitive shop ocf:test:file description="${MARKUP}" params password=hunter2secret op monitor interval=1s
primitive broken ocf:test:file op monitor interval=1s
location shop-home shop 10: haone
commit
`;

void t.test(
  'the dashboard in a browser',
  { skip: missing({ packages: ['chromium'] }) },
  async (t) => {
    const cluster = clusterFor(t);
    cluster.install('usr/lib/ocf/resource.d/test/file', AGENT);
    await cluster.start();
    const [haone, hatwo] = [cluster.node('haone'), cluster.node('hatwo')];
    t.match(await haone.crm('--force configure', CONFIGURATION), { code: 0 });
    const port = randomInt(20_000, 30_000);
    t.match(await haone.crm(`web enable --port ${port} --without-metrics`), { code: 0 });
    t.teardown(() => haone.crm('web disable'));
    const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
    t.teardown(() => browser.close());
    const page = await browser.newPage({ ignoreHTTPSErrors: true });
    const link = async (option = '') => (await haone.crm(`web login ${option}`)).out.trim();
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
    const open = async (path: string, text: string): Promise<void> => {
      await page.goto(`https://127.0.0.1:${port}/#/${path}`);
      await page.getByText(text).first().waitFor();
    };

    await page.goto(await link());
    await page.getByText(MARKUP).first().waitFor();
    await open('resource/shop', 'shop-home');
    t.notMatch(await page.innerText('main'), /hunter2secret|restart/);
    await click('Stop');
    await page.getByText('crm resource stop shop').waitFor();
    t.equal(await page.getByText('Run command').count(), 0, 'a read-only session cannot run it');
    t.notMatch(await page.innerText('dialog'), 'restart', 'masking predicts no restart');
    await click('Close');

    await page.goto(await link('--write'));
    await page.getByText('read-only').waitFor({ state: 'detached' });
    await open('resource/shop', 'shop-home');
    await click('Move to hatwo');
    await page.getByText('move shop (haone -> hatwo)').waitFor();
    await haone.crm('resource stop broken');
    await click('Run command');
    await click('Preview again');
    await click('Run command');
    await page.getByText('Done').waitFor();
    t.notMatch(await page.innerText('dialog'), 'restart', 'masking predicts no restart');
    await click('Close');
    await open('', 'Resources');
    await page.locator('summary', { hasText: 'Resources' }).click();
    await page.getByTitle('Started on hatwo').waitFor();
    t.match(
      (await haone.crm('configure history')).out,
      /by \w+ on haone.*resource move shop hatwo/,
    );

    await open('what-if', 'crm simulate');
    await page.getByLabel('hatwo').selectOption('fail');
    await page.getByText('crm simulate --node-fail hatwo').waitFor();
    await page.getByText(/(start|move) shop .*haone\)/).waitFor();
    await click('Analyze');
    await page.getByText('Outcome', { exact: true }).waitFor({ timeout: 180_000 });
    t.match(
      await page.innerText('main'),
      /unsafe/,
      'the matrix shows the danger of a pair without fencing',
    );
    t.notMatch(await page.innerText('main'), /Fix:\s*$/m, 'no fix is empty');
    const screenshots = process.env['SCREENSHOTS'];
    if (screenshots !== undefined)
      await page.screenshot({ path: `${screenshots}/analysis.png`, fullPage: true });
    await open('', 'Resources');
    await page.locator('summary', { hasText: 'Resources' }).click();

    await hatwo.stop('SIGKILL');
    await page.getByTitle('Started on haone').waitFor();
    t.pass('the failover appears without a reload');

    await page.evaluate(AXE);
    const pages = {
      '': 'Resources',
      'resource/shop': MARKUP,
      'node/haone': 'Explanation',
      timeline: 'Drag to zoom',
      fencing: 'History',
      'what-if': 'crm simulate',
      configuration: 'primitive shop',
    };
    for (const [colorScheme, width] of [
      ['light', 1280],
      ['dark', 400],
    ] as const)
      for (const [path, text] of Object.entries(pages)) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize({ width, height: 800 });
        await open(path, text);
        t.same(await page.evaluate(SERIOUS_FINDINGS), [], `${colorScheme} /${path}: axe`);
        t.equal(await page.evaluate('document.documentElement.scrollWidth'), width, 'no overflow');
        t.equal(await page.evaluate(CUT_TABLES), 0, 'no table is cut off');
        t.equal(await page.locator('#injected').count(), 0, 'markup stays text');
      }

    const ring = (await haone.status())?.ring.id;
    const headers = await logIn(port, (await link()).replace(/.*=/, ''));
    const flood = await Promise.all(
      Array.from({ length: 50 }, () => send(port, 'GET /api/what-if', { headers })),
    );
    t.same(
      flood.filter(({ status }) => status !== 200 && status !== 503),
      [],
    );
    process.kill(Number(haone.read('run/holdfast/web.pid')), 'SIGKILL');
    await page.locator('.stale').waitFor();
    t.equal((await haone.status())?.ring.id, ring, 'the membership is unchanged');
    await haone.crm('web enable');
    await eventually('the page recovers', async () => (await page.locator('.stale').count()) === 0);
    const reconnecting = await browser.newPage({ ignoreHTTPSErrors: true });
    await reconnecting.route('**/api/events', (route) => route.abort());
    const address = await link();
    await Promise.all([reconnecting.waitForRequest('**/api/events'), reconnecting.goto(address)]);
    await haone.stop('SIGKILL');
    for (const each of [page, reconnecting])
      await each.getByText('The cluster daemon on this node is not responding').waitFor();
  },
);
