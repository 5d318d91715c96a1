/** One node of a pair that exchanges waivers with its peer. */
import { instant, nodeId } from '@holdfast/base';
import type { FencingConfig } from '@holdfast/fencing';
import { device } from '@holdfast/fencing/test/support/device.js';
import {
  hasNeighborEvidence,
  type NeighborAnnouncement,
  neighborNotes,
  type NeighborResult,
  type NeighborTask,
  type PairFacts,
  yieldToPeerMs,
} from '@holdfast/power-monitor';
import { fencing, HATWO, member, Monitor, PDU } from './monitor.ts';

const FACTS: PairFacts = {
  obstacle: undefined,
  isServing: true,
  isPeerServing: false,
  isPeerRestricted: false,
  isFencing: false,
  priorityDelayMs: 0,
};
export const DELAYED = { ...PDU.parameters, ip: 'pdu', pcmk_delay_base: 'haone:10s' };
export const WAIVER = { token: 'secret', addresses: ['a', 'b'], delayMs: 10_000 };

export class Side extends Monitor {
  facts(changed: Partial<PairFacts> = {}): void {
    this.send({ kind: 'pair', facts: { ...FACTS, ...changed } });
  }
  hear(announcement: NeighborAnnouncement): void {
    this.send({ kind: 'announced', from: HATWO, announcement });
  }
  announced(): NeighborAnnouncement {
    return this.effects.findLast((effect) => effect.kind === 'announce')?.announcement ?? {};
  }
  task(): NeighborTask | undefined {
    return this.effects.findLast((effect) => effect.kind === 'neighbor-task')?.task;
  }
  report(result: NeighborResult, id = this.state.neighbor.taskId): void {
    this.send({ kind: 'neighbor-result', id, result });
  }
  probe(rounds: number, responding: readonly string[] = []): void {
    for (let round = 0; round < rounds; round += 1) {
      this.run(250);
      if (this.task() !== undefined) this.report({ kind: 'probed', responding });
    }
  }
  passTrial(): void {
    this.report({ kind: 'listening', addresses: ['a'] });
    this.report({ kind: 'received', token: this.task()?.token ?? '' });
  }
  split(): void {
    this.send({ kind: 'members', members: [member(1)] });
  }
  rejoin(): void {
    this.send({ kind: 'members', members: [member(1), member(2)] });
    this.send({ kind: 'heard', peer: nodeId(2) });
  }
  outcome(): string {
    if (hasNeighborEvidence(this.state, HATWO, instant(this.now))) return 'skip';
    return neighborNotes(this.state, HATWO)[0]?.text.replace(/^.*?: /, '') ?? 'wait';
  }
  yieldMs(): number {
    return yieldToPeerMs(this.state, HATWO, this.now);
  }
}

export function protectedNode(
  config: FencingConfig = fencing([device('pdu', DELAYED)]),
  facts: Partial<PairFacts> = {},
): Side {
  const side = new Side({ config });
  side.facts(facts);
  side.passTrial();
  return side;
}

export function holder(): Side {
  const side = new Side();
  side.facts({ isServing: false, isPeerServing: true });
  side.hear({ waiver: WAIVER, turns: { holderMs: 15_000, yieldMs: 30_000 } });
  return side;
}
