/** Visits every state of `resume-model.ts`. */
import { REPAIR_STEPS } from './repair-steps.ts';
import { AUTOMATIC_STEPS, OTHER_STEPS } from './resume-model.ts';
import { coldPair, type Design, type Pair } from './resume-pair.ts';

type Visit = {
  readonly pair: Pair;
  readonly from?: { readonly visit: Visit; readonly step: string };
  readonly automatic: Visit[];
  /** The number of automatic steps that lead here. */
  entries: number;
};

const stepsOf = ({ repair = '' }: Design) =>
  Object.entries({ ...AUTOMATIC_STEPS, ...OTHER_STEPS, ...REPAIR_STEPS[repair] })
    .filter(([name]) => repair === '' || !/backup|snapshot/.test(name))
    .flatMap(([name, step]) =>
      ([0, 1] as const).map((id) => ({
        id,
        step,
        name: `n${id + 1} ${name}`,
        isAutomatic: name in AUTOMATIC_STEPS,
      })),
    );

const bits = (...flags: boolean[]) => flags.reduce((sum, flag) => 2 * sum + Number(flag), 0);

function recordKey(record: Pair['nodes'][0]['record']): number {
  if (record === null) return 0;
  return bits(true, record.isLast, record.keepsPeerOff, record.isRecent, record.data === 'current');
}

function nodeKey(node: Pair['nodes'][0]): number {
  const phase = ['off', 'down', 'waiting', 'quorate'].indexOf(node.phase);
  const lacks = ['nothing', 'data', 'durable'].indexOf(node.lacks);
  const mark = [null, 'taken out', 'has confirmed', 'replaced', 'dismissed'].indexOf(node.mark);
  const flags = bits(
    node.isOwner,
    node.knowsPeerDown,
    node.isSameBoot,
    node.isListed,
    node.hasVote,
    node.isRacing,
    node.isSameBoot && node.record?.hasPrecedence === true,
  );
  return (
    ((((mark * 4 + phase) * 4 + lacks) * 128 + flags) * 32 + recordKey(node.record)) * 32 +
    recordKey(node.disk)
  );
}

/** Mirror images are the same state, unless the nodes run different releases. */
function keyOf({ nodes, isJoined, isWaived }: Pair, design: Design): number {
  const isMixed = design.hasOlderPeer || design.hasPreviousPeer === true;
  const [a, b] = [nodeKey(nodes[0]), nodeKey(nodes[1])];
  return (isMixed || a < b ? a * 2 ** 24 + b : b * 2 ** 24 + a) * 4 + bits(isJoined, isWaived);
}

function storyOf({ from }: Visit): string[] {
  return from === undefined ? [] : [...storyOf(from.visit), from.step];
}

/** Returns the number of states, and the first harm with the shortest sequence of steps that leads to it. */
export function searchForHarm(design: Design): {
  states: number;
  harm: string | null;
  story: string[];
} {
  const start: Visit = { pair: coldPair(), automatic: [], entries: 0 };
  const steps = stepsOf(design);
  const visits = new Map([[keyOf(start.pair, design), start]]);
  for (const visit of visits.values())
    for (const { id, step, name, isAutomatic } of steps) {
      const nodes = [{ ...visit.pair.nodes[0] }, { ...visit.pair.nodes[1] }] as const;
      const pair = { ...visit.pair, nodes };
      step(nodes[id], nodes[id === 0 ? 1 : 0], pair, design);
      if (pair.harm !== null)
        return { states: visits.size, harm: pair.harm, story: [...storyOf(visit), name] };
      const key = keyOf(pair, design);
      const next = visits.get(key) ?? {
        pair,
        from: { visit, step: name },
        automatic: [],
        entries: 0,
      };
      visits.set(key, next);
      if (!isAutomatic || next === visit) continue;
      visit.automatic.push(next);
      next.entries += 1;
    }
  const looping = findCycle([...visits.values()]);
  return {
    states: visits.size,
    harm: looping ? 'fencing loop' : null,
    story: looping ? storyOf(looping) : [],
  };
}

/** Returns a state that lies on or after a cycle of automatic steps. */
function findCycle(visits: readonly Visit[]): Visit | undefined {
  const free = visits.filter(({ entries }) => entries === 0);
  for (const { automatic } of free)
    for (const next of automatic) {
      next.entries -= 1;
      if (next.entries === 0) free.push(next);
    }
  return visits.find(({ entries }) => entries > 0);
}
