/** Exercises the rules of `docs/operate/systemd.md` for one of the two units of a group that has a service check. */
import { newXmlElement } from '@holdfast/cib';
import { between, pick } from '@holdfast/world';
import { nvSet } from '../cluster/cib.ts';
import { type Bench, REACTION_MS } from './bench.ts';
import { A, B, MONITOR, MONITOR_MS, prefer, put, service, type Values } from './elements.ts';
import { Unit } from './units.ts';

const GROUP = 'x-group';
const UNIT_AGENT = { class: 'systemd', type: 'unit' };
const RECIPE: Values = { 'failure-retry': '5m' };

/** With a threshold of their own, users have chosen that every failure counts. */
const SETTINGS: readonly { readonly meta: Values; readonly isOwn: boolean }[] = [
  { meta: RECIPE, isOwn: false },
  { meta: { ...RECIPE, 'migration-threshold': '3' }, isOwn: false },
  { meta: {}, isOwn: false },
  { meta: { 'migration-threshold': '3' }, isOwn: true },
  { meta: { ...RECIPE, 'migration-threshold': '5' }, isOwn: true },
];

type Site = (typeof SETTINGS)[number] & {
  readonly bench: Bench;
  /** The unit `A`. */
  readonly unit: Unit;
  /** Whether the check fails without that unit. */
  readonly isEssential: boolean;
  /** Whether the group may run only on `bench.one`. */
  readonly isLastNode: boolean;
  readonly starts: () => number;
};

export function unitExits(bench: Bench): void {
  const { world, random, agents, one } = bench;
  const [unit] = [A, B].map((id) => new Unit(bench, id, B)) as [Unit, Unit];
  const site: Site = {
    ...{ ...pick(random, SETTINGS), bench, unit },
    isEssential: random.chance(1, 2),
    isLastNode: random.chance(1, 2),
    starts: () => agents.runsOf(B, 'start').length,
  };
  world.log('world', `the check ${site.isEssential ? 'needs' : 'does not need'} ${A}`);
  world.checkFaults.add({
    resource: B,
    effect: 'errors',
    isActive: (node) => site.isEssential && world.host(node).services.get(A) === undefined,
  });
  unit.brokenOn = random.chance(1, 3) ? one : undefined;
  addGroup(site);
  if (unit.brokenOn !== undefined) {
    expectFailedStart(site);
    return;
  }
  bench.expectOn(B, one);
  bench.run(2 * MONITOR_MS);
  stopByHand(site);
  exit(site);
}

function addGroup({ bench, meta, isLastNode }: Site): void {
  const group = newXmlElement('group', { id: GROUP }, [
    ...nvSet('meta_attributes', `${GROUP}-meta`, { ...meta, 'service-check': '8080' }),
    ...[A, B].map((id) => service(id, { agent: UNIT_AGENT, ops: [MONITOR] })),
  ]);
  const bans = (isLastNode ? bench.except(bench.one) : []).map(({ name: node }) =>
    put(
      newXmlElement('rsc_location', { id: `x-ban-${node}`, rsc: GROUP, node, score: '-INFINITY' }),
    ),
  );
  bench.configure('add two units', put(group), prefer(GROUP, bench.one), ...bans);
}

/** If the unit can start on no other node, the rest of the group starts, and the check decides. */
function expectFailedStart({ bench, isOwn, isLastNode, starts }: Site): void {
  if (!isLastNode) bench.expectElsewhere(B, bench.one);
  else if (isOwn) bench.throughout('the rest of the group stays stopped', () => starts() === 0);
  else {
    bench.expectOn(B, bench.one);
    bench.throughout('the rest of the group keeps running', () => starts() === 1);
  }
}

/** Nothing is recovered meanwhile. With `failure-retry`, another unit that exits is restarted alone. */
function stopByHand({ bench, unit, meta, starts }: Site): void {
  const { one, random } = bench;
  unit.stopByHand(one);
  bench.run(2 * MONITOR_MS);
  if ('failure-retry' in meta && random.chance(1, 2)) one.services.crash(B);
  const lengthMs = between(random, 10_000, 70_000);
  bench.throughout('the cluster waits for the unit', () => starts() === 1, lengthMs);
  bench.expectOn(B, one, 0);
  unit.startByHand();
  bench.throughout('the service keeps running', () => starts() === 1, 2 * MONITOR_MS);
}

function exit({ bench, isOwn, isEssential, starts }: Site): void {
  bench.one.services.crash(A);
  if (isOwn || isEssential) {
    bench.eventually('the later unit restarts as well', () => starts() === 2);
    return;
  }
  bench.expectOn(A, bench.one);
  bench.throughout('the unit restarts alone', () => starts() === 1, REACTION_MS >> 1);
}
