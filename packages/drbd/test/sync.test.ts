/** Tests the rule for "in sync" on every recording of DRBD 9, and on related states of both versions. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import {
  type DrbdHost,
  type DrbdStatus,
  drbdSyncWarnings,
  findDrbdCopyProblems,
  findDrbdProblems,
  isDrbdInSync,
  isDrbdUpToDate,
  readDrbdCopies,
  readDrbdResources,
  readDrbdStatus,
  readDrbdVolumeFacts,
} from '@holdfast/drbd';
import t from 'tap';
import { parseProcDrbd } from '#src/proc-status.js';
import { parseDrbdSetupStatus } from '#src/setup-status.js';
import { readRecording, recordedHost, recordedStatus, RECORDINGS } from './recordings.js';
import {
  DUMP_TIEBREAKER,
  PROC_RESYNC,
  procDrbd,
  RESOURCE,
  SETUP_STATUS,
  statusOf,
} from './samples.js';

/** The problems and the warning codes. One reading does not show the stall of state 14. */
const RECORDED: Readonly<Record<string, readonly [string, string]>> = {
  '01-in-sync.n1': ['', ''],
  '01-in-sync.n2': ['', ''],
  '02-promoted-after-power-cut.n2': ['disconnected n1', 'not-replicating'],
  '03-verify-found-differences.n1': ['differences n2', 'copies-differ'],
  '03-verify-found-differences.n2': ['differences n1', 'copies-differ'],
  '04-primary-disk-failed.n1': ['disk-lost n2', 'not-replicating'],
  '04-primary-disk-failed.n2': ['disk-lost', 'disk-lost'],
  '05-secondary-disk-failed.n1': ['disk-lost n2', 'not-replicating'],
  '05-secondary-disk-failed.n2': ['disk-lost', 'disk-lost'],
  '08-resync-after-resize.n1': ['resynchronizing n2', 'not-replicating'],
  '08-resync-after-resize.n2': ['resynchronizing', 'not-up-to-date'],
  '09-link-cut-suspended.n1': ['disconnected n2,suspended', 'not-replicating,suspended'],
  '09-link-cut-suspended.n2': ['disconnected n1', 'not-replicating'],
  '10-link-cut-resumed.n1': ['disconnected n2', 'not-replicating'],
  '10-link-cut-resumed.n2': ['disconnected n1', 'not-replicating'],
  '11-split-brain.n1': ['disconnected n2', 'not-replicating'],
  '11-split-brain.n2': ['disconnected n1', 'not-replicating'],
  '14-primary-disk-hangs.n1': ['', ''],
  '14-primary-disk-hangs.n2': ['', ''],
  '15-resync-source-lost.n2': ['disconnected n1,not-up-to-date', 'not-replicating,not-up-to-date'],
};

function problemsOf(status: DrbdStatus | undefined): string {
  assert(status !== undefined);
  return findDrbdProblems(status)
    .map(({ kind, peer = '' }) => `${kind} ${peer}`.trim())
    .join();
}

function warningsOf(status: DrbdStatus, node = 'n2') {
  return drbdSyncWarnings({ resource: 'shop', node, status }, findDrbdProblems(status));
}

void t.test('the rule, the warnings and the metrics agree on every recorded status', async (t) => {
  const names = readdirSync(RECORDINGS)
    .map((file) => file.replace(/\.txt$/, ''))
    .filter((name) => readRecording(name).some(({ output }) => output.includes('"devices"')));
  t.same(names.sort(), Object.keys(RECORDED));
  for (const [name, [problems, codes]] of Object.entries(RECORDED)) {
    const [state = '', node = ''] = name.split('.');
    const status = recordedStatus(node, state);
    const facts = await readDrbdVolumeFacts(recordedHost(node, state));
    t.strictSame(
      [
        problemsOf(status),
        warningsOf(status)
          .map(({ code }) => code)
          .join(),
        facts?.[0]?.isInSync,
      ],
      [problems, codes, problems === ''],
      name,
    );
  }
});

