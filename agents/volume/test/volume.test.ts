/** Tests the agent on a simulated DRBD pair, in scenarios that can cause data loss. */
import { OCF, type Outcome } from '@holdfast/agent';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import { type DrbdAloneTime, drbdAloneTimesPath } from '@holdfast/drbd';
import { FakeDrbdPair, type FakeDrbdPairOptions } from '@holdfast/drbd/test/fake-pair.js';
import { agent } from '@holdfast/volume';
import t from 'tap';

type Bench = {
  readonly drbd: FakeDrbdPair;
  readonly hosts: Readonly<Record<'haone' | 'hatwo', AgentTestHost>>;
  readonly ask: (
    node: 'haone' | 'hatwo',
    task: string,
    more?: Readonly<Record<string, string>>,
  ) => Promise<Outcome>;
  /** Returns the node's promotion score, or undefined if the node cannot be promoted. */
  readonly score: (node: 'haone' | 'hatwo') => string | undefined;
};

function bench(options: FakeDrbdPairOptions = {}, risky = false): Bench {
  const drbd = new FakeDrbdPair(options);
  const hostOf = (node: string): AgentTestHost =>
    createAgentTestHost({ node, run: (command) => drbd.run(node, command) });
  const hosts = { haone: hostOf('haone'), hatwo: hostOf('hatwo') };
  const parameters = { drbd_resource: 'r0', ...(risky ? { allow_data_loss: 'yes' } : {}) };
  return {
    ...{ drbd, hosts },
    ask: (node, task, more = {}) =>
      agent.perform(
        { task, resource: 'disk', parameters: { ...parameters, ...more } },
        hosts[node],
      ),
    score: (node) => hosts[node].nodeAttributes.get('master-disk')?.get(node),
  };
}

const NODES = ['haone', 'hatwo'] as const;
const RECORD = drbdAloneTimesPath('r0');
const DONE = { code: OCF.ok };

/** Runs an action twice, to check that it is idempotent. */
async function twice(ask: () => Promise<Outcome>): Promise<readonly Outcome[]> {
  return [await ask(), await ask()];
}

for (const version of [8, 9] as const) {
  void t.test(`DRBD ${version}: start, promote, demote and stop`, async (t) => {
    const { ask, score, drbd } = bench({ version });
    for (const node of NODES) {
      t.match(await ask(node, 'monitor'), { code: OCF.notRunning });
      t.match(await ask(node, 'stop'), { code: OCF.ok }, 'stop succeeds if the resource is down');
    }
    for (const node of NODES) t.match(await twice(() => ask(node, 'start')), [DONE, DONE]);
    t.equal(drbd.commands.filter((command) => command.endsWith('drbdadm up r0')).length, 2);
    for (const node of NODES) t.match(await ask(node, 'monitor'), { code: OCF.ok });
    t.same(NODES.map(score), ['10000', '10000']);
    t.match(await twice(() => ask('haone', 'promote')), [DONE, DONE]);
    t.match(await ask('haone', 'monitor'), { code: OCF.promoted });
    t.match(await twice(() => ask('haone', 'demote')), [DONE, DONE]);
    t.match(await ask('haone', 'monitor'), { code: OCF.ok });
    t.match(await twice(() => ask('haone', 'stop')), [DONE, DONE]);
    t.equal(score('haone'), undefined);
    t.match(await ask('haone', 'monitor'), { code: OCF.notRunning });
    t.match(
      await ask('haone', 'demote'),
      DONE,
      'demote succeeds if the resource is down, as after a failed start',
    );
  });
}

void t.test('after a power cut the other node has every write', async (t) => {
  const { ask, score, drbd } = bench();
  for (const node of NODES) await ask(node, 'start');
  await ask('haone', 'promote');
  drbd.write('haone', 'a');
  drbd.cutPower('haone');
  t.match(await ask('hatwo', 'promote'), { code: 0 });
  t.same(drbd.node('hatwo').writes, ['a']);
  drbd.write('hatwo', 'b');
  t.match(await ask('haone', 'start'), { code: 0 });
  t.same(drbd.node('haone').writes, ['a', 'b'], 'the returning node resynchronizes');
  await ask('haone', 'monitor');
  t.equal(score('haone'), '10000');
});

