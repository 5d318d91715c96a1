/** Tests how benchmark rounds are summarized, and how a machine's resource usage is measured. */
import { readlinkSync } from 'node:fs';
import t from 'tap';
import { pairFindings } from '#src/runtime/figures.js';
import { machineCpuSeconds, machineMemoryMb } from '#src/runtime/usage.js';

const ABOUT = { measure: 'start', what: 'a start', unit: 's' };

void t.test('the ratio is the median of the rounds, but one round can be a violation', (t) => {
  const errors = { ...ABOUT, mustBeZero: true, isHoldfastOnly: true };
  const { ratios, violations = {} } = pairFindings([
    { figure: 'outlier', about: ABOUT, ours: [9, 2, 2], theirs: [10, 10, 10] },
    { figure: 'slower host', about: ABOUT, ours: [2, 20, 20], theirs: [10, 10, 100] },
    { figure: 'failed', about: ABOUT, ours: [2, NaN, 2], theirs: [10, 10, 10] },
    { figure: 'peer failed', about: ABOUT, ours: [2, 2, 2], theirs: [10, NaN, 10] },
    { figure: 'no error', about: errors, ours: [0, 0, 0], theirs: [] },
    { figure: 'one error', about: errors, ours: [0, 1, 0], theirs: [] },
  ]);
  t.equal(Object.values(ratios).join(' '), '0.2 0.2 NaN NaN');
  t.strictSame(Object.keys(violations), ['failed', 'one error']);
  t.end();
});

void t.test('a cost that both products have can be left out of a ratio', (t) => {
  const about = { ...ABOUT, excessUnit: 100 };
  t.strictSame(pairFindings([{ figure: 'excess', about, ours: [70], theirs: [50] }]).ratios, {
    excess: 0.2,
  });
  t.end();
});

void t.test('only the processes in the given namespace are counted', (t) => {
  const own = new Set([readlinkSync('/proc/self/ns/pid')]);
  const before = machineCpuSeconds(own);
  const start = process.cpuUsage();
  const usedUs = ({ user, system } = process.cpuUsage(start)): number => user + system;
  while (usedUs() < 300_000);
  t.ok(machineCpuSeconds(own) - before >= 0.1, 'this process was busy for 0.3 s');
  t.ok(machineMemoryMb(own) > 10, 'Node.js alone uses more than 10 MB');
  const nobody = new Set(['pid:[1]']);
  t.equal(machineCpuSeconds(nobody), 0);
  t.equal(machineMemoryMb(nobody), 0);
  t.end();
});
