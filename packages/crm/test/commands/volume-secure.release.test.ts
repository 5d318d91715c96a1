/** Runs `crm volume secure`, `crm setup update` and the recipe's file steps with the real drbdadm. DRBD's kernel module is not needed. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { missing } from '@holdfast/base/test/needs.js';
import { explainDrbdFailure, readDrbdResources } from '@holdfast/drbd';
import { drbdHostOf } from '#src/workloads/volume/copies.js';
import { planService } from '#src/workloads/service/plan.js';
import { runStep, undoStep } from '#src/recipes/steps.js';
import { updatePlan } from '#src/recipes/update.js';
import { planSecuring, type SecureInput } from '#src/workloads/volume/secure/run.js';
import { cibOf, REPLICATED_DISK } from '@holdfast/analysis/test/support/designs.js';
import { readClusterFromXml } from '@holdfast/crm-status';
import { combineLiveChanges } from '#src/workloads/common/replication/live-change.js';
import { planMoves, selectReplicated } from '#src/recipes/move-replication.js';
import { ok } from '@holdfast/base';
import { type ChangeOptions, runChange } from '#src/change/run.js';
import { connectorOf } from '../support/change-records.js';
import t, { type Test } from 'tap';
import { type InProcess, shellFor } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';
import { createLinkPair, type LinkPair } from '../support/link-pair.js';
import { serviceFacts, valueOf } from '../support/recipe-facts.js';
import { planVolumeUpdate } from '#src/workloads/volume/secure/update.js';

const skip =
  missing({ root: true, packages: ['drbd-utils'] }) ||
  (existsSync('/proc/drbd') && 'a DRBD module is loaded');
const SECRET = /[0-9a-f]{48}/;
const FILE = `# The shop; shared-secret is still to do }
resource shop {
\tdevice minor 93; disk /dev/null; meta-disk internal;
\ton haone { address 192.0.2.1:7790; } # rack 1
\ton hatwo { address 192.0.2.2:7790; }
}
`;

const OPTIONS = { yes: true, dryRun: false, json: false };
const change = { kind: 'setup update', subject: 'shop', command: 'crm setup update shop' };

type Fixture = LinkPair &
  Pick<InProcess, 'said'> & {
    readonly secure: (input?: Partial<SecureInput & ChangeOptions>) => Promise<number>;
    readonly update: (dryRun?: boolean) => Promise<number>;
    readonly planUpdate: () => ReturnType<typeof planVolumeUpdate>;
    readonly files: () => readonly string[];
  };

async function runningPair(t: Test, version: '8.4.11' | '9.2.12' = '8.4.11'): Promise<Fixture> {
  const pair = createLinkPair(t, version);
  await pair.onBoth(
    `mkdir site; cat >site/a.conf; echo 'include "site/*";' >site.res; drbdadm adjust shop`,
    FILE,
  );
  const { place, said } = await shellFor(await fakeDaemon(t));
  const connect = connectorOf(pair.nodes);
  const planUpdate = () => planVolumeUpdate({ shell: place.shell, nodes: pair.nodes }, 'shop');
  return {
    ...pair,
    said,
    planUpdate,
    secure: (input) =>
      runChange(
        place.shell,
        { ...OPTIONS, ...input },
        (context) => planSecuring(context, { resource: 'shop', ...input }),
        connect,
      ),
    update: async (dryRun = false) => {
      const plan = updatePlan(
        place.shell,
        { change, services: [] },
        { steps: valueOf(await planUpdate()), errors: [] },
      );
      return runChange(
        place.shell,
        { ...OPTIONS, dryRun },
        () => Promise.resolve(ok(plan)),
        connect,
      );
    },
    files: () => pair.nodes.map(({ name }) => pair.read(`${name}/site/a.conf`)),
  };
}

for (const version of ['8.4.11', '9.2.12'] as const) {
  void t.test(
    `DRBD ${version}: an included file is secured without a disconnection`,
    { skip },
    async (t) => {
      const { secure, files, said, read, argv, directory } = await runningPair(t, version);
      t.equal(await secure({ dryRun: true }), 0, said.err);
      t.equal(await secure({ yes: false }), 107);
      t.same(files(), [FILE, FILE]);
      t.equal(await secure(), 0, said.err);
      const [text = ''] = files();
      t.equal(text.replace(/\tnet .*\n/, ''), FILE);
      t.match(read('haone.active'), SECRET);
      t.equal(statSync(`${directory}/hatwo/site/a.conf`).mode & 0o777, 0o600);
      t.equal(await secure(), 0);
      t.match(said.out, /Nothing needs to be changed.\n$/);
      t.same(
        [files(), read('disconnections'), readdirSync(`${directory}/haone/site`)],
        [[text, text], '', ['a.conf']],
      );
      t.notMatch([said.out, said.err, ...argv].join(' '), SECRET);
    },
  );

  void t.test(
    `DRBD ${version}: an update adds the secret, the timers and the rates that are not set`,
    { skip },
    async (t) => {
      const { update, files, said, read, onBoth, directory } = await runningPair(t, version);
      await onBoth('cat >>global_common.conf', 'common { disk { c-min-rate 4M; } }');
      t.equal(await update(true), 0, said.err);
      t.same(files(), [FILE, FILE]);
      t.equal(await update(), 0, said.err);
      const [secret = ''] = /shared-secret "\w{32,}";/.exec(files().join()) ?? [];
      const added = `\tnet { cram-hmac-alg "sha256"; ${secret} verify-alg "sha256"; ping-int 1; ping-timeout 50; socket-check-timeout 5; }\n\tdisk { c-fill-target 1M; }\n`;
      t.notMatch(said.out + said.err, SECRET);
      const text = FILE.replace('\tdevice', `${added}$&`);
      t.same(files(), [text, text]);
      t.match(read('hatwo.active'), /ping-int +1;[^]*c-fill-target +1M;/);
      t.equal(statSync(`${directory}/hatwo/site/a.conf`).mode & 0o777, 0o600);
      t.equal(await update(), 0);
      t.match(said.out, /Nothing needs to be updated.\n$/);
      t.equal(read('disconnections'), '');
    },
  );

  void t.test(
    `DRBD ${version}: the recipe writes one secret, and removes it again`,
    { skip },
    async (t) => {
      const { nodes, read, onBoth, directory } = createLinkPair(t, version);
      const { shell } = (await shellFor(await fakeDaemon(t))).place;
      const drbd = { version: Number.parseInt(version, 10) };
      const plan = valueOf(planService(serviceFacts({ drbd }, { drbd })));
      const steps = plan.steps.filter(({ kind }) => kind === 'file');
      const context = { shell, nodes };
      for (const step of steps.slice(0, 1)) valueOf(await runStep(context, step));
      const text = read('haone/shop.res');
      for (const step of steps) valueOf(await runStep(context, step));
      t.match(text, SECRET);
      t.same([read('haone/shop.res'), read('hatwo/shop.res')], [text, text]);
      t.equal(statSync(`${directory}/hatwo/shop.res`).mode & 0o777, 0o600);
      await onBoth('drbdadm dump shop');
      t.same(await planVolumeUpdate(context, 'shop'), ok([]));
      for (const step of steps) valueOf(await undoStep({ shell, nodes, plan }, step));
      t.same(readdirSync(`${directory}/haone`), ['global_common.conf']);
    },
  );
}

void t.test('if one node refuses the settings, both are rolled back', { skip }, async (t) => {
  const { secure, files, said, read, onBoth } = await runningPair(t);
  await onBoth('touch "$PAIR/haone.refuses"');
  t.equal(await secure(), 1);
  t.match(said.err, /haone: Command .*drbdsetup[^]*were restored/);
  t.same(files(), [FILE, FILE]);
  t.notMatch(said.err + read('haone.active') + read('hatwo.active'), SECRET);
});

void t.test(
  'an update changes both nodes or neither, and connects nothing',
  { skip },
  async (t) => {
    const { update, files, said, read, onBoth, planUpdate } = await runningPair(t);
    await onBoth('touch "$PAIR/haone.refuses"');
    t.equal(await update(), 1);
    t.match(said.err, /were restored/);
    t.notMatch(read('haone.active') + read('hatwo.active'), /ping-int/);
    await onBoth('drbdadm disconnect shop');
    t.match(await planUpdate(), { fault: /shop is StandAlone on haone; first connect/ });
    t.same(files(), [FILE, FILE]);
  },
);

void t.test(
  'a pair that is apart gets the secret of one node, unless it is in split brain',
  { skip },
  async (t) => {
    const { secure, said, read, onBoth, directory } = await runningPair(t);
    const common = 'common { net { cram-hmac-alg sha1; shared-secret "my $& \\"own; one"; } }';
    await onBoth('[ $NODE = hatwo ] || cat >>global_common.conf; drbdadm disconnect shop', common);
    await onBoth(
      `printf '%016X:%016X:%016X:%016X:1:1:0:0:0:0:0\\n' $(($$ * 32)) 16 0 0 >"$PAIR/$NODE.generations"`,
    );
    t.equal(await secure(), 1);
    t.match(said.err, /split brain/);
    await onBoth('rm "$PAIR/$NODE.generations"');
    t.equal(await secure(), 0, said.err);
    t.match(read('hatwo.active'), /sha1;[^]*own; one/);
    t.notMatch(said.out, /own; one/);
    t.equal(statSync(`${directory}/haone/global_common.conf`).mode & 0o007, 0);
  },
);

void t.test('the network changes only if the nodes can connect over it', { skip }, async (t) => {
  const { secure, files, said, read, directory } = await runningPair(t);
  t.equal(await secure({ replicationNetwork: '203.0.113.0/24' }), 1);
  t.match(said.err, /did not connect within 45 s/);
  t.same([files(), existsSync(`${directory}/connected`)], [[FILE, FILE], true]);
  t.equal(await secure({ replicationNetwork: '198.51.100.0/24' }), 0, said.err);
  t.match(read('hatwo.active'), /198.51.100.1:7790[^]*198.51.100.2:7790/);
  t.equal(read('disconnections'), 'Secondary\nSecondary\n');
});

void t.test('crm setup update moves a volume of any agent', { skip }, async (t) => {
  const { nodes, read } = await runningPair(t);
  const { place, said } = await shellFor(await fakeDaemon(t));
  const cib = cibOf(`${REPLICATED_DISK.replace('=data', '=shop')}primitive web ocf:holdfast:dummy`);
  const cluster = readClusterFromXml(cib, 0);
  t.same(selectReplicated(cluster, 'web'), []);
  const addresses = ['198.51.100.1', '198.51.100.2'] as const;
  const planned = await planMoves(
    { shell: place.shell, nodes, addresses },
    selectReplicated(cluster, 'files'),
  );
  t.equal(
    await runChange(
      place.shell,
      OPTIONS,
      (context) => Promise.resolve(ok(combineLiveChanges(context, change, valueOf(planned)))),
      connectorOf(nodes),
    ),
    0,
    said.err,
  );
  t.match(read('hatwo.active'), /198.51.100.1:7790[^]*198.51.100.2:7790/);
  t.equal(read('disconnections'), 'Secondary\n');
});

void t.test(
  'a lost address and the metadata of DRBD 9 under 8.4 are recognized',
  { skip },
  async (t) => {
    const { nodes, onBoth } = await runningPair(t);
    const host = drbdHostOf(nodes[0].access);
    await onBoth(`sed -i 's,/dev/null,/etc/drbd.d/disk,; s/192.0.2/10.9.9/' site/a.conf
truncate -s 16M disk; drbdmeta --force - v09 disk internal create-md 1`);
    t.same(
      valueOf(await readDrbdResources(host)).map(({ name }) => name),
      ['shop'],
    );
    const end = await host.run(
      'drbdmeta --force - v08 /etc/drbd.d/disk internal apply-al'.split(' '),
    );
    t.match(
      await explainDrbdFailure(host, ['drbdadm', 'up', 'shop'], end),
      /is DRBD 8.4.11, but the metadata of shop is for DRBD 9/,
    );
  },
);

void t.test(
  'an update keeps the change of an earlier resource in the same file',
  { skip },
  async (t) => {
    const { planUpdate, onBoth, files } = await runningPair(t);
    const steps = valueOf(await planUpdate());
    await onBoth("echo '# another resource' >>site/a.conf");
    for (const { run } of steps)
      t.same(await run({ save: () => Promise.resolve(ok(undefined)) }), ok(undefined));
    for (const text of files()) t.match(text, /ping-int 1;[^]*# another resource/);
  },
);
