/** Tests parsing DRBD's output formats into a common representation. */
import { type DrbdHost, readDrbdCopies, readDrbdResources } from '@holdfast/drbd';
import t from 'tap';
import { parseDrbdConf } from '#src/conf.js';
import { parseProcDrbd } from '#src/proc-status.js';
import { parseDrbdSetupStatus } from '#src/setup-status.js';
import { DUMP, DUMP_TIEBREAKER, PROC_RESYNC, procDrbd, RESOURCE, SETUP_STATUS } from './samples.js';

const ZERO = '0'.repeat(16);

void t.test('DRBD 8.4 reports states by minor number', (t) => {
  t.match(parseProcDrbd(PROC_RESYNC, RESOURCE), {
    role: 'Secondary',
    volumes: [{ volume: 0, disk: 'Inconsistent' }],
    peers: [
      {
        ...{ name: 'hatwo', connection: 'Connected', role: 'Primary' },
        volumes: [{ disk: 'UpToDate', outOfSyncBytes: 18_568 * 1024 }],
      },
    ],
  });
  const second = { volume: 1, minor: 10, disk: '/dev/sdb' };
  const both = { ...RESOURCE, volumes: [...RESOURCE.volumes, second] };
  t.match(
    parseProcDrbd(PROC_RESYNC, both),
    { peers: [{ connection: 'Connecting' }] },
    'the worse of the two states is used',
  );
  for (const minor of [3, 4])
    t.equal(
      parseProcDrbd(PROC_RESYNC, { ...RESOURCE, volumes: [{ ...second, minor }] }),
      undefined,
      'the resource is not up',
    );
  t.match(parseProcDrbd(procDrbd('StandAlone Primary/Unknown UpToDate/DUnknown'), RESOURCE), {
    peers: [{ connection: 'StandAlone', role: 'Unknown' }],
  });
  t.end();
});

void t.test('DRBD 9 reports states in JSON', (t) => {
  const three = { name: 'r0', hosts: ['haone', 'hatwo', 'hathree'] };
  t.match(parseDrbdSetupStatus(SETUP_STATUS, three), {
    role: 'Primary',
    volumes: [{ volume: 0, disk: 'UpToDate', isClient: false }],
    peers: [
      { name: 'hatwo', connection: 'StandAlone', volumes: [{ outOfSyncBytes: 512 * 1024 }] },
      { name: 'hathree', connection: 'Connected', volumes: [{ isClient: true }] },
    ],
  });
  const two = { name: 'r0', hosts: ['haone', 'hatwo'] };
  t.equal(parseDrbdSetupStatus(SETUP_STATUS, two)?.peers.length, 1, 'hathree has no copy');
  t.match(
    parseDrbdSetupStatus(SETUP_STATUS.replace('"hatwo"', '"other"'), two),
    { peers: [{ connection: 'StandAlone' }] },
    'a copy that is not found by name counts as StandAlone',
  );
  t.equal(parseDrbdSetupStatus('[\n]\n', three), undefined, 'the resource is down');
  t.match(
    parseDrbdSetupStatus('[{"name":"r0","role":"Secondary"}]', three),
    { peers: [{ connection: 'StandAlone' }] },
    'a peer that DRBD does not list is absent and counts as unknown',
  );
  t.end();
});

void t.test('drbd.conf yields the local volumes and whether a disconnected primary waits', (t) => {
  t.match(parseDrbdConf(DUMP, 'haone'), [
    {
      ...{ name: 'r0', hosts: ['haone', 'hatwo'], host: 'haone', isGuarded: true },
      volumes: [
        { volume: 0, minor: 0, disk: '/dev/lodrbd' },
        { volume: 1, minor: 12, disk: '/dev/vg/logs' },
      ],
    },
    {
      ...{ name: 'shared', hosts: ['haone', 'hathree'], isGuarded: false },
      volumes: [{ volume: 0, minor: 1, disk: '/dev/sdc' }],
    },
  ]);
  t.match(parseDrbdConf(DUMP, 'hatwo'), [{ name: 'r0', volumes: [{ disk: '/dev/sdb1' }] }]);
  const with9 = DUMP.replace('resource-only', 'resource-only;\n quorum majority');
  t.equal(
    parseDrbdConf(with9, 'hathree')[0]?.isGuarded,
    true,
    'quorum protects as well as fencing',
  );
  t.end();
});

void t.test('a host without a disk has no copy', async (t) => {
  const copies = { name: 'r0', hosts: ['haone', 'hatwo'], isGuarded: true };
  const volumes = [{ minor: 0 }, { minor: 12, disk: '/dev/vg/logs' }];
  t.match(parseDrbdConf(DUMP_TIEBREAKER, 'haone'), [{ ...copies, volumes }]);
  t.match(parseDrbdConf(DUMP_TIEBREAKER, 'hathree'), [{ ...copies, host: 'hathree' }]);
  const asked: string[] = [];
  const hostOf = (name: string): DrbdHost => ({
    run: ([program, command, target = '']) => {
      const line = (current: string): string => `${current}:0000000000001000:${ZERO}:${ZERO}:1:1\n`;
      let stdout = '';
      if (program === 'uname') stdout = `${name}\n`;
      if (command === 'dump') stdout = DUMP_TIEBREAKER;
      if (program === 'drbdsetup') stdout = SETUP_STATUS;
      if (command === 'get-gi') {
        asked.push(target);
        stdout = line('0000000000002000') + (target.includes(':') ? '' : line('0000000000003000'));
      }
      return Promise.resolve({ code: 0, stdout, stderr: '' });
    },
  });
  t.match(await readDrbdCopies(hostOf('haone'), 'haone'), {
    value: [{ generations: [{ current: '0000000000002000' }, { current: '0000000000002000' }] }],
  });
  t.same(asked, ['r0/0', 'r0:hatwo/0', 'r0/1', 'r0:hatwo/1']);
  t.same(await readDrbdCopies(hostOf('hathree'), 'hathree'), { ok: true, value: [] });
});

void t.test('the common section applies to each resource', async (t) => {
  const [common = ''] = /^common .*?^}$/ms.exec(DUMP) ?? [];
  const host: DrbdHost = {
    run: ([program, , name]) => {
      if (program === 'cat') return Promise.resolve({ code: 1, stdout: '', stderr: '' });
      const stdout =
        name === undefined ? 'haone\n' : name === 'all' ? DUMP : DUMP.replace(common, '');
      return Promise.resolve({ code: 0, stdout, stderr: '' });
    },
  };
  t.match(await readDrbdResources(host, 'r0'), { value: [{ name: 'r0', isGuarded: true }] });
});