void t.test('promote waits until DRBD notices that the peer has died', async (t) => {
  const { ask, drbd, hosts } = bench();
  for (const node of NODES) await ask(node, 'start');
  await ask('haone', 'promote');
  const { hatwo } = hosts;
  const host = {
    ...hatwo,
    sleep: (ms: number) => {
      if (hatwo.monotonicNow() > 5000) drbd.cutPower('haone');
      return hatwo.sleep(ms);
    },
  };
  const parameters = { drbd_resource: 'r0' };
  const asked = { task: 'promote', resource: 'disk', parameters };
  t.match(await agent.perform(asked, host), { code: 0 });
  t.equal(drbd.node('hatwo').role, 'Primary');
});

void t.test('an unsafe configuration is rejected unless allow_data_loss is set', async (t) => {
  const { ask } = bench({ isGuarded: false });
  for (const task of ['start', 'validate-all'])
    t.match(await ask('haone', task), {
      code: OCF.notConfigured,
      reason: /r0 could lose writes: set "fencing resource-and-stonith"/,
    });
  t.match(await ask('haone', 'start', { allow_data_loss: 'yes' }), { code: 0 });
  t.match(await ask('haone', 'stop'), { code: 0 }, 'stop does not check the configuration');
});

void t.test('after a split brain, a node that lacks data is not promoted', async (t) => {
  const { ask, score, drbd, hosts } = bench({ isGuarded: false }, true);
  for (const node of NODES) await ask(node, 'start');
  await ask('haone', 'promote');
  drbd.cutLink();
  t.match(await ask('hatwo', 'promote'), { code: 0 }, 'allow_data_loss permits the promotion');
  for (const node of NODES) drbd.write(node, node);
  await ask('haone', 'monitor');
  drbd.mendLink();
  const before = hosts.hatwo.now();
  await hosts.hatwo.sleep(60_000);
  t.match(await ask('hatwo', 'demote'), { code: 0 });
  const [time] = JSON.parse(hosts.hatwo.fileTexts.get(RECORD) ?? '') as readonly DrbdAloneTime[];
  t.equal(
    Date.parse(time?.to ?? ''),
    before + 60_000,
    'the disconnected period lasts until the demotion',
  );
  for (const node of NODES) await ask(node, 'monitor');
  t.same(NODES.map(score), ['10000', undefined]);
  t.match(await ask('hatwo', 'promote'), {
    code: OCF.error,
    reason: /cannot promote r0: it is not replicating with haone/,
  });
  t.same(drbd.node('hatwo').writes, ['hatwo'], 'no data was discarded');
  for (const node of NODES) t.match(hosts[node].fileTexts.get(RECORD), /"from":"1970/, node);
});

void t.test('demote and stop wait for a device that is still open, then report it', async (t) => {
  const { ask, drbd } = bench();
  await ask('haone', 'start');
  await ask('haone', 'promote');
  drbd.node('haone').isBusy = true;
  for (const task of ['demote', 'stop'])
    t.match(await ask('haone', task), {
      code: OCF.error,
      reason:
        'drbdsetup secondary 0 failed: 0: State change failed: (-12) Device is held open by someone',
    });
  t.equal(drbd.node('haone').role, 'Primary');
});

void t.test(
  'a resource that is not defined on the node is reported as not installed',
  async (t) => {
    const { ask } = bench();
    const other = { drbd_resource: 'r7' };
    t.match(await ask('haone', 'monitor', other), {
      code: OCF.notInstalled,
      reason: /'r7' not defined/,
    });
    t.match(await ask('haone', 'start', other), { code: OCF.notInstalled });
    t.match(await ask('haone', 'stop', other), { code: OCF.ok });
  },
);

void t.test('a notification updates the promotion score', async (t) => {
  const { ask, score, drbd } = bench();
  await ask('haone', 'start');
  t.equal(score('haone'), '1000', "the peer's state is unknown");
  drbd.run('hatwo', ['drbdadm', 'up', 'r0']);
  const told = { CRM_meta_notify_type: 'post', CRM_meta_notify_operation: 'start' };
  t.match(await ask('haone', 'notify', told), { code: 0 });
  t.equal(score('haone'), '10000');
});

for (const version of [8, 9] as const) {
  void t.test(
    `DRBD ${version}: a running resource is monitored and stopped despite a broken drbd.conf`,
    async (t) => {
      const { ask, hosts, drbd } = bench({ version });
      await ask('haone', 'start');
      await ask('haone', 'promote');
      const stderr = "/etc/drbd.d/r1.res:3: Parse error: ';' expected,\n\tbut got '}' (TK 125)\n";
      const { haone } = hosts;
      const host: AgentTestHost = {
        ...haone,
        run: (command) =>
          command[0] === 'drbdadm'
            ? Promise.resolve({ code: 10, stdout: '', stderr, failure: undefined })
            : haone.run(command),
      };
      const perform = (task: string): Promise<Outcome> =>
        agent.perform({ task, resource: 'disk', parameters: { drbd_resource: 'r0' } }, host);
      t.match(await perform('monitor'), {
        code: OCF.promoted,
        warnings: [{ code: 'not-replicating' }, { message: /r1.res:3: Parse error/ }],
      });
      t.match(await perform('demote'), { code: OCF.ok });
      t.equal(drbd.node('haone').role, 'Secondary');
      t.match(await perform('stop'), { code: OCF.ok });
      t.notOk(drbd.node('haone').isUp);
      t.match(await perform('start'), { code: OCF.notInstalled, reason: /r1.res:3: Parse error/ });
      drbd.run('haone', ['drbdadm', 'up', 'r0']);
      drbd.run('haone', ['drbdadm', 'primary', 'r0']);
      haone.fileTexts.set('/run/resource-agents/volume-r0.json', '{"name":');
      t.match(await perform('monitor'), { code: OCF.promoted }, 'promoted by hand, damaged cache');
      t.match(await perform('stop'), { code: OCF.ok }, 'stop succeeds without cached information');
      t.notOk(drbd.node('haone').isUp);
    },
  );
}

void t.test(
  'stop succeeds if DRBD is not installed, but fails if it cannot be queried',
  async (t) => {
    for (const [errno, code] of [
      ['ENOENT', OCF.ok],
      ['EAGAIN', OCF.error],
    ] as const) {
      const host = createAgentTestHost({
        run: ([program = '']) =>
          errno === 'ENOENT' && !program.startsWith('drbd')
            ? { code: 1, stderr: 'Datei oder Verzeichnis nicht gefunden' }
            : { code: undefined, failure: `spawn ${program} ${errno}` },
      });
      const asked = { task: 'stop', resource: 'disk', parameters: { drbd_resource: 'r0' } };
      t.match(await agent.perform(asked, host), { code }, errno);
    }
  },
);

void t.test('a failure to set the promotion score does not fail monitor or stop', async (t) => {
  const { ask, hosts, drbd } = bench();
  await ask('haone', 'start');
  await ask('haone', 'promote');
  const { haone } = hosts;
  const stderr = 'haone is not in a membership yet';
  const host: AgentTestHost = {
    ...haone,
    run: (command) =>
      command[0] === 'crm_attribute'
        ? Promise.resolve({ code: 1, stdout: '', stderr, failure: undefined })
        : haone.run(command),
  };
  for (const [task, code] of [
    ['monitor', OCF.promoted],
    ['stop', OCF.ok],
  ] as const) {
    const asked = { task, resource: 'disk', parameters: { drbd_resource: 'r0' } };
    t.match(await agent.perform(asked, host), { code }, task);
  }
  t.notOk(drbd.node('haone').isUp);
  t.match(haone.logged, [{ text: /not in a membership/ }, { text: /not in a membership/ }]);
});