void t.test('the warning about a split brain names the remedy', (t) => {
  t.match(warningsOf(recordedStatus('n2', '11-split-brain')), [
    { message: /; fix: crm volume resolve shop --keep NODE$/ },
  ]);
  t.end();
});

void t.test('the recordings in which the resource is not up', async (t) => {
  for (const state of ['06-kernel-fell-back-to-8.4', '13-new-disk'])
    t.same(await readDrbdStatus(recordedHost('n2', state), { ...RESOURCE, name: 'shop' }), {
      ok: true,
      value: undefined,
    });
  t.match(await readDrbdResources(recordedHost('n2', '07-file-for-8.4-under-9'), 'old'), {
    fault: /old\.res:4/,
  });
});

void t.test('the states of DRBD 8.4', (t) => {
  for (const [connection, disks, outOfSyncKib, expected] of [
    ['Connected', 'UpToDate/UpToDate', 0, ''],
    ['VerifyS', 'UpToDate/UpToDate', 0, ''],
    ['VerifyT', 'UpToDate/UpToDate', 4, 'differences hatwo'],
    ['Connected', 'UpToDate/UpToDate', 4, 'differences hatwo'],
    ['WFBitMapS', 'UpToDate/UpToDate', 4, 'resynchronizing hatwo'],
    ['PausedSyncS', 'UpToDate/Inconsistent', 4, 'resynchronizing hatwo'],
    ['PausedSyncT', 'Inconsistent/UpToDate', 4, 'resynchronizing'],
    ['Ahead', 'UpToDate/UpToDate', 0, 'resynchronizing hatwo'],
    ['Behind', 'Outdated/UpToDate', 4, 'resynchronizing'],
    ['Connected', 'UpToDate/Outdated', 4, 'not-up-to-date hatwo'],
    ['Connected', 'Inconsistent/UpToDate', 4, 'not-up-to-date'],
    ['Connected', 'Failed/UpToDate', 4, 'disk-lost'],
    ['Connected', 'Diskless/Diskless', 0, 'disk-lost,disk-lost hatwo'],
    ['Unheard', 'UpToDate/UpToDate', 0, 'disconnected hatwo'],
  ] as const) {
    const text = procDrbd(`${connection} Primary/Secondary ${disks}`, outOfSyncKib);
    t.equal(problemsOf(parseProcDrbd(text, RESOURCE)), expected, `${connection} ${disks}`);
  }
  t.end();
});

void t.test('differences do not keep the constraint that prevents a failover', (t) => {
  const status = recordedStatus('n2', '03-verify-found-differences');
  t.same([isDrbdInSync(status), isDrbdUpToDate(status)], [false, true]);
  t.notOk(isDrbdUpToDate({ ...status, volumes: [] }));
  t.end();
});

void t.test('the warning about a lost disk has the arguments of the replacement', (t) => {
  const healthy = procDrbd('Connected Primary/Secondary UpToDate/UpToDate');
  const text = `${healthy} 1: cs:Connected ro:Primary/Secondary ds:Diskless/UpToDate C r-----\n`;
  const volumes = [...RESOURCE.volumes, { volume: 3, minor: 1, disk: '/dev/sdc' }];
  const status = parseProcDrbd(text, { ...RESOURCE, volumes });
  assert(status !== undefined);
  t.match(warningsOf(status, 'a;b'), [
    {
      message:
        /shop\/3 .*to replace it, run crm volume replace-disk shop --node 'a;b' --volume 3 --disk DISK$/,
    },
  ]);
  t.match(warningsOf(statusOf('Connected Primary/Secondary Inconsistent/UpToDate')), [
    { message: /I\/O errors, run crm volume replace-disk/ },
  ]);
  t.match(warningsOf(statusOf('Connected Primary/Secondary Diskless/Inconsistent')), [
    { message: /only current copy/ },
  ]);
  t.end();
});

