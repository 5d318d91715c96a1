import { nodeName } from '@holdfast/base';
import { fenceDelayFindings } from '@holdfast/findings/producers';
import t from 'tap';
import { trackSlowQueries } from '#src/members/slow-queries.js';

void t.test('only a delay that is at risk affects the verdict', (t) => {
  const delay = {
    protects: null,
    configuredMs: 5000,
    skewMs: 3000,
    levels: [
      {
        target: nodeName('b'),
        devices: ['pdu'],
        drilledMs: null,
        queriedMs: 0,
        dischargeMs: 0,
        beforeMs: 0,
      },
    ],
    commands: [],
    changes: [],
  };
  for (const [shortestMs, risk, expected] of [
    [5000, null, ''],
    [null, null, ''],
    [4000, null, 'fence-delay-long advice'],
    [6000, null, 'fence-delay-tight advice'],
    [8000, 'too-short', 'fence-delay-short unproven'],
    [null, 'unmeasured', 'not-drilled unproven'],
  ] as const) {
    const findings = fenceDelayFindings({ ...delay, shortestMs, risk });
    t.equal(findings.map(({ code, impact }) => `${code} ${impact}`).join(), expected);
  }
  t.end();
});

void t.test('a device is slow after three slow responses in a row, until a fast one', (t) => {
  const track = trackSlowQueries();
  const path = { device: { id: 'pdu' }, baseline: { sentAt: 0, receivedAt: 0 } };
  const reported = [5000, 20, 2500, 3100, 2900, 20].map((tookMs, index) => {
    path.baseline = { sentAt: 10_000 * index, receivedAt: 10_000 * index + tookMs };
    track([path]);
    return track([path])[0]?.tookMs ?? 0;
  });
  t.same(reported, [0, 0, 0, 0, 2000, 0]);
  t.end();
});
