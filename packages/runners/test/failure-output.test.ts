/** Tests the output that explains a failure, and the logs that store it. */
import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { appendToLog, readLogFrom, readLogTail } from '#src/output/log-files.js';
import { outputExcerpt } from '#src/output/excerpt.js';
import { ResourceLogs } from '#src/output/resource-logs.js';
import { resourceLogPath } from '#src/ocf/state-directory.js';
import { fakeSystemd } from './fake-systemd.ts';
import { harness, script } from './support.ts';

const NO_SECRETS = { secrets: [], privateNames: [] };

void t.test('the excerpt keeps the relevant lines of the output', (t) => {
  const rows: readonly (readonly [why: string, output: string, excerpt: string])[] = [
    ['the last three lines', 'a\nb\n\nc\nd\n', 'b | c | d'],
    [
      'an error before a usage text',
      'cannot open x\nusage:\n -a\n -b\n',
      'cannot open x | -a | -b',
    ],
    [
      'no stack frames',
      'Error: boom\n    at f (x.js:1)\n    at g (x.js:2)\n\nNode.js v20.1\n',
      'Error: boom',
    ],
    ['no colors or control characters', '\x1b[31mred\x1b[0m\x00\ufffe!\r\n', 'red  !'],
    ['no warnings, no repetitions', 'holdfast-warning:a:b\nretry\nretry\n', 'retry'],
    ['a long line is cut', 'x'.repeat(100_000), `${'x'.repeat(219)}…`],
  ];
  for (const [why, output, excerpt] of rows) t.equal(outputExcerpt(output), excerpt, why);
  t.end();
});

void t.test('a log is read in complete lines, across a rotation', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-log-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const path = join(directory, 'a.log');
  writeFileSync(path, 'first\nsecond\n');
  const tail = await readLogTail(path, 9);
  t.equal(tail?.text, 'second\n');
  appendFileSync(path, 'third\nhalf');
  const next = await readLogFrom(path, tail?.position, 100, 0);
  t.equal(next?.text, 'third\n', 'an incomplete line is held back');
  renameSync(path, `${path}.1`);
  writeFileSync(path, 'new\n');
  const rest = await readLogFrom(path, next?.position, 100, 0);
  t.equal(rest?.text, 'half');
  t.equal((await readLogFrom(path, rest?.position, 100, 0))?.text, 'new\n');
  writeFileSync(path, 'x'.repeat(1024 * 1024));
  await appendToLog(path, 'rotated\n');
  t.equal(readFileSync(path, 'utf8'), 'rotated\n');
});

void t.test(
  'a failure includes the last output of the agent or its service, with secrets masked',
  async (t) => {
    const log = '"$HOLDFAST_RESOURCE_LOG_DIR/$OCF_RESOURCE_INSTANCE.service.log"';
    const h = harness({
      ocf: {
        'test/quiet': 'echo "bad login $OCF_RESKEY_password at pg://u:hunter2@db"; exit 1',
        'test/reason': 'echo noise >&2; echo ocf-exit-reason:it broke >&2; exit 1',
        'test/service': `[ "$1" != start ] || echo "cannot bind" >>${log}; exit 7`,
      },
    });
    t.teardown(h.close);
    const failed = await h.run(
      h.op('ocf:test:quiet', 'start', { parameters: { password: 'sesame' } }),
    );
    t.equal(failed.lastOutput, 'bad login ****** at pg://u:******@db');
    t.equal((await h.run(h.op('ocf:test:reason', 'start'))).lastOutput, undefined);

    const start = h.op('ocf:test:service', 'start');
    const serviceLog = resourceLogPath(h.root, start.resource, 'service');
    writeFileSync(serviceLog, 'an earlier run with sesame\n');
    t.equal((await h.run(start)).lastOutput, 'cannot bind');
    t.equal((await h.run({ ...start, task: 'monitor' })).lastOutput, undefined, 'a probe');
    const monitor = { ...start, task: 'monitor', intervalMs: milliseconds(1000) };
    t.equal((await h.run(monitor)).lastOutput, 'cannot bind');

    const parts = await eventuallyValue(
      'the monitor is logged',
      () => h.runners.readLog({ resource: start.resource, lines: 50 }, NO_SECRETS),
      (seen) => seen[0]?.text.includes(' monitor (') === true,
    );
    t.equal(
      parts[1]?.text,
      'an earlier run with ******\ncannot bind\n',
      'an earlier password is also masked',
    );

    const longId = 'x'.repeat(300);
    const old = resourceLogPath(h.root, longId, 'agent');
    writeFileSync(old, '');
    utimesSync(old, 0, 0);
    const logs = new ResourceLogs(h.root);
    logs.beginOperation(longId, 'stop');
    await logs.sweep(8 * 24 * 3_600_000, new Set([longId]));
    t.ok(existsSync(old), 'an old log is kept while its resource is configured');
    await logs.sweep(8 * 24 * 3_600_000, new Set());
    logs.close();
    t.same([existsSync(old), existsSync(serviceLog)], [false, true]);
  },
);

void t.test('the output of an agent that logs to syslog is still captured', async (t) => {
  process.env['HA_LOGFACILITY'] = 'daemon';
  const h = harness({
    ocf: { 'test/syslog': 'echo "ERROR: $1 went wrong" >>"$HA_LOGFILE"; exit 1' },
  });
  delete process.env['HA_LOGFACILITY'];
  t.teardown(h.close);
  t.equal((await h.run(h.op('ocf:test:syslog', 'start'))).lastOutput, 'ERROR: start went wrong');
  t.equal((await h.run(h.op('ocf:test:syslog', 'stop'))).lastOutput, 'ERROR: stop went wrong');
});

void t.test('a failed unit is explained by its journal', async (t) => {
  const systemd = fakeSystemd();
  const journal = [
    'Started web.service - Web.',
    'bind: Address already in use',
    'web.service: Main process exited, code=exited, status=98/n/a',
  ];
  script(join(systemd.unitFolder, '../bin/journalctl'), `printf '%s\\n' '${journal.join("' '")}'`);
  const h = harness({ unitFolder: systemd.unitFolder });
  t.teardown(async () => {
    await h.close();
    systemd.close();
  });
  systemd.set('web.service', 'loaded', 'failed');
  const result = await h.run(h.op('systemd:web', 'monitor', { intervalMs: milliseconds(1000) }));
  t.match(result, { rc: 7, reason: 'failed', lastOutput: journal.slice(1).join(' | ') });
});

void t.test("a unit's arguments are masked in its journal", async (t) => {
  const systemd = fakeSystemd();
  script(join(systemd.unitFolder, '../bin/journalctl'), 'echo "dump: bad option -pTr0ub4dor"');
  const h = harness({ unitFolder: systemd.unitFolder });
  t.teardown(async () => {
    await h.close();
    systemd.close();
  });
  systemd.set('web.service', 'loaded', 'failed');
  systemd.setCommand('web.service', '/bin/dump -pTr0ub4dor');
  const result = await h.run(h.op('systemd:web', 'monitor', { intervalMs: milliseconds(1000) }));
  t.match(result.lastOutput, 'dump: bad option');
  t.notMatch(JSON.stringify(result), 'Tr0ub4dor');
});
