/** Exercises the rules of `docs/operate/service-checks.md` for failures that are only reported, and for a threshold. */
import type { ServiceCheckRecord } from '@holdfast/recovery';
import { between, CHECK_REPORT, type Host, pick, StatusReader } from '@holdfast/world';
import { colocationElement } from '../cluster/constraint-forms.ts';
import { type CibEdit, setResourceValue } from '../steps/cib-edits.ts';
import { type Bench, FAILOVER_MS, REACTION_MS } from './bench.ts';
import { A, B, MONITOR, prefer, put, service, SERVICE_AGENT } from './elements.ts';

const ADDRESS = '192.168.1.100';
const OPERATIONS = [MONITOR, { name: 'start', timeout: '20s' }];

function meta(resource: string, name: string, value: string | null): CibEdit {
  return setResourceValue(resource, 'meta_attributes', name, value);
}

/** `A` is a guest, or a service that depends on the address `B`. Its check is added while it is running. */
export function checkSettings(bench: Bench): void {
  const { world, random, one } = bench;
  const isGuest = random.chance(1, 2);
  const threshold = between(random, 1, 3);
  const recoveries = bench.collect('check-failed');
  const failing = new Set([one.name as string]);
  world.checkFaults.add({ resource: A, effect: 'errors', isActive: (node) => failing.has(node) });
  addService(bench, isGuest, threshold);
  bench.expectOn(A, one);
  bench.configure('add a check', meta(A, 'service-check', `${ADDRESS}:80`));
  bench.throughout('a check that has never passed is only reported', () => recoveries.length === 0);
  failing.clear();
  bench.run(REACTION_MS);
  const unmanaged = isGuest ? A : pick(random, [A, B]);
  bench.stage.waivers.waive('stop-order', 'a resource is unmanaged');
  bench.configure(`unmanage ${unmanaged}`, meta(unmanaged, 'is-managed', 'false'));
  failing.add(one.name);
  bench.throughout('the failure is only reported', () => recoveries.length === 0);
  // Other nodes check a guest only while it passes its own check, because it may be booting.
  if (!isGuest)
    bench.expect(
      hasClientFailure(bench.other),
      `${bench.other.name} reports the failure as a client`,
    );
  bench.commit(`manage ${unmanaged}`, [meta(unmanaged, 'is-managed', null)]);
  bench.expectElsewhere(A, one, FAILOVER_MS);
  bench.expect(
    recoveries.length === threshold,
    `the service moves after ${threshold} failures, not ${recoveries.length}`,
  );
  if (world.hosts.length > 2) return;
  failing.add(bench.other.name);
  bench.run(FAILOVER_MS);
  // Without `failure-retry`, the last node is not banned.
  bench.expectOn(A, bench.other);
}

function addService(bench: Bench, isGuest: boolean, threshold: number): void {
  const agent = { ...SERVICE_AGENT, type: isGuest ? 'vm' : 'service' };
  const settings = { 'migration-threshold': String(threshold), 'service-check-timeout': '5s' };
  const address = [
    put(service(B, { agent: { ...SERVICE_AGENT, type: 'address' } })),
    setResourceValue(B, 'instance_attributes', 'ip', ADDRESS),
    put(colocationElement('x-with', { first: B, then: A })),
  ];
  bench.configure(
    `add a ${agent.type} with migration-threshold=${threshold}`,
    put(service(A, { agent, meta: settings, ops: OPERATIONS })),
    prefer(A, bench.one),
    ...(isGuest ? [] : address),
  );
}

function hasClientFailure({ daemon, name }: Host): boolean {
  const report =
    daemon === undefined ? '[]' : new StatusReader(daemon).reportOf(name, CHECK_REPORT);
  return (JSON.parse(report) as readonly ServiceCheckRecord[]).some(
    ({ clientFailure }) => clientFailure !== null,
  );
}
