/** Uses the dashboard of 16 real daemons with 500 resources in Chromium. `SCREENSHOTS=DIR` keeps a picture of each page. */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { chromium } from 'playwright-core';
import t from 'tap';

const NODES = Array.from({ length: 16 }, (_, index) => `node${String(index + 1).padStart(2, '0')}`);
const SERVICES = Array.from({ length: 500 }, (_, index) => `service-${index + 1}`);
const WAIT_MS = 600_000;
const PAGES = {
  '': 'Resources',
  'node/node02': 'Explanation',
  timeline: 'Drag to zoom',
  fencing: 'History',
  'what-if': 'crm simulate',
  configuration: 'primitive service-500',
};

/** Each service may run on two nodes, and is probed only there, which spares the host 7,000 probes. */
function configuration(): string {
  const locations = SERVICES.flatMap((id, index) =>
    [0, 1].map(
      (rank) =>
        `location ${id}-${rank} ${id} resource-discovery=exclusive ${100 - rank}: ${NODES[(index + rank) % NODES.length] ?? ''}`,
    ),
  );
  const primitives = SERVICES.map(
    (id) => `primitive ${id} ocf:holdfast:dummy op monitor interval=300s timeout=120s`,
  );
  const defaults = [
    'property stonith-enabled=false symmetric-cluster=false',
    'rsc_defaults harmless-warnings=unencrypted,fencing-disabled',
    'op_defaults timeout=120s',
  ];
  return [...defaults, ...primitives, ...locations, 'commit', ''].join('\n');
}

const options = { skip: missing({ packages: ['chromium'] }), timeout: 3 * WAIT_MS };

void t.test('the dashboard of a large cluster', options, async (t) => {
  const cluster = clusterFor(t, { names: NODES });
  cluster.writeConf(cluster.conf({ tokenMs: 10_000 }));
  for (const node of cluster.nodes) node.start();
  const first = cluster.node('node01');
  const isFormed = async (): Promise<unknown> => {
    const { ring, controller } = (await first.status()) ?? {};
    return (
      (ring?.members.length === NODES.length && controller === 'idle') || [
        ring?.members,
        controller,
      ]
    );
  };
  await eventually('all nodes are members', isFormed, { timeoutMs: WAIT_MS / 3, intervalMs: 2000 });
  t.match(await first.crm('--force configure', configuration()), { code: 0 });
  const port = randomInt(20_000, 30_000);
  t.match(await first.crm(`web enable --port ${port} --metrics-port ${port + 10_000}`), {
    code: 0,
  });
  t.teardown(() => first.crm('web disable'));
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
  t.teardown(() => browser.close());
  const page = await browser.newPage({
    ignoreHTTPSErrors: true,
    viewport: { width: 1440, height: 1300 },
  });
  page.setDefaultTimeout(WAIT_MS);
  await page.goto((await first.crm('web login')).out.trim());
  await page.locator('.verdict', { hasText: /^OK\./ }).waitFor();
  // Sixteen daemons share this host, so one of them may miss the time limit of a scrape.
  const hasAllSeries = async (): Promise<unknown> => {
    const metrics = await (await fetch(`http://127.0.0.1:${port + 10_000}/metrics`)).text();
    const count = metrics.match(/^holdfast_resource_down\{.*\} 0$/gm)?.length;
    return count === SERVICES.length || { count };
  };
  await eventually('every resource has a series', hasAllSeries, {
    timeoutMs: WAIT_MS / 3,
    intervalMs: 2000,
  });

  t.match(await first.crm('node standby node02'), { code: 0 });
  await page.getByText('standby').first().waitFor();
  t.pass('a change appears without a reload');
  await page.locator('.verdict', { hasText: /^NO FAILOVER/ }).waitFor();
  t.match((await first.crm('status')).out, /Failover: NOT ready: node02 is on standby/);
  for (const [path, text] of Object.entries(PAGES)) {
    await page.goto(`https://127.0.0.1:${port}/#/${path}`);
    await page.getByText(text).first().waitFor();
    await page.getByText('Loading…').first().waitFor({ state: 'detached' });
    t.equal(await page.evaluate('document.documentElement.scrollWidth'), 1440, `/${path} fits`);
    const directory = process.env['SCREENSHOTS'];
    if (directory === undefined) continue;
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({
        path: join(directory, `${path.split('/')[0] || 'overview'}-${colorScheme}.png`),
      });
    }
  }
});
