/** Tests long random sequences of starts, crashes and splits with up to six nodes. */
import { type Prng, prng } from '@holdfast/base';
import { quorumView } from '@holdfast/quorum';
import t from 'tap';
import { cluster, type Rules, stateOf } from './support/cluster.ts';

/** Seeds 19 and 1500 check that returning nodes cannot make two partitions quorate with last_man_standing. */
const SEEDS =
  process.env['SEED'] === undefined
    ? [...range(1, Number(process.env['SEEDS'] ?? 300)), 1500]
    : [Number(process.env['SEED'])];
const EVENTS_PER_RUN = 30;

void t.test('two disjoint partitions are never both quorate, except with two_node', (t) => {
  let ties = 0;
  for (const seed of SEEDS) {
    const dice = prng(seed);
    const rules = drawRules(dice);
    const nodes = cluster(rules);
    const story = [JSON.stringify(rules)];
    for (let count = 0; count < EVENTS_PER_RUN; count += 1) {
      const event = drawEvent(dice, rules.nodes, [...nodes.machines.keys()]);
      nodes.act(event);
      story.push(`${event} → ${nodes.say()}`);
      const quorate = nodes.groups.filter((group) =>
        group.some((id) => quorumView(stateOf(nodes.machines, id)).quorate),
      );
      const agreed = !nodes.say().includes(' or ');
      if (nodes.groups.length > 1 && quorate.length === 1) ties += 1;
      if (quorate.length > 1 || !agreed) {
        t.fail(`SEED=${seed}\n${story.join('\n')}`);
        t.end();
        return;
      }
    }
  }
  t.ok(ties > SEEDS.length, `one of several partitions was quorate ${ties} times`);
  t.end();
});

/**
 * Returns random voting rules. As in a sound configuration, options that lower the expected votes, and tie breakers
 * with an odd node count, are used only with wait_for_all.
 */
function drawRules(dice: Prng): Rules {
  const nodes = 2 + dice.below(5);
  const wfa = dice.chance(1, 2);
  const breakers = ['lowest', 'highest', range(1, nodes).sort(() => dice.below(3) - 1)] as const;
  const atb = dice.chance(1, 2) && (wfa || nodes % 2 === 0) ? breakers[dice.below(3)] : undefined;
  const floor = wfa && dice.chance(1, 3) ? 1 + dice.below(nodes) : undefined;
  return {
    nodes,
    wfa,
    lms: wfa && dice.chance(1, 2),
    ...(atb === undefined ? {} : { atb }),
    ...(floor === undefined ? {} : { floor }),
  };
}

function drawEvent(dice: Prng, nodes: number, running: readonly number[]): string {
  const stopped = range(1, nodes).filter((id) => !running.includes(id));
  const one = (from: readonly number[]): number => from[dice.below(from.length)] ?? 1;
  if (running.length === 0) return `up ${stopped.join(',')}`;
  switch (dice.below(5)) {
    case 0:
      return stopped.length === 0 ? 'window' : `up ${one(stopped)}`;
    case 1:
      if (running.length < 2) return 'window';
      return `${dice.chance(1, 3) ? 'leave' : 'crash'} ${one(running)}`;
    case 2:
      return 'window';
    default: {
      const parts: string[] = ['', '', ''];
      for (const id of [...running].sort()) {
        const part = dice.below(dice.chance(1, 3) ? 3 : 2);
        parts[part] = `${parts[part] ?? ''}${id}`;
      }
      return `split ${parts.filter((part) => part !== '').join('|')}`;
    }
  }
}

function range(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
