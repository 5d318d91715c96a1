/** Tests the added fencing settings on real files, which the real drbdadm reads in the syntax of DRBD 8.4 and 9. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { OCF } from '@holdfast/agent';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { missing } from '@holdfast/base/test/needs.js';
import { agent } from '@holdfast/volume';
import t, { type Test } from 'tap';

type Options = {
  readonly version?: 8 | 9;
  readonly body?: string;
  readonly common?: string;
  readonly node?: string;
  readonly peer?: string;
};

const skip = missing({ root: true, packages: ['drbd-utils'] });
const FENCE = '/usr/lib/drbd/crm-fence-peer';
const POLICY = /^ +fencing +resource-and-stonith;/m;

function volume(test: Test, { version = 8, body = '', common = '', ...names }: Options = {}) {
  const { node = hostname(), peer = 'hatwo' } = names;
  const root = test.testdir({ 'drbd.d': {}, shared: {}, bin: {} });
  writeFileSync(`${root}/bin/modinfo`, `#!/bin/sh\necho ${version}.4.11\n`, { mode: 0o755 });
  const [conf, file] = [`${root}/drbd.conf`, `${root}/shared/r0.conf`];
  const on = (name: string, id: number) =>
    `  on ${name} { ${version === 9 ? `node-id ${id}; ` : ''}address 127.0.0.${id}:7788; }\r\n`;
  const text = `# M\xfcller's volume\nresource "r0" {\r\n  device /dev/drbd0; disk /dev/null; meta-disk internal;\n  ${body}\n${on(hostname(), 1)}${on(peer, 2)}}`;
  writeFileSync(conf, `global { usage-count no; }\ncommon { ${common} }\ninclude "drbd.d/*";\n`);
  writeFileSync(file, text, { encoding: 'latin1', mode: 0o640 });
  symlinkSync(file, `${root}/drbd.d/r0.res`);
  const kernel = { state: '', isReadOnly: false };
  const env = { PATH: `${root}/bin:/usr/sbin:/usr/bin:/sbin:/bin` };
  const execute = ([program = '', ...words]: readonly string[], more = {}) => {
    const ran = spawnSync(program, words, { env: { ...env, ...more }, encoding: 'utf8' });
    return { code: ran.status ?? 1, stdout: ran.stdout, stderr: ran.stderr };
  };
  const host = createAgentTestHost({
    node,
    run: (command, _, options) => {
      const line = command.join(' ');
      if (line === 'cat /proc/drbd') return `version: ${version}.4.11\n${kernel.state}\n`;
      if (line.includes('--scope nodes'))
        return `<nodes><node uname="${node}"/><node uname="hatwo"/></nodes>`;
      if (line.startsWith('drbdsetup status')) return version === 9 ? '[]' : { code: 20 };
      if (/^(drbdsetup|cibadmin|crm_|test -x \/usr\/lib\/holdfast)/.test(line)) return undefined;
      if (kernel.isReadOnly && options.env !== undefined)
        return { code: 1, stderr: 'cp: Read-only file system' };
      if (command[0] !== 'drbdadm') return execute(command, options.env);
      return line.includes(' dump ') ? execute(['drbdadm', '-c', conf, ...command.slice(-2)]) : '';
    },
  });
  const files = {
    read: (path: string) =>
      path.startsWith(root) && existsSync(path)
        ? Promise.resolve(readFileSync(path, 'utf8'))
        : host.files.read(path),
    write: (path: string, content: string) => {
      if (path.startsWith(root)) mkdirSync(dirname(path), { recursive: true });
      return host.files.write(path, content);
    },
    remove: host.files.remove,
  };
  const context = { ...host, files, logDirectory: `${root}/var/log/holdfast/resources` };
  const perform = (task: string, more: Readonly<Record<string, string>> = {}) => {
    const parameters = { drbd_resource: 'r0', CRM_meta_on_node: node, ...more };
    return agent.perform({ task, resource: 'disk', parameters }, context);
  };
  return {
    ...{ root, file, text, kernel, perform },
    guard: (occasion = 'start', more = {}) =>
      perform('notify', { CRM_meta_guard: occasion, ...more }),
    read: (path = file) => readFileSync(path, 'latin1'),
    dump: () => execute(['drbdadm', '-c', conf, 'dump', 'r0']).stdout,
    changes: () => host.commands.filter((line) => /-options|adjust|down|disconnect/.test(line)),
  };
}

const up = (connection: string, roles: string, disks = 'UpToDate/UpToDate') =>
  ` 0: cs:${connection} ro:${roles} ds:${disks} C r-----\n    ns:0 nr:0 dw:0 dr:0 al:0 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0`;

for (const version of [8, 9] as const)
  void t.test(`DRBD ${version}: a file without fencing is completed once`, { skip }, async (t) => {
    const { guard, dump, read, text, root, file } = volume(t, { version });
    t.same(await guard(), { code: OCF.ok, reason: '', output: '' });
    const suffix = version === 9 ? '.9.sh' : '.sh';
    t.match(dump(), POLICY);
    t.match(dump(), `holdfast-exec ${FENCE}${suffix}`);
    t.match(dump(), version === 9 ? /unfence-peer .*-unfence-peer\.9/ : /after-resync.*unfence/);
    t.equal(/auto-promote +no/.test(dump()), version === 9);
    t.match(read(), "# M\xfcller's volume");
    t.equal(statSync(file).mode & 0o777, 0o640);
    const completed = read();
    await guard();
    t.equal(read(), completed);
    t.equal(read(`${root}/var/lib/holdfast-volumes/r0.original`), text);
  });

const ACTIVE = 'disk { fencing resource-and-stonith; }';
for (const [name, options] of Object.entries<Options>({
  'dont-care': { body: 'disk { fencing dont-care; }' },
  'dont-care in the common section': { common: 'disk { fencing dont-care; }' },
  'a policy with a handler of its own': { body: `${ACTIVE} handlers { fence-peer /bin/true; }` },
  'a peer in another cluster': { peer: 'remote' },
}))
  void t.test(`${name} is left alone`, { skip }, async (t) => {
    const { guard, read, text } = volume(t, options);
    t.equal((await guard()).warnings, undefined);
    t.equal(read(), text);
  });

for (const [name, options, expected] of [
  [
    'a policy without handlers',
    { common: 'disk { fencing resource-only; }' },
    /^(?!.*fencing ).*crm-fence-peer.*crm-unfence-peer/s,
  ],
  [
    'a handler without the unfence handler',
    { body: `${ACTIVE} handlers { fence-peer "${FENCE}.sh --id-prefix own"; }` },
    /after-resync-target "\/usr\/lib\/drbd\/crm-unfence-peer.sh --id-prefix own"/,
  ],
  [
    'a handler without a policy',
    { common: 'handlers { fence-peer /bin/true; }' },
    /^(?!.*handlers).*resource-and-stonith/s,
  ],
  [
    'the script of the other version',
    { body: `${ACTIVE} handlers { fence-peer ${FENCE}.9.sh; }` },
    /crm-unfence-peer\.sh.*crm-fence-peer\.sh/s,
  ],
  [
    'another use of after-resync-target',
    { common: String.raw`handlers { after-resync-target "logger \"in sync\""; }` },
    /crm-unfence-peer.sh; logger \\"in sync\\"";/,
  ],
] as const)
  void t.test(`${name} gets only what it lacks`, { skip }, async (t) => {
    const { guard, dump } = volume(t, options);
    t.equal((await guard()).warnings, undefined);
    t.match(dump(), expected);
  });

void t.test('a running primary gets the policy while it is connected', { skip }, async (t) => {
  const { perform, kernel, changes, dump } = volume(t);
  const monitor = () => perform('monitor', { CRM_meta_interval: '10000' });
  kernel.state = up('WFConnection', 'Primary/Unknown', 'UpToDate/DUnknown');
  await perform('monitor', { CRM_meta_interval: '0' });
  t.notMatch(dump(), POLICY, 'a probe changes nothing');
  t.match(await monitor(), { code: OCF.promoted });
  t.match(dump(), POLICY);
  t.same(changes(), []);
  kernel.state = up('Connected', 'Primary/Secondary');
  t.notMatch(JSON.stringify(await monitor()), 'unsafe-configuration');
  await monitor();
  t.same(changes(), ['drbdsetup disk-options 0 --fencing=resource-and-stonith']);
});

void t.test('the volume agent completes a file before it starts', { skip }, async (t) => {
  const { perform, kernel, read, text, dump } = volume(t);
  kernel.state = up('Connected', 'Secondary/Secondary');
  t.match(await perform('validate-all'), { code: OCF.ok });
  t.match(await perform('start', { allow_data_loss: 'yes' }), { code: OCF.ok });
  t.equal(read(), text);
  t.match(await perform('start'), { code: OCF.ok });
  t.match(dump(), POLICY);
});

for (const [name, options, reason] of [
  ['a read-only file', {}, /cannot change .*r0.conf: cp: Read-only/],
  ['another node name', { node: 'other' }, /hostnamectl set-hostname other/],
  ['a missing handler', { common: 'handlers { fence-peer /opt/gone; }' }, /needs \/opt\/gone/],
] as const)
  void t.test(`with ${name}, a promotion needs the peer`, { skip }, async (t) => {
    const { guard, kernel, read, text } = volume(t, options);
    kernel.isReadOnly = true;
    kernel.state = up('Connected', 'Secondary/Secondary');
    t.match(await guard('promote'), {
      code: OCF.ok,
      warnings: [{ code: 'unsafe-configuration', message: reason }],
    });
    kernel.state = up('WFConnection', 'Secondary/Unknown', 'UpToDate/DUnknown');
    t.match(await guard('promote'), { code: OCF.noPrivilege, reason });
    t.equal(read(), text);
  });

void t.test('an unfence handler that cannot be added blocks nothing', { skip }, async (t) => {
  const { guard, kernel } = volume(t, { body: `${ACTIVE} handlers { fence-peer ${FENCE}.sh; }` });
  kernel.isReadOnly = true;
  kernel.state = up('WFConnection', 'Secondary/Unknown', 'UpToDate/DUnknown');
  t.same(await guard('promote'), { code: OCF.ok, reason: '', output: '' });
});

void t.test('a guarded copy does not replace an unguarded primary', { skip }, async (t) => {
  const { guard, kernel } = volume(t);
  kernel.state = up('WFConnection', 'Secondary/Unknown', 'UpToDate/DUnknown');
  t.match(await guard('promote'), { code: OCF.ok });
  t.match(await guard('promote', { CRM_meta_unguarded_peer: 'hatwo' }), {
    code: OCF.noPrivilege,
  });
});

void t.test('a change that drbdadm rejects is rolled back', { skip }, async (t) => {
  const { guard, read, text, root } = volume(t, { version: 9 });
  writeFileSync(
    `${root}/bin/drbdadm`,
    `#!/bin/sh\n! grep -q fencing ${root}/drbd.d/* && exec /usr/sbin/drbdadm "$@"\n`,
    { mode: 0o755 },
  );
  t.match(await guard(), { warnings: [{ message: /drbdadm rejects them/ }] });
  t.equal(read(), text);
});
