/**
 * Checks that every fencing action, move and blocked resource is explained, and that the explanation matches the
 * simulator's record of events. The check applies to the output of `crm explain`.
 */
import { assert, epochMs, type NodeName, nodeName } from '@holdfast/base';
import { type Cib, type Configuration, readCibElement } from '@holdfast/cib';
import {
  type CauseStatement,
  explainLines,
  type ExplanationLine,
  schedule,
  scheduleAnswerLines,
} from '@holdfast/scheduler';
import type { TransitionGraph } from '@holdfast/transition';
import type { World, WorldEvent } from '@holdfast/world';
import { cibElement } from '../cluster/cib.ts';
import { type ClusterDesign, nodeNames, primitivesOf } from '../scenario/scenario.ts';
import {
  type ClaimContext,
  mayBeActive,
  mayBeActiveOnLostNode,
  objectionTo,
  objectionToScores,
  primitivesCalled,
} from './explanation-claims.ts';
import { recordWorld, type WorldRecord } from './world-record.ts';

export type ExplanationCounts = { fences: number; moves: number; blocks: number };

type Ledger = NonNullable<ReturnType<typeof schedule>['ledger']>;

/** A decision being checked. */
type Inquiry = {
  readonly ledger: () => Ledger;
  readonly context: ClaimContext;
};

type Lines = readonly ExplanationLine[];

/** Checks the explanations if the design asks for it. The returned counts grow during the run. */
export function watchExplanations(
  world: World,
  cluster: ClusterDesign,
  fencedOnRequest: ReadonlySet<string>,
): ExplanationCounts {
  if (cluster.isExplained !== true) return { fences: 0, moves: 0, blocks: 0 };
  const checker = new ExplanationChecker(world, cluster);
  world.on('service-started', ({ node, resource }) => {
    checker.onServiceStart(node, resource);
  });
  world.on('fence-ordered', ({ node, run }) => {
    if (!fencedOnRequest.has(run.target)) checker.onFenceOrdered(node, run.target);
  });
  world.on('decided', (decision) => {
    // A decision that a thawed node makes before it has contacted its peers is never carried out.
    if (world.host(decision.node).daemon?.isOutdated !== true) checker.onDecision(decision);
  });
  return checker.counts;
}

class ExplanationChecker {
  readonly counts: ExplanationCounts = { fences: 0, moves: 0, blocks: 0 };
  readonly #world: World;
  readonly #cluster: ClusterDesign;
  readonly #record: WorldRecord;
  readonly #configuration: Configuration;
  readonly #lastOwners = new Map<string, NodeName>();
  readonly #explainedFences = new Set<NodeName>();

  constructor(world: World, cluster: ClusterDesign) {
    this.#world = world;
    this.#cluster = cluster;
    this.#record = recordWorld(world);
    this.#configuration = readCibElement(cibElement(cluster)).cib.configuration;
  }

  onServiceStart(node: NodeName, resource: string): void {
    this.#lastOwners.set(resource, node);
  }

