/** Runs designs through failures, each in a network namespace of its own. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { installedCommand } from '@holdfast/base/installation';
import { missing } from '@holdfast/base/test/needs.js';
import t, { type Test } from 'tap';
import { OUTSIDE, THREE_NODES } from './designs.js';
import { ISOLATED, PLAYGROUND, Session } from './session.js';

const options = {
  timeout: 600_000,
  skip: missing({ root: true, packages: ['iproute2', 'strace'] }),
};

/** The agents send their datagrams from an ephemeral port on 127.0.0.1. */
const DEVICE_RESPONSE = /sendm?msg\(.*htons\([3-6]\d{4}\), sin_addr=inet_addr\("127\.0\.0\.1"/;
const HOST_FILE =
  /"\/(etc|run|var\/lib|var\/log)\/(holdfast|corosync|pacemaker)|"\/dev\/watchdog|sysrq-trigger|bin\/(systemctl|ssh)"/;

function play(t: Test, design: string, script: string, ...args: string[]): Promise<string> {
  const file = join(t.testdir({ design }), 'design');
  return new Session(t, [...ISOLATED, ...PLAYGROUND, '--cib', file, ...args]).finish(script);
}

void t.test('no address, name or path of the design is ever used', { ...options }, async (t) => {
  const directory = t.testdir({ design: THREE_NODES });
  const [design, trace] = [join(directory, 'design'), join(directory, 'trace')];
  const calls = 'trace=connect,sendto,sendmsg,sendmmsg,execve,openat';
  const strace = ['strace', '-f', '--seccomp-bpf', '-s', '0', '-e', calls, '-o', trace];
  const session = new Session(t, [...ISOLATED, ...strace, ...PLAYGROUND, '--cib', design]);
  const failure = await session.finish(`
expect 'on: alpha' crm resource status web
expect 'does not run ocf:example:vm' crm --force configure primitive late ocf:example:vm
expect 'ip leads outside' crm resource param right set ip 127.9.9.20
expect 'does not send alerts' cibadmin -M -c -o configuration -X '<configuration><alerts><alert id="a" path="/outside/a"/></alerts></configuration>'
expect 'does not use SSH' crm cluster stop --all
expect 'not available in the playground' crm cluster run true
crm verify || true
crm resource preflight || true
cut-link alpha uplink; expect 'on: (beta|gamma)' crm resource status web
restore-link alpha uplink; expect 'on: alpha' crm resource status web
fail-resource web; expect 'injected with fail-resource' crm status
freeze beta; expect 'of beta .* succeeded using bmc-beta' crm fence history
expect 'Online: . alpha beta gamma' crm status
cut-link gamma; expect 'of gamma .* succeeded using uplink, cloud' crm fence history
restore-link gamma; expect 'Online: . alpha beta gamma' crm status
expect 'another power supply' unplug alpha right
unplug alpha; expect 'of alpha .* succeeded using left-a, right' crm fence history`);
  t.equal(failure, '');
  t.notMatch(session.output, 'not switched off together');
  const lines = readFileSync(trace, 'utf8').split('\n');
  t.strictSame(
    lines.filter((line) => OUTSIDE.test(line) || HOST_FILE.test(line)),
    [],
  );
  const network = await session.see(/https:\/\/(127\.\d+\.)/);
  const port = await session.see(/https:\S+:(\d+)/);
  const contacts = lines.filter(
    (line) => line.includes('sa_family=AF_INET') && !DEVICE_RESPONSE.test(line),
  );
  t.ok(contacts.length > 100, 'the trace shows the traffic of the nodes');
  t.strictSame(
    contacts.filter((line) => !line.includes(`"${network}`) || line.includes('htons(53)')),
    [],
  );
  t.ok(contacts.some((line) => line.includes(`htons(${port})`)));
});

void t.test(
  'a real service waits for a broken device, and is rehearsed',
  { ...options },
  async (t) => {
    const design = `primitive shop ocf:holdfast:service params command="/bin/sleep 900" op monitor interval=5s
location home shop 10: hatwo`;
    const script = `
crm cluster stop; crm cluster start; expect 'Failover: ready' crm status
crm cluster rehearse --power-cycle --yes || true
expect 'ready and proven' crm status
break-device fencing refuse; freeze hatwo; expect 'of hatwo .*(failed|FAILED)' crm fence history
repair-device pdu1; unplug hatwo; expect 'on: haone' crm resource status shop
expect 'hatwo is off' on hatwo crm status
plug hatwo; expect 'on: hatwo' on hatwo crm resource status shop`;
    t.equal(await play(t, design, script, '--real', 'shop'), '');
  },
);

void t.test("the user's own agent fences through its own device", { ...options }, async (t) => {
  const cwd = t.testdir();
  execFileSync(installedCommand('crm'), ['ra', 'new', '--template', 'fence', 'fence_own'], { cwd });
  const own = [
    '--fence-agent',
    join(cwd, 'fence_own/agent.js'),
    '--device',
    join(cwd, 'fence_own/device.js'),
  ];
  const script = `expect stonith:fence_own crm status
freeze haone; expect 'on: hatwo' crm resource status shop
expect 'device1 .* 1 power cuts' devices`;
  t.equal(await new Session(t, [...ISOLATED, ...PLAYGROUND, ...own]).finish(script), '');
});

void t.test("the user's own resource agent fails over", { ...options }, async (t) => {
  const cwd = t.testdir({
    design: 'primitive p ocf:local:prom\nclone c p meta promotable=true',
  });
  execFileSync(installedCommand('crm'), ['ra', 'new', '--template', 'promotable', 'prom'], { cwd });
  const command = [...ISOLATED, ...PLAYGROUND, '--cib', join(cwd, 'design')];
  for (const name of ['c', 'ocf:local:prom']) {
    const refused = new Session(t, [...command, '--real', name, '--', 'true']);
    t.equal(await refused.exitCode, 65);
    t.match(refused.output, /^holdfast playground: .*ocf:local:prom is not installed.*--agent/);
  }
  const script = `expect 'primitive p ocf:local:prom' crm configure show
expect 'Promoted: . ha' crm status
unplug hatwo; expect 'Promoted: . haone' crm status
unplug haone
for each in 'crm status' 'crm cluster start'; do expect 'haone is off; run: plug haone' $each; done
plug haone; plug hatwo; expect 'Promoted: . ha' crm status`;
  t.equal(await new Session(t, [...command, '--agent', join(cwd, 'prom')]).finish(script), '');
});

void t.test('a shared disk reboots a frozen node only once', { ...options }, async (t) => {
  const design =
    'node a\nnode b\nnode c\nprimitive f stonith:external/sbd params pcmk_delay_base=2s';
  const script = `expect 'shared disk .*/disk1' devices; expect 'watchdog .* 5 s' devices
freeze b; expect 'of b .* succeeded' crm fence history
expect 'Online: . a b c' crm status
devices; [ "$(devices | grep -c 'machine b is off')" = 1 ]`;
  t.equal(await play(t, design, script), '');
});

for (const [kind, fencing, fault, recovery] of [
  ['a shared disk', 'primitive f stonith:external/sbd', 'freeze b', ''],
  // After a watchdog reset, a connected node may rejoin before the cluster has declared it lost.
  [
    'a watchdog',
    'node c\nproperty stonith-watchdog-timeout=-1',
    'freeze b; cut-link b',
    'restore-link b',
  ],
  [
    'a switch',
    'primitive f stonith:fence_ifmib params ip=127.9.9.1 pcmk_host_map="a:1;b:2"',
    'freeze b',
    'thaw b; unplug b; plug b; crm --force fence on b',
  ],
] as const)
  void t.test(`${kind} fences a frozen node`, { ...options }, async (t) => {
    const design = `node a\nnode b\nprimitive r ocf:example:r\nlocation l r 10: b\n${fencing}`;
    const script = `${fault}; expect 'of b .* succeeded' crm fence history
${recovery}
expect 'Online: . a b' crm status`;
    t.equal(await play(t, design, script), '');
  });
