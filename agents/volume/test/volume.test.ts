/** Tests the agent on a simulated DRBD pair, in scenarios that can cause data loss. */
import { OCF, type Outcome } from '@holdfast/agent';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import { type DrbdAloneTime, drbdAloneTimesPath } from '@holdfast/drbd';
import {
  CommandPair,
  type CommandPairOptions,
  testEachVersion,
} from '@holdfast/simulated-drbd/test/command-pair.js';
import { agent } from '@holdfast/volume';
import t from 'tap';

type Bench = {
  readonly drbd: CommandPair;
  readonly hosts: Readonly<Record<'haone' | 'hatwo', AgentTestHost>>;
  readonly ask: (
    node: 'haone' | 'hatwo',
    task: string,
    more?: Readonly<Record<string, string>>,
  ) => Promise<Outcome>;
  /** Returns the node's promotion score, or undefined if the node cannot be promoted. */
  readonly score: (node: 'haone' | 'hatwo') => string | undefined;
};

function bench(options: CommandPairOptions, risky = false): Bench {
  const drbd = new CommandPair(options);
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

testEachVersion('start, promote, demote and stop', async (t, version) => {
  const { ask, score, hosts } = bench({ version });
  for (const node of NODES) {
    t.match(await ask(node, 'monitor'), { code: OCF.notRunning });
    t.match(await ask(node, 'stop'), { code: OCF.ok }, 'stop succeeds if the resource is down');
  }
  for (const node of NODES) t.match(await twice(() => ask(node, 'start')), [DONE, DONE]);
  for (const node of NODES)
    t.equal(hosts[node].commands.filter((line) => line === 'drbdadm up r0').length, 1);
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

testEachVersion('after a power cut the other node has every write', async (t, version) => {
  const { ask, score, drbd } = bench({ version });
  for (const node of NODES) await ask(node, 'start');
  await ask('haone', 'promote');
  drbd.write('haone', 'a');
  drbd.cutPower('haone');
  t.match(await ask('hatwo', 'promote'), { code: 0 });
  t.same(drbd.writes('hatwo'), ['a']);
  drbd.write('hatwo', 'b');
  t.match(await ask('haone', 'start'), { code: 0 });
  t.same(drbd.writes('haone'), ['a', 'b'], 'the returning node resynchronizes');
  await ask('haone', 'monitor');
  t.equal(score('haone'), '10000');
});

testEachVersion('promote waits until DRBD notices that the peer has died', async (t, version) => {
  const { ask, drbd, hosts } = bench({ version });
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
  t.equal(drbd.status('hatwo')?.role, 'Primary');
});

testEachVersion(
  'an unsafe configuration is rejected unless allow_data_loss is set',
  async (t, version) => {
    const { ask } = bench({ version, fencing: 'dont-care' });
    for (const task of ['start', 'validate-all'])
      t.match(await ask('haone', task), {
        code: OCF.notConfigured,
        reason: /r0 could lose writes: set "fencing resource-and-stonith"/,
      });
    t.match(await ask('haone', 'start', { allow_data_loss: 'yes' }), { code: 0 });
    t.match(await ask('haone', 'stop'), { code: 0 }, 'stop does not check the configuration');
  },
);

testEachVersion(
  'after a split brain, a node that lacks data is not promoted',
  async (t, version) => {
    const { ask, score, drbd, hosts } = bench({ version, fencing: 'dont-care' }, true);
    for (const node of NODES) await ask(node, 'start');
    await ask('haone', 'promote');
    drbd.cutLink();
    t.match(await ask('hatwo', 'promote'), { code: 0 }, 'allow_data_loss permits the promotion');
    for (const node of NODES) drbd.write(node, node);
    await ask('haone', 'monitor');
    drbd.restoreLink();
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
    t.same(drbd.writes('hatwo'), ['hatwo'], 'no data was discarded');
    for (const node of NODES) t.match(hosts[node].fileTexts.get(RECORD), /"from":"1970/, node);
  },
);

testEachVersion(
  'demote and stop wait for a device that is still open, then report it',
  async (t, version) => {
    const { ask, drbd } = bench({ version });
    for (const node of NODES) await ask(node, 'start');
    await ask('haone', 'promote');
    drbd.holdOpen('haone');
    const target = version === 8 ? '0' : 'r0';
    for (const task of ['demote', 'stop'])
      t.match(await ask('haone', task), {
        code: OCF.error,
        reason: `drbdsetup secondary ${target} failed: ${target}: State change failed: (-12) Device is held open by someone`,
      });
    t.equal(drbd.status('haone')?.role, 'Primary');
  },
);

testEachVersion(
  'a resource that is not defined on the node is reported as not installed',
  async (t, version) => {
    const { ask } = bench({ version });
    const other = { drbd_resource: 'r7' };
    t.match(await ask('haone', 'monitor', other), {
      code: OCF.notInstalled,
      reason: /'r7' not defined/,
    });
    t.match(await ask('haone', 'start', other), { code: OCF.notInstalled });
    t.match(await ask('haone', 'stop', other), { code: OCF.ok });
  },
);

testEachVersion('a notification updates the promotion score', async (t, version) => {
  const { ask, score, drbd } = bench({ version });
  for (const node of NODES) await ask(node, 'start');
  drbd.cutPower('hatwo');
  await ask('haone', 'monitor');
  t.equal(score('haone'), '1000', "the peer's state is unknown");
  drbd.drbdadm('hatwo', 'up');
  const told = { CRM_meta_notify_type: 'post', CRM_meta_notify_operation: 'start' };
  t.match(await ask('haone', 'notify', told), { code: 0 });
  t.equal(score('haone'), '10000');
});

testEachVersion(
  'a running resource is monitored and stopped despite a broken drbd.conf',
  async (t, version) => {
    const { ask, hosts, drbd } = bench({ version });
    for (const node of NODES) await ask(node, 'start');
    await ask('haone', 'promote');
    drbd.cutPower('hatwo');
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
    t.equal(drbd.status('haone')?.role, 'Secondary');
    t.match(await perform('stop'), { code: OCF.ok });
    t.equal(drbd.status('haone'), undefined);
    t.match(await perform('start'), { code: OCF.notInstalled, reason: /r1.res:3: Parse error/ });
    drbd.drbdadm('haone', 'up', 'primary');
    haone.fileTexts.set('/run/resource-agents/volume-r0.json', '{"name":');
    t.match(await perform('monitor'), { code: OCF.promoted }, 'promoted by hand, damaged cache');
    t.match(await perform('stop'), { code: OCF.ok }, 'stop succeeds without cached information');
    t.equal(drbd.status('haone'), undefined);
  },
);

void t.test(
  'a status that is not understood fails a probe, but not a recurring monitor',
  async (t) => {
    const host = createAgentTestHost({
      run: ([program]) => (program === 'drbdsetup' ? '[{"name":' : { code: 1 }),
    });
    const monitor = (CRM_meta_interval: string) => {
      const parameters = { drbd_resource: 'r0', CRM_meta_role: 'Promoted', CRM_meta_interval };
      return agent.perform({ task: 'monitor', resource: 'disk', parameters }, host);
    };
    t.match(await monitor('10000'), {
      code: OCF.promoted,
      warnings: [{ code: 'monitor-unknown' }],
    });
    t.match(await monitor('0'), { code: OCF.error });
  },
);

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

testEachVersion(
  'a failure to set the promotion score does not fail monitor or stop',
  async (t, version) => {
    const { ask, hosts, drbd } = bench({ version });
    for (const node of NODES) await ask(node, 'start');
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
    t.equal(drbd.status('haone'), undefined);
    t.match(haone.logged, [{ text: /not in a membership/ }, { text: /not in a membership/ }]);
  },
);
