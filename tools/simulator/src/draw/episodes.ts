/**
 * Draws the steps of a topic as a series of episodes. An episode has a condition, a cause and a few sequels. The
 * condition usually ends first, because many faults do harm only when the cluster is allowed to act again.
 */
import { between, drawFrom, pick, type Range } from '@holdfast/world';
import { nodeNames, type Scenario, type Step } from '../scenario/scenario.ts';
import { stepKind } from '../steps/kinds.ts';
import type { Drawing } from '../steps/step-kind.ts';
import { aim, drawStep } from './steps.ts';
import type { Choice, Topic } from './topics.ts';

const EPISODES = 4;
const PAUSES: readonly Range[] = [
  [0, 1500],
  [1500, 4000],
  [4000, 12_000],
];
/** Time for a condition to take effect, which may need the restart of a daemon. */
const LEAD_MS = 8000;
/** Time for the cluster to fence a node and recover its resources. */
const REACTION_MS = 25_000;
/** Time for the nodes to boot and rejoin. */
const RECOVERY_MS = 20_000;

function drawChoice(
  drawing: Drawing,
  choices: readonly Choice[],
  atMs: number,
  focus: string,
): Step[] {
  const { random, cluster } = drawing;
  const suitable = choices
    .map((choice): readonly [string, string?] => (typeof choice === 'string' ? [choice] : choice))
    .filter(([kind]) => stepKind(kind).suits?.(cluster) !== false);
  if (suitable.length === 0) return [];
  const [kind, value] = pick(random, suitable);
  return [
    {
      ...drawStep(drawing, kind, atMs, focus),
      ...(random.chance(2, 3) && { node: focus }),
      ...(value !== undefined && { value }),
    },
  ];
}

function drawSequels(drawing: Drawing, topic: Topic, fromMs: number, focus: string): Step[] {
  const { random } = drawing;
  const { raceMs } = topic;
  if (raceMs !== undefined)
    return drawChoice(drawing, topic.sequels, fromMs, focus).map((step) => ({
      ...aim(random, step, pick(random, topic.moments)),
      delayMs: between(random, 0, raceMs),
    }));
  const steps: Step[] = [];
  let atMs = fromMs;
  for (let left = between(random, 1, 5); left > 0; left -= 1) {
    const isAimed = random.chance(1, 2);
    if (!isAimed) atMs += drawFrom(random, ...PAUSES);
    for (const step of drawChoice(drawing, topic.sequels, atMs, focus))
      steps.push(isAimed ? aim(random, step, pick(random, topic.moments)) : step);
  }
  return steps;
}

/** Returns the steps of one episode, and the time at which all of them have ended. */
function drawEpisode(drawing: Drawing, topic: Topic, fromMs: number): [Step[], number] {
  const { random, cluster } = drawing;
  const focus = pick(random, nodeNames(cluster));
  const causeMs = fromMs + (topic.leadMs ?? LEAD_MS);
  const conditions = random.chance(5, 6)
    ? drawChoice(drawing, topic.conditions, fromMs, focus)
    : [];
  const steps = [
    ...drawChoice(drawing, topic.causes, causeMs, focus),
    ...drawSequels(drawing, topic, causeMs, topic.sequelNode ?? focus),
  ];
  const quietMs = Math.max(...steps.map(({ atMs }) => atMs)) + between(random, 3000, 8000);
  const endMs = quietMs + REACTION_MS + (topic.leadMs ?? 0);
  const until = (step: Step, untilMs: number): Step => ({ ...step, forMs: untilMs - step.atMs });
  const isLasting = (step: Step): boolean =>
    step.forMs !== undefined && stepKind(step.kind).isBrief !== true && random.chance(2, 3);
  return [
    [
      ...conditions.map((step) =>
        until(step, random.chance(topic.leadMs === undefined ? 2 : 0, 3) ? quietMs : endMs),
      ),
      ...steps.map((step) => (isLasting(step) ? until(step, endMs) : step)),
      ...(steps.some(({ kind }) => kind === 'memberships')
        ? [{ atMs: endMs, kind: 'memberships', groups: [nodeNames(cluster)] }]
        : []),
    ],
    endMs,
  ];
}

export function drawEpisodes(drawing: Drawing, topic: Topic): Pick<Scenario, 'steps' | 'lengthMs'> {
  const steps: Step[] = [];
  let atMs = 100;
  for (let count = 0; count < EPISODES; count += 1) {
    const [episode, endMs] = drawEpisode(drawing, topic, atMs);
    steps.push(...episode);
    atMs = endMs + RECOVERY_MS;
  }
  return { steps, lengthMs: atMs - RECOVERY_MS + 1 };
}