void t.test('a diskless third node does not count, whether or not it is connected', async (t) => {
  const json = SETUP_STATUS.replace('StandAlone', 'Connected')
    .replace('"Off"', '"Established"')
    .replace('DUnknown', 'UpToDate')
    .replace('"out-of-sync": 0', '"out-of-sync": 8')
    .replace('512', '0');
  t.equal(problemsOf(parseDrbdSetupStatus(json, { name: 'r0', hosts: [] })), '');
  const outputs = new Map([
    ['drbdsetup', json.replace(/("hathree",\s+"connection-state": )"Connected"/, '$1"Connecting"')],
    ['drbdadm', DUMP_TIEBREAKER],
    ['uname', 'haone'],
  ]);
  const run: DrbdHost['run'] = ([program = '']) =>
    Promise.resolve({ code: 0, stdout: outputs.get(program) ?? '', stderr: '' });
  t.match(await readDrbdVolumeFacts({ run }), [
    { isInSync: true, peers: [{ id: '1' }, { connection: 'Connecting' }] },
  ]);
});

void t.test(
  'a lost disk is not read, and is reported once under the name of its node',
  async (t) => {
    const copies = [];
    for (const host of ['n1', 'n2']) {
      const read = await readDrbdCopies(
        recordedHost(host, '05-secondary-disk-failed'),
        `node-${host}`,
      );
      assert(read.ok);
      copies.push(...read.value);
    }
    t.same(
      copies.map(({ generations }) => generations.length),
      [1, 0],
    );
    t.same(
      findDrbdCopyProblems(copies).map(({ node }) => node),
      ['node-n2'],
    );
  },
);

void t.test('the metrics and the warnings have the rate and the end of a copy', async (t) => {
  const state = '08-resync-after-resize';
  t.match(await readDrbdVolumeFacts(recordedHost('n1', state)), [
    { peers: [{ statistics: { 'copy-rate': 399 * 1024, 'copy-remaining': 66 } }] },
  ]);
  t.match(warningsOf(recordedStatus('n1', state)), [
    { message: /to n2 \(19% done, 399 KiB\/s, about 1m6s remaining\)/ },
  ]);
});

void t.test('both versions report counters and progress', (t) => {
  t.match(recordedStatus('n1', '08-resync-after-resize'), {
    volumes: [
      { sizeBytes: 98_264 * 1024, io: { writtenBytes: 19_993 * 1024, metadataWrites: 17 } },
    ],
    peers: [{ volumes: [{ pending: 1, progress: { percent: 19.06, remainingSeconds: 66 } }] }],
  });
  t.match(
    parseProcDrbd(PROC_RESYNC.replace('lo:0', 'lo:2').replace('0:00:09', '1:02:09'), RESOURCE),
    {
      volumes: [{ io: { writtenBytes: 18_300 * 1024, lowerPending: 2 } }],
      peers: [{ volumes: [{ progress: { percent: 33.4, remainingSeconds: 3729 } }] }],
    },
  );
  const json = readRecording('08-resync-after-resize.n1')[0]?.output.replace(': 66,', ': -nan,');
  const status = parseDrbdSetupStatus(json ?? '', { name: 'shop', hosts: [] });
  t.strictSame(status?.peers[0]?.volumes[0]?.progress, {
    percent: 19.06,
    bytesPerSecond: 399 * 1024,
  });
  const progressOf = (text: string): unknown =>
    parseProcDrbd(text, RESOURCE)?.peers[0]?.volumes[0]?.progress;
  t.match(progressOf(PROC_RESYNC), { bytesPerSecond: 1912 * 1024 });
  t.match(progressOf(PROC_RESYNC.replace('speed: 1,912', 'speed: 1,024,000')), {
    bytesPerSecond: 1000 * 1024 * 1024,
  });
  for (const idle of [
    PROC_RESYNC.replace('speed: 1,912', 'speed: 0'),
    PROC_RESYNC.replace('K/sec', 'K/sec (stalled)'),
  ])
    t.strictSame(progressOf(idle), { percent: 33.4, bytesPerSecond: 0 });
  t.end();
});
