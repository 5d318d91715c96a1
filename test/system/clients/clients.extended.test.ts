/** Runs third-party clients, unchanged, against a pair that was installed from the Debian package. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing, PEERS, ROOT } from '@holdfast/base/test/needs.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t, { type Test } from 'tap';
import { type OnHost, startPackagedPair } from './packaged-pair.ts';
import { PCS_EFFECTS, SHOW_STATE } from './pcs-effects.ts';

const COMMANDS = 'test/system/clients/pcs-commands.txt';

const skip = missing({
  root: true,
  packages: [
    ...['pcs', 'pacemaker', 'corosync', 'fence-agents'],
    ...['resource-agents', 'pacemaker-resource-agents'],
  ] as const,
});

async function succeeds(t: Test, run: OnHost, command: string, output = /^/): Promise<void> {
  const { code, out, err } = await run(command);
  t.equal(code, 0, `${command}: ${err}`);
  t.notMatch(err, /exited with/, 'the client reports no failed call');
  t.match(out, output, command);
}

async function testPcsCommands(t: Test, run: OnHost): Promise<void> {
  const lines = readFileSync(join(ROOT, COMMANDS), 'utf8')
    .split('\n')
    .filter((line) => /^[^#]/.test(line))
    // pcs rejects the ambiguous agent name, and later lines need the resource.
    .flatMap((line) => [...new Set([line, line.replace(' Dummy ', ' ocf:heartbeat:Dummy ')])]);
  for (const line of lines) {
    const { code = 0, output, state } = PCS_EFFECTS.find(({ command }) => command.test(line)) ?? {};
    const ended = await run(line.startsWith('!') ? line.slice(1) : `pcs ${line}`);
    t.equal(ended.code, code, `${line}: ${ended.err}`);
    if (output) t.match(ended.out + ended.err, output, line);
    if (state) t.match((await run(SHOW_STATE)).out, state, line);
  }
}

async function testCrmsh(t: Test, run: OnHost): Promise<void> {
  await succeeds(t, run, 'head -1 /usr/sbin/crm', /python/);
  await succeeds(
    t,
    run,
    'crm configure primitive edited ocf:heartbeat:Dummy op monitor interval=30s',
  );
  await succeeds(t, run, 'crm configure property migration-limit=3');
  await succeeds(t, run, 'crm --wait resource stop edited');
  await succeeds(
    t,
    run,
    SHOW_STATE,
    /edited\t.* Stopped \(disabled\)[^]*"migration-limit" value="3"/,
  );
  await succeeds(t, run, 'crm configure delete edited && crm status', /^(?![^]*edited)[^]*Online/);
}

async function testExporter(t: Test, run: OnHost): Promise<void> {
  const { out } =
    await run(`ha_cluster_exporter --web.listen-address 127.0.0.1:9664 >/dev/null 2>&1 &
    curl -s --retry 30 --retry-connrefused --retry-delay 1 http://127.0.0.1:9664/metrics; kill $!`);
  for (const series of [
    /^ha_cluster_scrape_success\{collector="pacemaker"\} 1/m,
    /^ha_cluster_scrape_success\{collector="corosync"\} 1/m,
    /^ha_cluster_pacemaker_nodes\{node="n2",status="online",type="member"\} 1/m,
    /^ha_cluster_corosync_quorate 1/m,
    /^ha_cluster_corosync_member_votes\{.*node="n2".*\} 1/m,
    /^ha_cluster_corosync_ring_errors 0/m,
  ])
    t.match(out, series);
}

async function testAnsible(t: Test, run: OnHost): Promise<void> {
  const playbook = join(CHECKOUT, 'test/system/clients/playbook.yml');
  const program = join(PEERS, 'ansible/bin/ansible-playbook');
  const { code, out } = await run(`${program} -c local -i localhost, ${playbook}`);
  t.equal(code, 0, out);
  const tasks = [...out.matchAll(/^TASK \[(.*?)\].*\n(\w+):/gm)];
  t.ok(tasks.length >= 10, 'the tasks have run');
  for (const [, name = '', outcome] of tasks)
    t.equal(outcome, name.endsWith('again') ? 'ok' : 'changed', name);
}

async function testCorosyncConf(t: Test, run: OnHost): Promise<void> {
  await succeeds(
    t,
    run,
    'realpath /etc/corosync/corosync.conf',
    /^\/etc\/holdfast\/corosync.conf$/m,
  );
  const purge = 'dpkg --force-depends --force-unsafe-io --no-triggers --purge corosync';
  await succeeds(t, run, `${purge} && cat /etc/holdfast/corosync.conf`, /cluster_name/);
}

async function testFenceHistory(t: Test, run: OnHost): Promise<void> {
  await succeeds(t, run, `cibadmin -C -o nodes -X '<node id="3" uname="n3"/>'`);
  await succeeds(t, run, 'stonith_admin --confirm n3 && pcs stonith history', /of n3 successful/);
  await succeeds(t, run, 'pcs stonith history cleanup && pcs stonith history', /0 events found/);
}

void t.test('third-party clients', { skip }, async (t) => {
  const run = await startPackagedPair(t);
  const skipUnless = (needs: Parameters<typeof missing>[0]) => ({ skip: missing(needs) });
  await t.test('pcs', (t) => testPcsCommands(t, run));
  // The remaining tests must not depend on the fence devices of the first.
  await succeeds(t, run, 'pcs property set stonith-enabled=false');
  await t.test('crmsh', skipUnless({ packages: ['crmsh'] }), (t) => testCrmsh(t, run));
  const exporter = skipUnless({ packages: ['prometheus-hacluster-exporter', 'curl'] });
  await t.test('ha_cluster_exporter', exporter, (t) => testExporter(t, run));
  await t.test('Ansible', skipUnless({ packages: ['ansible'] }), (t) => testAnsible(t, run));
  await t.test('the fencing history', (t) => testFenceHistory(t, run));
  await t.test('corosync.conf', (t) => testCorosyncConf(t, run));
});
