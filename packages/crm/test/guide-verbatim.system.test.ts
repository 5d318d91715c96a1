/** Runs the command blocks of the two-node guide verbatim in a system shell. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { readDrbdGuide } from '@holdfast/base/test/drbd-guide.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { cibSectionElements, findCrmObject } from '@holdfast/crm-language';
import { readCrmshRecording } from '@holdfast/crm-language/test/support/crmsh-cases.js';
import t, { type Test } from 'tap';
import { CRM_MAIN } from './support/crm.js';
import { type FakeDaemon, fakeDaemon, withStatus } from './support/fake-daemon.js';
import { RUNNING } from './support/guide.js';
import { givenConfiguration, canonicalCib } from './support/given-cases.js';

const skip = missing({ cases: ['guide'] });
const withRecordings = { skip: missing({ cases: ['guide', 'crmsh-recordings'] }) };

type Terminal = (text: string) => Promise<EndedProgram>;

/** Returns a shell in which `crm` is Holdfast's and `sudo` needs no password. */
function openTerminal(t: Test, daemon: FakeDaemon): Terminal {
  const directory = join(t.testdir(), 'bin');
  mkdirSync(directory);
  const program = (name: string, text: string): void => {
    writeFileSync(join(directory, name), `#!/bin/sh\nexec ${text}\n`, { mode: 0o755 });
  };
  program('sudo', '"$@"');
  program('crm', `"${process.execPath}" "${CRM_MAIN}" "$@"`);
  const env = {
    ...process.env,
    PATH: `${directory}:${process.env['PATH'] ?? ''}`,
    HOLDFAST_SOCKET: daemon.path,
    DRBD_MOUNT_DIR: '/mnt/drbd0',
    HAONE_ADDR: '127.0.0.11',
    HATWO_ADDR: '127.0.0.12',
    netaddr: '',
  };
  return (text) => runProgram(['sh'], { env, cwd: t.testdirName }, text);
}

void t.test("the guide's two configuration blocks are accepted", withRecordings, async (t) => {
  const daemon = await fakeDaemon(t);
  const type = openTerminal(t, daemon);
  const [diskBlock = '', serviceBlock = ''] = readDrbdGuide().configure;
  const first = await type(diskBlock);
  t.equal(first.code, 0, first.err);
  const recorded = (
    readCrmshRecording('recorded.json') as readonly { id: string; expected_xml: string }[]
  ).find(({ id }) => id === 'live-seed-k8s-two-node-1');
  const want = givenConfiguration(recorded?.expected_xml ?? '');
  for (const section of ['resources', 'constraints'])
    t.same(
      cibSectionElements(daemon.cib, section).map(canonicalCib),
      want.children.flatMap((each) =>
        each.kind === 'element' && each.name === section
          ? each.children.flatMap((object) =>
              object.kind === 'element' ? [canonicalCib(object)] : [],
            )
          : [],
      ),
      section,
    );
  const second = await type(serviceBlock);
  t.equal(second.code, 0, second.err);
  t.equal(cibSectionElements(daemon.cib, 'constraints').length, 4);
  t.ok(findCrmObject(daemon.cib, 'ha_k8s_failover_service'));
});

void t.test("the guide's move commands and script queries work", { skip }, async (t) => {
  const daemon = await fakeDaemon(t);
  const type = openTerminal(t, daemon);
  await type(readDrbdGuide().configure.join('\n'));
  daemon.cib = withStatus(daemon.cib, RUNNING);
  const [status = '', move = '', clear = ''] = readDrbdGuide().commands;
  t.match((await type(status)).out, 'Online: [ haone hatwo ]');
  const moved = await type(move.replace('<primary_node_name>', 'hatwo'));
  t.equal(moved.code, 0, moved.err);
  t.ok(findCrmObject(daemon.cib, 'cli-prefer-fs_res'));
  t.equal((await type(clear)).code, 0);
  t.notMatch(JSON.stringify(daemon.cib), 'cli-');

  // The guide's recovery script depends on the following commands.
  t.match(await type('crm resource status drbd_master_slave | grep Promoted'), {
    code: 0,
    out: 'resource drbd_master_slave is running on: haone Promoted\n',
  });
  t.match(await type('crm node standby && crm node online'), { code: 0 });
  for (const command of ['clear', 'cleanup'])
    for (const id of ['ha_k8s_failover_service', 'fs_res', 'drbd_master_slave'])
      t.match(await type(`crm resource ${command} ${id}`), { code: 0 }, `${command} ${id}`);
});

void t.test("the guide's corosync.conf is accepted with warnings", { skip }, async (t) => {
  const type = openTerminal(t, await fakeDaemon(t));
  const { code, err } = await type(
    `cat >corosync.conf <<EOF\n${readDrbdGuide().corosyncConf}EOF\ncrm corosync verify corosync.conf`,
  );
  t.equal(code, 0, err);
  for (const doubt of ['secauth', 'broadcast', 'bindnetaddr', 'last_man_standing', 'single link'])
    t.match(err, doubt);
});
