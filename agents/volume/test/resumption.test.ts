/** Tests a copy whose node has booted alone, and the save of a copy that has diverged. */
import type { Outcome } from '@holdfast/agent';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import {
  CommandPair,
  type DrbdVersion,
  testEachVersion,
} from '@holdfast/simulated-drbd/test/command-pair.js';
import { agent } from '@holdfast/volume';

type Node = {
  readonly drbd: CommandPair;
  readonly host: AgentTestHost;
  readonly ask: (task: string) => Promise<Outcome>;
  readonly isScored: () => boolean;
};

const NONE = '0'.repeat(16);
const DISK_PREPARATIONS = {
  Consistent: [],
  Outdated: ['outdate'],
  Inconsistent: ['create-md --force'],
};

/** A command that contains a key of `outputs` prints its value, or fails if that is undefined. */
function hatwo(
  version: DrbdVersion,
  outputs: Record<string, string | undefined>,
  handler?: string,
): Node {
  outputs['self::clone'] = '<clone id="disks"/>';
  const drbd = new CommandPair({ version, handler });
  const host = createAgentTestHost({ node: 'hatwo', run: (command) => drbd.run('hatwo', command) });
  const run: AgentTestHost['run'] = async (command) => {
    const key = Object.keys(outputs).find((each) => command.join(' ').includes(each));
    const stdout = outputs[key ?? ''];
    if (key !== undefined)
      return {
        code: Number(stdout === undefined),
        stdout: stdout ?? '',
        stderr: '',
        failure: undefined,
      };
    return host.run(command);
  };
  const parameters = { drbd_resource: 'r0', CRM_meta_on_node: 'hatwo' };
  return {
    ...{ drbd, host },
    ask: (task) => agent.perform({ task, resource: 'disk', parameters }, { ...host, run }),
    isScored: () => host.nodeAttributes.get('master-disk')?.has('hatwo') === true,
  };
}

testEachVersion('which disks may be promoted without the peer', async (t, version) => {
  const survivor = { 'resume-policy': 'safe', '--partition': 'hatwo', '--quorum': '1' };
  for (const [outputs, expected, handler] of [
    [{}, []],
    [{ 'holdfast-resumed': 'current' }, ['Consistent']],
    [{ 'holdfast-resumed': 'current' }, [], 'stonith_admin-fence-peer.sh'],
    [{ 'holdfast-resumed': 'unblocked' }, []],
    [{ 'holdfast-resumed': 'forced' }, ['Consistent', 'Outdated']],
    [{ 'holdfast-resumed': 'forced' }, [], 'x; } net { after-sb-1pri discard-secondary'],
    [survivor, ['Consistent']],
    [{ ...survivor, 'resume-policy': 'never' }, []],
    [{ ...survivor, '--partition': 'haone hatwo' }, []],
    [{ ...survivor, 'stonith-enabled': 'false' }, []],
    [{ ...survivor, '--quorum': '0' }, []],
    [{ ...survivor, 'holdfast-started-alone': 'true' }, []],
  ] as const) {
    const scored: string[] = [];
    for (const [disk, commands] of Object.entries(DISK_PREPARATIONS)) {
      const node = hatwo(version, outputs, handler);
      node.drbd.drbdadm('hatwo', ...commands);
      const { warnings } = await node.ask('start');
      t.equal(node.drbd.status('hatwo')?.disk, disk);
      t.equal(JSON.stringify(warnings).includes('cannot take over'), !node.isScored());
      if (node.isScored()) scored.push(disk);
    }
    t.same(scored, expected, JSON.stringify([outputs, handler]));
  }
});

testEachVersion('a diverged copy is discarded only after it has been saved', async (t, version) => {
  const outputs: Record<string, string | undefined> = {
    ...{ 'resume-policy': 'safe', '/sys/block': '2048' },
    ...{ 'df -B1': '1000 9000000000', 'sync /': undefined },
  };
  const { drbd, host, ask, isScored } = hatwo(version, outputs);
  drbd.start().cutLink();
  drbd.drbdadm('hatwo', 'primary', 'secondary');
  drbd.restoreLink();
  const [current = '', base = ''] =
    drbd.run('haone', ['drbdadm', 'get-gi', 'r0'])?.stdout.split(':') ?? [];
  host.nodeAttributes.set('volume-disk-report', new Map([['haone', `Primary ${current}:${base}`]]));
  const changes = () =>
    host.commands.filter((line) => /^drbd\w+ (?!dump|get-gi|status|show)/.test(line));
  const monitor = async (): Promise<string> => JSON.stringify((await ask('monitor')).warnings);
  t.notMatch(await monitor(), /diverged/, 'only resume-policy=always resolves a split brain');
  outputs['resume-policy'] = 'always';
  t.match(await monitor(), /no room for 1 MiB/);
  outputs['df -B1'] = '8000000000 9000000000';
  t.match([await monitor(), await monitor()], [/being saved/, /being saved/]);
  outputs['resume-policy'] = undefined;
  t.match(await monitor(), /crm_attribute .* failed/, 'a failed query does not end the save');
  outputs['resume-policy'] = 'always';
  t.equal(host.running.size, 1);
  host.running.clear();
  t.match(await monitor(), /cannot be saved .*save.log/);
  t.same([changes(), isScored()], [[], false]);
  outputs['sync /'] = '';
  t.match([await monitor(), await monitor()], [/has been saved/, /has been saved/]);
  t.same(changes(), ['drbdadm connect --discard-my-data r0']);
  outputs['get-gi'] = `${'4000'.padStart(16, '0')}:${NONE}:${base}:${NONE}:1:1:0:0:0:0:0\n`;
  t.match(await monitor(), /has been saved/);
  t.equal(host.running.size, 0, 'a resynchronization that begins during a monitor is not saved');
});

testEachVersion(
  'a promotion is forced only after the peer has been excluded',
  async (t, version) => {
    for (const [outputs, isForced] of [
      [{ '--create': '' }, true],
      [{ '--create': undefined }, false],
      [{ '//rsc_location': '<expression value="haone"/>' }, false],
    ] as const) {
      const { drbd, host, ask } = hatwo(version, { 'holdfast-resumed': 'current', ...outputs });
      drbd.drbdadm('hatwo', 'up');
      await ask('promote');
      t.equal(host.commands.includes('drbdadm primary --force r0'), isForced);
    }
  },
);