  /** Called when a device is told to power off a node that no operator asked to fence. */
  onFenceOrdered(node: NodeName, target: NodeName): void {
    if (!this.#explainedFences.has(target))
      this.#object(`${node} fences ${target}, but no decision explains why`);
  }

  onDecision({ node: dc, cib, wallMs, graph }: WorldEvent<'decided'>): void {
    let ledger: Ledger | undefined;
    const inquiry: Inquiry = {
      ledger: () => (ledger ??= ledgerOf(cib, wallMs)),
      context: this.#contextOf(dc, graph),
    };
    for (const action of graph.actions) {
      if (action.kind === 'fence') this.#checkFence(inquiry, action.target);
      if (action.kind === 'resource' && action.task === 'start')
        this.#record.onStartOrdered(action.node, action.resource);
    }
    for (const { id } of cib.configuration.resources) {
      const subject = primitivesCalled(cib.configuration, id);
      if (!subject.some((each) => this.#cluster.resources.flatMap(primitivesOf).includes(each)))
        continue;
      this.#checkResource({ ...inquiry, context: { ...inquiry.context, subject } }, id);
    }
  }

  #contextOf(dc: NodeName, graph: TransitionGraph): ClaimContext {
    const starts = new Map(
      graph.actions.flatMap((action) =>
        action.kind === 'resource' && action.task === 'start'
          ? [[action.resource, action.node]]
          : [],
      ),
    );
    return {
      record: this.#record,
      cluster: this.#cluster,
      configuration: this.#configuration,
      now: this.#world.now(),
      dc,
      subject: [],
      nodes: nodeNames(this.#cluster).map(nodeName),
      startsOn: (resource) => starts.get(resource),
    };
  }

  #checkFence({ ledger, context }: Inquiry, target: NodeName): void {
    const answer = scheduleAnswerLines(ledger(), target) ?? [];
    this.counts.fences += 1;
    this.#explainedFences.add(target);
    if (!answer.some(({ kind }) => kind === 'fence'))
      this.#object(`${context.dc} fences ${target} without giving a reason: ${textOf(answer)}`);
    this.#checkReasons(answer, { ...context, nodes: [target] });
  }

  #checkResource({ ledger, context }: Inquiry, id: string): void {
    const { subject, startsOn, record, dc } = context;
    const members = record.ringsOf(dc).flatMap((ring) => ring.members);
    const isServed = (each: string): boolean =>
      members.some((at) => this.#world.host(at).services.get(each) !== undefined);
    if (subject.every((each) => startsOn(each) === undefined && isServed(each))) return;
    const answer = scheduleAnswerLines(ledger(), id) ?? [];
    this.#checkState(answer, context);
    this.#checkReasons(answer, context);
    const isHeld = ledger()
      .explain(id)
      ?.parts.some(
        ({ id: part, active, next }) =>
          startsOn(part) === undefined && (next === undefined || !active.includes(next)),
      );
    if (isHeld === true) {
      this.counts.blocks += 1;
      if (!answer.some(({ kind }) => kind === 'cannot-run' || kind === 'cannot-stop'))
        this.#object(`${dc} does not start ${id} and gives no reason: ${textOf(answer)}`);
      return;
    }
    const [first = id] = subject;
    const [from, to] = [this.#lastOwners.get(first), startsOn(first)];
    if (from !== undefined && to !== undefined && from !== to)
      this.#checkMove({ ledger, context }, id, from);
  }

  /** Checks the `--all` output, because the short explanation lists reasons for only three nodes. */
  #checkMove({ ledger, context }: Inquiry, id: string, from: NodeName): void {
    this.counts.moves += 1;
    const all = explainLines(ledger(), id) ?? [];
    const line = all.find((each) => each.kind === 'not-on' && each.nodes.includes(from));
    if (line === undefined)
      this.#object(
        `${context.dc} moves ${id} away from ${from} without giving a reason: ${textOf(all)}`,
      );
    else this.#checkReasons([line], context);
  }

  /** Checks the state line, such as `web runs on haone; it will run on hatwo`. */
  #checkState(answer: Lines, context: ClaimContext): void {
    const { subject, startsOn, dc } = context;
    const [state] = answer;
    if (state?.kind !== 'resource-state') {
      this.#object(`${dc} does not report the state of ${subject.join(', ')}: ${textOf(answer)}`);
      return;
    }
    const { now: active, next: planned, isUnknown } = state;
    const isActive = (node: string): boolean =>
      subject.some(
        (each) =>
          (!isUnknown && mayBeActive(context, node, each)) ||
          ((isUnknown || active.length > 1) && mayBeActiveOnLostNode(context, node, each)),
      );
    const isPlanned = (node: string): boolean =>
      active.includes(node) || subject.some((each) => startsOn(each) === node);
    const isReported = (each: string): boolean =>
      [undefined, ...active, ...planned].includes(startsOn(each));
    if (!active.every(isActive) || !planned.every(isPlanned) || !subject.every(isReported))
      this.#object(
        `${dc} reports "${state.text}", but the simulator's record contradicts it: ${textOf(answer)}`,
      );
  }

  #checkReasons(answer: Lines, context: ClaimContext): void {
    for (const line of answer) {
      for (const objection of objectionsTo(line, context).filter((each) => each !== undefined))
        this.#object(
          `${context.dc} reports "${line.text.trim()}", but ${objection}: ${textOf(answer)}`,
        );
    }
  }

  #object(text: string): void {
    this.#world.report('explained', text.trimEnd());
  }
}

function objectionsTo(
  line: ExplanationLine,
  context: ClaimContext,
): readonly (string | undefined)[] {
  const toCauses = (causes: readonly CauseStatement[], about: ClaimContext) =>
    causes.length === 0 ? ['it names no cause'] : causes.map((cause) => objectionTo(cause, about));
  if (line.kind === 'not-on') {
    const { reason, nodes } = line;
    const about = { ...context, nodes };
    return [
      objectionToScores(reason, about),
      ...('causes' in reason ? toCauses(reason.causes, about) : []),
    ];
  }
  if ('causes' in line) return toCauses(line.causes, context);
  const hasNoCause = ['resource-state', 'node-state', 'remark', 'fix'].includes(line.kind);
  return hasNoCause ? [] : ['the simulator cannot check it'];
}

function textOf(lines: Lines): string {
  return lines.map(({ text }) => text).join('\n');
}

/** Caches each resource's explanation, because building one reruns the scheduler for each cause. */
function ledgerOf(cib: Cib, wallMs: number): Ledger {
  const { ledger } = schedule({ cib, now: epochMs(wallMs), explain: true });
  assert(ledger !== undefined, 'an explained decision has a ledger');
  const known = new Map<string, ReturnType<Ledger['explain']>>();
  const explain: Ledger['explain'] = (name) => {
    if (!known.has(name)) known.set(name, ledger.explain(name));
    return known.get(name);
  };
  return { ...ledger, explain };
}
