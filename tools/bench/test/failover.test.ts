/** Tests the calculations of the failover benchmark, and that its service detects a second instance. */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { PduEvent } from '@holdfast/lab';
import t from 'tap';
import { outageSeconds } from '#src/failover/client.js';
import { queriesPerTenSeconds } from '#src/failover/idle.js';
import { failoverFindings, outageVerdict, overlapVerdict } from '#src/failover/verdicts.js';

const FIRST = { machine: 'one', startedAtTicks: 1 };
const RESTARTED = { machine: 'one', startedAtTicks: 2 };

void t.test('the outage is the longest time between two responses', (t) => {
  const rows = [
    { servers: [FIRST, FIRST, FIRST], seconds: 0, why: 'every request was served' },
    { servers: [FIRST, undefined, FIRST], seconds: 2, why: 'one request failed' },
    { servers: [FIRST, RESTARTED], seconds: 1, why: 'a restart between two requests' },
    { servers: [FIRST, undefined, undefined], seconds: NaN, why: 'the service never returned' },
  ];
  for (const { servers, seconds, why } of rows) {
    const requests = servers.map((server, index) => ({ atMs: index * 1000, server }));
    t.equal(`${outageSeconds(requests)}`, `${seconds}`, why);
  }
  t.end();
});

void t.test('a row compares medians, but a single round can be a violation', (t) => {
  const [plain, strict] = [{ what: 'a failure' }, { what: 'a failure', forbidsOutage: true }];
  const { ratios, violations = {} } = failoverFindings([
    outageVerdict('slow', plain, { holdfast: [1, 1, 9], pacemaker: [9, 11] }),
    outageVerdict('failed', plain, { holdfast: [1, 1, NaN], pacemaker: [10] }),
    outageVerdict('peer failed', plain, { holdfast: [1], pacemaker: [NaN] }),
    outageVerdict('steady', strict, { holdfast: [0, 0], pacemaker: [] }),
    outageVerdict('interrupted', strict, { holdfast: [0, 0, 1], pacemaker: [] }),
    overlapVerdict(1, 0),
  ]);
  t.equal(ratios['slow'], 0.1);
  t.strictSame(Object.keys(violations), ['failed', 'interrupted', 'overlaps']);
  t.equal(overlapVerdict(0, 1).violation, undefined, "Pacemaker's overlaps are only reported");
  t.end();
});

void t.test('queries are counted for each node and outlet', (t) => {
  const gets = (address: string, outlet: number, times: readonly number[]): PduEvent[] =>
    times.map((at) => ({
      ...{ kind: 'get', outlet, value: 'on', seq: 0, at },
      by: { kind: 'snmp', address, port: 1, community: 'private', request: at },
    }));
  const steady = [0, 10_000, 20_000];
  t.equal(queriesPerTenSeconds([]), 0);
  t.equal(queriesPerTenSeconds([...gets('a', 1, steady), ...gets('b', 1, [5000, 15_000])]), 1);
  t.equal(queriesPerTenSeconds(gets('a', 1, [0, 5, 10_000, 10_005])), 1, 'two requests per query');
  t.equal(queriesPerTenSeconds([...gets('a', 1, steady), ...gets('a', 2, [0, 5000])]), 2);
  const extra = gets('a', 1, [0, 10_000, 15_000, 25_000]);
  t.equal(queriesPerTenSeconds(extra, [{ fromMs: 14_000, toMs: 16_000 }]), 1, 'during a boot');
  t.equal(queriesPerTenSeconds(extra, [{ fromMs: 1000, toMs: 2000 }]), 1.2, 'at another time');
  t.end();
});

void t.test('a server that starts beside another one records the overlap', async (t) => {
  const directory = t.testdir();
  const overlaps = join(directory, 'overlaps');
  const program = join(CHECKOUT, 'tools/bench/src/failover/server.pl');
  for (const server of [0, 1].map(() => spawn(program, ['127.0.0.1', '0', directory])))
    t.teardown(() => void server.kill());
  const read = (): string => (existsSync(overlaps) ? readFileSync(overlaps, 'utf8') : '');
  await eventually('an overlap is recorded', () => read() !== '');
  t.match(read(), /^\S+\n$/, 'only the second server reports it');
});
