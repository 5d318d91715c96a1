/** Watches the dashboards of both nodes in Chromium while the active node dies. */
import { randomInt } from 'node:crypto';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { chromium, type Page } from 'playwright-core';
import t from 'tap';

const FENCE_AGENT = `case $(cat) in
*action=metadata*) echo '<resource-agent name="fence_test"><parameters/><actions/></resource-agent>' ;;
*action=status*) exit 2 ;;
esac`;

const CONFIGURATION = `primitive power stonith:fence_test params pcmk_host_list="haone hatwo"
primitive address ocf:holdfast:dummy op monitor interval=5s
primitive till ocf:holdfast:dummy op monitor interval=5s
group shop address till
location shop-home shop 100: haone
rsc_defaults harmless-warnings=fence-race,unencrypted
commit
`;

/** Returns the gap between the bars in the last lane of the timeline, in milliseconds. */
const DRAWN_OUTAGE = `fetch('/api/timeline?width=8000&filter=till').then((response) => response.json()).then((view) => {
  const rects = (each) => each.name === 'rect' ? [each.attributes] : (each.children ?? []).flatMap(rects);
  const bars = rects(view.drawing).filter((each) => 'data-from' in each);
  const [first, second] = bars.filter(({ y }) => y === bars.at(-1).y).slice(-2);
  return (second.x - first.x - first.width) / 8000 * (view.toMs - view.fromMs);
})`;

async function see(page: Page, text: string): Promise<string> {
  await page.getByText(text).first().waitFor({ timeout: 60_000 });
  const shown = await page.innerText('main');
  const directory = process.env['SCREENSHOTS'];
  if (directory !== undefined)
    await page.screenshot({ path: `${directory}/${text}.png`, fullPage: true });
  return shown;
}

void t.test(
  'the dashboard shows an outage from its start',
  { skip: missing({ packages: ['chromium'] }) },
  async (t) => {
    const cluster = clusterFor(t);
    cluster.install('usr/sbin/fence_test', FENCE_AGENT);
    await cluster.start({ tokenMs: 10_000 });
    const haone = cluster.node('haone');
    t.match(await haone.crm('--force --wait configure', CONFIGURATION), { code: 0 });
    const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
    t.teardown(() => browser.close());
    const open = async (name: string, width: number): Promise<Page> => {
      const node = cluster.node(name);
      await node.crm(`web enable --port ${randomInt(20_000, 30_000)} --without-metrics`);
      t.teardown(() => node.crm('web disable'));
      const page = await browser.newPage({
        ignoreHTTPSErrors: true,
        viewport: { width, height: 600 },
      });
      await page.goto((await node.crm('web login')).out.trim());
      return page;
    };
    const survivor = await open('hatwo', 1200);
    const victim = await open('haone', 360);
    await see(victim, 'To do');
    t.match(await see(survivor, 'but that is not proven'), /after a power loss, .* after a hang/);
    t.equal(await survivor.locator('.verdict.ok').count(), 0, 'only a proven failover is green');

    await survivor.locator('summary', { hasText: 'Resources' }).click();
    process.kill(Number(haone.read('run/holdfast/web.pid')), 'SIGKILL');
    await haone.stop('SIGKILL');
    await see(survivor, 'then fences it and recovers');
    // A view reads the findings after the resources, so the first one can show the change in only the findings.
    await survivor.getByText('lost', { exact: true }).first().waitFor();
    const silent = await survivor.innerText('main');
    t.match(silent, /then fences it and recovers its resources[^]*till.*\s+lost/);
    t.notMatch(silent, /another link|would take over|OK\. /);
    t.match(await survivor.innerText('h1'), /^DOWN: shop/);
    await see(victim, 'Continue on another node');
    t.match(
      await victim.getByText('Open the dashboard of hatwo').getAttribute('href'),
      new URL(survivor.url()).origin,
    );
    await victim.getByText('Open the dashboard of hatwo').click();
    await see(victim, 'To log in');
    await eventually('the failover has finished', async () =>
      (await survivor.innerText('h1')).startsWith('NO FAILOVER'),
    );
    t.match(
      (await cluster.node('hatwo').crm('resource status till')).out,
      'hatwo',
      'no banner hides the outage',
    );
    await survivor.getByRole('link', { name: 'Timeline' }).click();
    await see(survivor, 'Drag to zoom');
    const drawnMs = await survivor.evaluate<number>(DRAWN_OUTAGE);
    t.ok(drawnMs > 9000, `the drawn outage of ${drawnMs} ms includes the token timeout`);
  },
);
