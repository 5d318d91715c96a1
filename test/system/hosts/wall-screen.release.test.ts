/** Reboots a systemd host while a wall screen shows its dashboard. */
import { missing } from '@holdfast/base/test/needs.js';
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { openDashboard } from './shop/observers.ts';

const skip = missingSystemdHosts() || missing({ packages: ['chromium'] });

void t.test('a wall screen outlasts the reboot of its node', { skip }, async (t) => {
  const hosts = await pairFor(t);
  const page = await openDashboard(t, hosts, '--screen wall');
  page.setDefaultTimeout(120_000);
  await page.getByText('live, updated').waitFor();
  await hosts.two.shutDown();
  await page.getByText('out of date').waitFor();
  t.match(await page.innerText('h1'), 'not responding');
  await hosts.two.powerOn();
  await page.getByText('live, updated').waitFor();
  await hosts.one.must('crm configure primitive later ocf:holdfast:dummy');
  await t.resolves(
    page.locator('.service', { hasText: 'later' }).waitFor(),
    'it shows changes again',
  );
});
