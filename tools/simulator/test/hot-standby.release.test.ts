/** The course of a loan in a whole cluster. */
import t from 'tap';
import { simulate } from '#src/run/simulate.js';
import type { ClusterDesign, Step } from '#src/scenario/scenario.js';

const CLUSTER: ClusterDesign = {
  ...{ nodes: 2, tokenMs: 3000, links: 1, quorum: {}, resourceDefaults: {}, properties: {} },
  ...{ fencing: 'shared-pdu', slowestDeviceMs: 600 },
  delay: { node: 'haone', ms: 5000, style: 'base' },
  resources: [
    { id: 'proxy', kind: 'clone', monitorS: 10, hotStandby: 'service' },
    {
      id: 'vip',
      kind: 'group',
      monitorS: 10,
      hotStandby: 'address',
      after: 'proxy',
      isColocated: true,
      prefers: 'haone',
    },
  ],
};

/** Returns the changes in the set of nodes that have the first address, during 20 s. A borrower has an asterisk. */
function holders(faults: readonly Partial<Step>[], design: Partial<ClusterDesign> = {}): string {
  const steps = faults.map((fault) => ({ atMs: 2000, kind: '', node: 'haone', ...fault }));
  const scenario = {
    seed: 2,
    level: 'memberships',
    cluster: { ...CLUSTER, ...design },
    steps,
    lengthMs: 22_000,
  } as const;
  const seen: { readonly at: number; readonly text: string }[] = [];
  const { violation, startedAt = 0 } = simulate(scenario, (world) => {
    world.on('stepped', () => {
      const names = world.loans
        .holders('vip-1')
        .map(({ name }) => name + (world.loans.isBorrowedBy(name, 'vip-1') ? '*' : ''));
      const text = names.join('+') || 'none';
      if (text !== seen.at(-1)?.text) seen.push({ at: world.now(), text });
    });
  });
  const changes = seen.filter(({ at }) => at > startedAt && at < startedAt + 22_000);
  return violation?.text ?? changes.map(({ text }) => text).join(' ');
}

const HANG = { kind: 'freeze', forMs: 60_000 };
const SILENT_PDU = { atMs: 0, kind: 'device', value: 'silent', forMs: 60_000 };

void t.test('a loan is returned, adopted, or lasts', (t) => {
  t.equal(holders([{ kind: 'isolate', forMs: 2000 }]), 'haone+hatwo* haone');
  t.equal(holders([{ kind: 'isolate', forMs: 2000 }], { clientNetwork: 'separate' }), '');
  t.match(
    holders([HANG], { resourceDefaults: { 'resource-stickiness': '1000' } }),
    /^haone\+hatwo\* hatwo\* hatwo$/,
  );
  t.equal(holders([SILENT_PDU, HANG]), 'haone+hatwo*');
  const refresh = { atMs: 12_000, kind: 'refresh', node: 'hatwo', peer: 'hatwo', value: 'all' };
  t.equal(holders([SILENT_PDU, HANG, refresh]), 'haone+hatwo*');
  t.end();
});

void t.test('maintenance leaves a loan in place, and standby ends it', (t) => {
  const after = (step: Partial<Step>): string =>
    holders([
      SILENT_PDU,
      HANG,
      { atMs: 12_000, node: 'hatwo', peer: 'hatwo', forMs: 60_000, ...step },
    ]);
  t.equal(after({ kind: 'maintenance' }), 'haone+hatwo*');
  t.equal(after({ kind: 'node-maintenance' }), 'haone+hatwo*');
  t.equal(after({ kind: 'node-maintenance', node: 'haone' }), 'haone+hatwo*');
  t.equal(after({ kind: 'unmanage', target: 'vip' }), 'haone+hatwo*');
  t.equal(after({ kind: 'standby' }), 'haone+hatwo* haone');
  t.end();
});

void t.test('only one of three nodes borrows, and none beside the previous release', (t) => {
  const short = { kind: 'freeze', forMs: 2000 };
  t.equal(holders([short], { nodes: 3 }), 'haone+hathree* haone');
  t.equal(holders([short], { hasPreviousRelease: true }), '');
  t.end();
});
