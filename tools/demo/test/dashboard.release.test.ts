/** Operates the demonstration's cluster, and compares its dashboard in Chromium with what has happened. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { readLabProcess } from '@holdfast/lab';
import { look } from '@holdfast/web/test/support/screens.js';
import { chromium, type Page } from 'playwright-core';
import t from 'tap';
import { demoDirectoryAt } from '#src/paths.js';
import { playgroundCommand } from '#src/playground.js';
import { powerClient } from '#src/power-client.js';
import { findPrimary, isVolumeRedundant } from '#src/volume-view.js';
import { directory, options, runDemo } from './run-demo.js';

const folder = demoDirectoryAt(directory);
/** The cluster records outages only after a service's first start has lasted for 3 s. */
const FIRST_START_MS = 8000;
const skip = missing({ packages: ['chromium'] });

async function run(line: string): Promise<string> {
  const [program = '', ...words] = line.split(' ');
  return (await promisify(execFile)(playgroundCommand(folder, program), words, options)).stdout;
}

async function open(page: Page, path: string): Promise<void> {
  await page.goto(new URL(`/#/${path}`, page.url()).href);
}

async function click(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name, exact: true }).click();
}

async function untilServedOn(node: string): Promise<void> {
  await eventually(
    `the shop is served on ${node}, with two copies`,
    async () =>
      isVolumeRedundant(folder) &&
      new RegExp(`serving +${node}.*in sync`).test(await run('hatwo crm status services')),
  );
}

function count(text: string, part: string): number {
  return text.split(part).length - 1;
}

void t.test('the dashboard agrees with the cluster', { skip, timeout: 1_200_000 }, async (t) => {
  const { stdout } = runDemo('--keep', '--plain', '--steps', '2');
  const browser = await chromium.launch({ executablePath: '/usr/bin/chromium' });
  t.teardown(() => browser.close());
  const visit = async (link = ''): Promise<Page> => {
    const page = await browser.newPage({ ignoreHTTPSErrors: true });
    page.setDefaultTimeout(90_000);
    await page.goto(link.trim());
    await page.locator('.service').waitFor();
    return page;
  };
  const page = await visit(await run('hatwo crm web login --write'));
  const pdu = powerClient(folder.labControl);
  await sleep(FIRST_START_MS);

  await t.test('a stopped shop', async (t) => {
    const unproven = await look(t, page, '.verdict', /not proven/);
    t.equal(count(unproven, 'fencing has never been tested'), 1);
    await run('hatwo crm resource stop shop');
    t.notMatch(await look(t, page, '.verdict', /stopped, as configured/), /being served|OK\./);
    await run('hatwo crm --wait resource start shop');
  });

  await t.test('both nodes in standby', async (t) => {
    await run('hatwo crm --wait node standby haone');
    await look(t, page, '.service', /serving on hatwo/);
    t.equal(count(await look(t, page, '.verdict', /NO FAILOVER/), 'crm node online haone'), 1);
    await run('buy 1');
    await open(page, 'node/hatwo');
    await click(page, 'Standby');
    await look(t, page, 'dialog', /Warning: putting hatwo in standby will stop/);
    await click(page, 'Run anyway');
    await page.getByText('Ran with warnings').waitFor();
    await open(page, '');
    t.notMatch(await look(t, page, '.verdict', /has been DOWN for/), 'no outage');
    await eventually('the volume has stopped', () => findPrimary(folder) === undefined);
    t.notMatch(
      await look(t, page, '.verdict', /crm node online hatwo/),
      /Fix: crm node online haone/,
    );
    await run('hatwo crm node online hatwo');
    await page.locator('.service', { hasText: 'serving on hatwo' }).waitFor();
    await run('hatwo crm node online haone');
    await untilServedOn('hatwo');
  });

  await t.test('the analysis', async (t) => {
    await open(page, 'what-if');
    await click(page, 'Analyze');
    t.match(await look(t, page, 'main', /Outcome/), /Before each failure: [^;\n]*till on hatwo\./);
  });

  await t.test('a move in the shell', async (t) => {
    await run('hatwo crm resource move shop haone');
    await open(page, '');
    await untilServedOn('haone');
    const moved = /moved to haone by \w+[^]*crm resource clear shop/;
    t.match(await look(t, page, '.service', /To release it/), moved);
    await open(page, 'resource/shop');
    t.match(await look(t, page, 'pre', /moved to haone/), moved);
    await run('hatwo crm resource clear shop');
  });

  await t.test('a split brain', async (t) => {
    await run('split-brain');
    await open(page, '');
    t.equal(count(await look(t, page, '.verdict', /crm volume resolve/), 'crm volume resolve'), 1);
    await open(page, 'resource/shop');
    await click(page, 'Move to hatwo');
    await look(t, page, 'dialog', /Warning: shop cannot move to hatwo now/);
    await click(page, 'Run anyway');
    t.notMatch(await look(t, page, 'dialog', /Ran with warnings/), 'Done');
    await eventually(
      'no request is waiting',
      async () => !(await run('hatwo crm configure show')).includes('cli-prefer'),
    );
    await run('haone crm volume resolve r0 --keep haone --yes');
    await untilServedOn('haone');
  });

  await t.test('a silent PDU', async (t) => {
    await run('hatwo crm fence drill haone');
    await open(page, 'fencing');
    const row = page.locator('tr', { hasText: 'fence-haone' }).first();
    await row.getByText('worked').waitFor();
    await pdu.fault({ silent: true });
    await run('unplug haone');
    await look(t, page, 'tr', /reboot haone.*failed/);
    t.match(await row.innerText(), /failed \d+\ss ago/);
    t.match(await run('hatwo crm fence status'), 'fence-haone from hatwo: FAILED');
    await open(page, '');
    t.notMatch(await look(t, page, '.node', /last attempt failed/), /fence-haone; last worked/);
    await open(page, 'resource/shop');
    await click(page, 'Stop');
    await look(t, page, 'dialog', /Warning: the change is stored on hatwo but could still be lost/);
    await open(page, '');
    await pdu.fault({ silent: false });
    await untilServedOn('hatwo');
  });

  await t.test('the timeline of the node that lost power', async (t) => {
    const victim = await visit(/(?<=haone: )https:\S+/.exec(stdout)?.[0]);
    await open(victim, 'timeline');
    await victim.locator('.chart rect.up').first().waitFor();
    const chart = await victim.innerHTML('.chart');
    t.ok(count(chart, 'class="unknown"') >= 2, 'both nodes have a period that is not known', {
      chart,
    });
    t.same(chart.match(/class="down".*?<\/title>/gs), null, 'the healthy node is not down');
    // Another width reloads the chart, so this comes last.
    await look(t, victim, 'main', /Drag to zoom/);
    await victim.close();
  });

  await t.test('an unplugged node', async (t) => {
    await run('hatwo crm configure property stonith-action=off');
    await run('unplug haone');
    const shown = await look(t, page, '.verdict', /restore.*power/);
    t.notMatch(shown, 'crm cluster start');
    t.equal(shown.match(/restore.*power/g)?.length, 1);
  });

  await t.test('--stop ends a web process that a command has restarted', async (t) => {
    const address = new URL(page.url()).hostname;
    await run(`hatwo crm web enable --address ${address} --without-metrics`);
    const pid = Number(readFileSync(join(directory, 'hatwo/run/holdfast/web.pid'), 'utf8'));
    t.ok(readLabProcess(pid));
    runDemo('--stop');
    const left = readLabProcess(pid);
    if (left !== undefined) process.kill(pid);
    t.equal(left, undefined);
  });
});
