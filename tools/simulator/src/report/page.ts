/** Renders a recorded run with the HTML timeline of `crm history timeline`. */
import {
  type Timeline,
  timelineClock,
  timelineCloseUp,
  type TimelineLane,
  timelinePage,
  type TimelineTable,
} from '@holdfast/crm';
import type { Outcome } from '../batch.ts';
import { nodeNames, type Step } from '../scenario/scenario.ts';
import { type Change, POWER_OFF_TEXTS, type Replay } from './recording.ts';

/** The length of the close-up that ends with the violation. */
const CLOSE_UP_MS = 20_000;

const STATES = {
  up: 'on, running, quorate, or promoted',
  down: 'frozen, crashed, or without quorum; a step of the scenario',
  off: 'off, stopped, or forming a membership',
  fencing: 'a fencing operation, or a device that is switching a node off',
};

const clock = (atMs: number): string => timelineClock({ isSimulated: true }, atMs);

/** Returns the page. `mutation` is the name of the injected bug, if any. */
export function formatReplayPage(outcome: Outcome, replay: Replay, mutation?: string): string {
  const { scenario, violation, hash } = outcome;
  const { nodes, fencing, arbitrator, resources } = scenario.cluster;
  const timeline = replayTimeline(outcome, replay);
  const lastPart = { fromMs: timeline.toMs - CLOSE_UP_MS, toMs: timeline.toMs };
  const isActive = ({ spans, marks }: TimelineLane): boolean =>
    spans.some(({ toMs }) => toMs > lastPart.fromMs) ||
    marks.some(({ atMs }) => atMs >= lastPart.fromMs);
  const facts = [
    `Nodes: ${nodes}${arbitrator === undefined ? '' : ' and an arbitrator'}.`,
    `Fencing: ${fencing}.`,
    `Resources: ${resources.map(({ id, kind }) => `${id} (${kind})`).join(', ')}.`,
    `Level: ${scenario.level}. History: ${hash}.`,
    ...(mutation === undefined ? [] : [`Injected bug: ${mutation}.`]),
  ];
  const verdict =
    violation === undefined
      ? 'No check was violated.'
      : `The check ${violation.checker} was violated at ${clock(violation.at)}: ${violation.text}`;
  return timelinePage(timeline, `seed ${scenario.seed}`, {
    paragraphs: [verdict, facts.join(' ')],
    states: STATES,
    ...(violation !== undefined && {
      closeUps:
        lastPart.fromMs > CLOSE_UP_MS / 2 ? [timelineCloseUp(timeline, lastPart, isActive)] : [],
    }),
    tables: [stepTable(replay)],
  });
}

export function replayTimeline(outcome: Outcome, replay: Replay): Timeline {
  const { scenario, violation, virtualMs } = outcome;
  // The margin makes the states visible that begin at the moment of the violation.
  const toMs =
    violation === undefined ? virtualMs : violation.at + Math.max(500, violation.at / 100);
  const tracks = [...replay.tracks].map(([name, { kind, changes, marks }]) => ({
    ...{ kind, name, marks },
    spans: spansOf(changes, toMs),
  }));
  return {
    ...{ fromMs: 0, toMs, isSimulated: true, nodes: nodeNames(scenario.cluster) },
    lanes: [
      ...scenarioLanes(outcome, replay, toMs),
      ...tracks.filter(({ kind }) => kind === 'node'),
      ...tracks.filter(({ kind }) => kind === 'device'),
      ...deviceLanes(replay, toMs),
      ...tracks
        .filter(({ kind }) => kind === 'resource')
        .sort((a, b) => (a.name < b.name ? -1 : 1)),
    ],
    decisions: replay.decisions.map(({ atMs, node, actions }, index) => ({
      ...{ atMs, name: String(index + 1) },
      why: `scheduled by ${node}`,
      summary: actions,
    })),
  };
}

/** Returns one span per change, because adjacent spans may have the same state but different labels. */
function spansOf(changes: readonly Change[], endMs: number): TimelineLane['spans'] {
  return changes.flatMap(({ atMs: fromMs, state, text }, index) => {
    const toMs = changes[index + 1]?.atMs ?? endMs;
    return state === undefined || toMs <= fromMs
      ? []
      : [{ fromMs, toMs, state, text, label: text }];
  });
}

/** Returns one lane per kind of step, and lanes for the final repair and the violation. */
function scenarioLanes(
  { scenario, violation }: Outcome,
  { startedAt, steps }: Replay,
  endMs: number,
): readonly TimelineLane[] {
  const repairedAt = Math.min(endMs, (startedAt ?? Infinity) + scenario.lengthMs);
  const lane = (name: string, parts: Partial<TimelineLane>): TimelineLane => ({
    kind: 'scenario',
    name,
    spans: [],
    marks: [],
    ...parts,
  });
  const spans = steps.map((step, index) => {
    const fromMs = (startedAt ?? 0) + step.atMs;
    const toMs = Math.min(repairedAt, fromMs + (step.forMs ?? 0));
    const text = `step ${index + 1}, ${step.kind}: ${describeStep(step)}`;
    return { kind: step.kind, fromMs, toMs, state: 'down', text, label: `#${index + 1}` };
  });
  const repair = {
    fromMs: repairedAt,
    toMs: endMs,
    state: 'up',
    text: 'all faults are repaired',
    label: 'repaired',
  };
  return [
    ...[...new Set(steps.map(({ kind }) => kind))].map((name) =>
      lane(name, { spans: spans.filter(({ kind }) => kind === name) }),
    ),
    ...(repairedAt < (violation?.at ?? endMs) ? [lane('final repair', { spans: [repair] })] : []),
    ...(violation === undefined
      ? []
      : [
          lane(`VIOLATED ${violation.checker}`, {
            marks: [{ atMs: violation.at, text: violation.text }],
          }),
        ]),
  ];
}

/** A call is drawn until its target loses power. If that does not happen before the next call, it has no length. */
function deviceLanes({ fenceCalls, tracks }: Replay, endMs: number): readonly TimelineLane[] {
  const spans = fenceCalls.map(({ atMs, device, target, text }, index) => {
    const nextMs = fenceCalls
      .slice(index + 1)
      .find((call) => call.device === device && call.target === target)?.atMs;
    const off = tracks
      .get(`${target} power`)
      ?.changes.find((change) => change.atMs >= atMs && change.state === 'off');
    const isEffect = off?.text === POWER_OFF_TEXTS.fence && off.atMs <= (nextMs ?? endMs);
    return {
      device,
      fromMs: atMs,
      toMs: isEffect ? off.atMs : atMs,
      state: 'fencing',
      text,
      label: target,
    };
  });
  return [...new Set(fenceCalls.map(({ device }) => device))].sort().map((name) => ({
    ...{ kind: 'device' as const, name, marks: [] },
    spans: spans.filter(({ device }) => device === name),
  }));
}

function describeStep({ node, peer, groups, target, value }: Step): string {
  const fields =
    groups === undefined
      ? { node, peer, target, value }
      : { groups: groups.map((group) => group.join(' ')).join(' | ') };
  return Object.entries(fields)
    .flatMap(([name, text]) => (text === undefined ? [] : [`${name} ${text}`]))
    .join(', ');
}

function stepTable({ startedAt = 0, steps }: Replay): TimelineTable {
  return {
    title: 'Steps',
    columns: ['Step', 'Time', 'Kind', 'Parameters', 'Duration'],
    rows: steps.map((step, index) => [
      `#${index + 1}`,
      clock(startedAt + step.atMs),
      step.kind,
      describeStep(step),
      step.forMs === undefined ? '' : clock(step.forMs),
    ]),
  };
}
