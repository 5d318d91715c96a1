/**
 * Checks the guarantees about configuration changes: a durable change is on every member's disk and is kept, a rejected
 * change never takes effect, and the loss of any other acknowledged change is reported. Each tracked change adds a
 * value that no other change touches, so a later change cannot hide a loss.
 */
import { everyElement, type XmlElement } from '@holdfast/cib';
import type { OperatorAnswer } from '@holdfast/controller';
import type { World } from '@holdfast/world';
import { type ClusterDesign, waitsForAll } from '../scenario/scenario.ts';

type TrackedChange = {
  /** The name of the attribute or property that the change adds. */
  readonly name: string;
  /** For a node attribute, the node. */
  readonly node: string | undefined;
  outcome: 'unknown' | 'durable' | 'acknowledged' | 'rejected';
  answeredAt: number;
};

export class DurabilityChecker {
  readonly #world: World;
  readonly #changes: TrackedChange[] = [];
  /** Whether one node can become quorate without having seen the other. */
  readonly #mayStartAlone: boolean;
  #lossReportedAt = -1;
  #isWaived = false;
  readonly #deletedNodes = new Set<string | undefined>();

  constructor(world: World, cluster: ClusterDesign) {
    this.#world = world;
    this.#mayStartAlone = cluster.nodes === 2 && !waitsForAll(cluster);
    world.on('note', ({ note }) => {
      if (note.event === 'changes-lost') this.#lossReportedAt = world.now();
    });
  }

  /** Returns the name for a new change, and the function that must receive the response to it. */
  track(node: string | undefined): {
    readonly name: string;
    readonly onAnswer: (answer: OperatorAnswer) => void;
  } {
    const change: TrackedChange = {
      name: `note-${this.#changes.length + 1}`,
      node,
      outcome: 'unknown',
      answeredAt: 0,
    };
    this.#changes.push(change);
    return {
      name: change.name,
      onAnswer: (answer) => {
        this.#onAnswer(change, answer);
      },
    };
  }

  /** Handles an override of quorum on nodes whose configuration is `cib`. Changes that they lack may then be lost. */
  onQuorumOverride(cib: XmlElement): void {
    const names = namesIn(cib);
    this.#isWaived = true;
    for (const change of this.#changes)
      if (change.outcome === 'durable' && !names.has(change.name)) change.outcome = 'acknowledged';
  }

  /** Handles a request to delete a node, whose attributes may be deleted with it. */
  onNodeDeletion(node: string): void {
    this.#deletedNodes.add(node);
  }

  /** Checks the final configuration. */
  check(cib: XmlElement): void {
    const names = namesIn(cib);
    for (const { name, node, outcome, answeredAt } of this.#changes) {
      if (this.#deletedNodes.has(node)) continue;
      const isKept = names.has(name);
      if (outcome === 'rejected' && isKept)
        this.#world.report('refused-returned', `${name} was rejected but is in the CIB`);
      if (isKept || outcome === 'rejected' || outcome === 'unknown') continue;
      if (outcome === 'durable' && !this.#isWaived)
        this.#world.report(
          'acknowledged-lost',
          `${name} was acknowledged as durable at ${answeredAt} ms, but is not in the CIB`,
        );
      else if (this.#lossReportedAt < answeredAt)
        this.#world.report(
          'silent-loss',
          `${name} was acknowledged at ${answeredAt} ms and is not in the CIB, but no node has reported a loss`,
        );
    }
  }

  #onAnswer(change: TrackedChange, answer: OperatorAnswer): void {
    change.answeredAt = this.#world.now();
    if (answer.kind === 'fault' && answer.fault.code !== 'lost') change.outcome = 'rejected';
    if (answer.kind !== 'receipt') return;
    change.outcome = answer.receipt.durable ? 'durable' : 'acknowledged';
    if (answer.receipt.durable && this.#mayStartAlone && answer.receipt.storedOn.length < 2)
      this.#world.report(
        'acknowledged-lost',
        `${change.name} is reported as durable, but the absent node can start without it`,
      );
    if (this.#deletedNodes.has(change.node)) return;
    for (const node of answer.receipt.storedOn)
      if (!namesIn(this.#world.host(node).disk.read().root).has(change.name))
        this.#world.report(
          'acknowledged-lost',
          `${change.name} is reported as stored on ${node}, but is not on that node's disk`,
        );
  }
}

function namesIn(cib: XmlElement): ReadonlySet<string | undefined> {
  return new Set([...everyElement(cib)].map(({ attributes }) => attributes['name']));
}
