/** Records the DC's decisions on its disk, together with their input. */
import { type Cib, formatCibVersion, lastCibChange, type XmlElement } from '@holdfast/cib';
import { CONFIGURATION_CHANGED } from '@holdfast/controller';
import { decisionInputText } from '../api/configuration/cib-document.ts';
import type { DecisionFiles } from './decision-files.ts';
import { DecisionCounter } from '../scheduler/decision-causes.ts';
import type { ScheduledDecision, SchedulerWorker } from '../scheduler/worker.ts';

type SchedulerQuestion = {
  readonly seq: number;
  readonly why: string;
  readonly cib: Cib;
  /** The committed document. */
  readonly root: XmlElement;
};

export class DecisionRecorder {
  readonly counter = new DecisionCounter();
  readonly #node: string;
  readonly #files: Pick<DecisionFiles, 'keep'>;
  #asked: SchedulerQuestion | undefined;
  /**
   * Summary of the last blocked decision. Every scheduler run repeats a blocked decision, but the decision is stored
   * only once.
   */
  #heldUp = '';

  constructor(node: string, files: Pick<DecisionFiles, 'keep'>) {
    this.#node = node;
    this.#files = files;
  }

  onQuestion(asked: SchedulerQuestion): void {
    this.#asked = asked;
  }

  /**
   * Call this after the node has processed the scheduler's result. `transition` is the transition number, or null if
   * no action could be taken. The scheduler thread still has the status and serializes it, so that the main thread is
   * not delayed.
   */
  async onAnswer(
    { seq, decision }: { readonly seq: number; readonly decision: ScheduledDecision },
    transition: number | null,
    scheduler: Pick<SchedulerWorker, 'statusText'>,
  ): Promise<void> {
    const { atMs, summary, subjects, actions } = decision;
    const heldUp = transition === null ? summary.join('\n') : '';
    const isKnown = transition === null && (summary.length === 0 || heldUp === this.#heldUp);
    this.#heldUp = heldUp;
    if (this.#asked?.seq !== seq) return;
    const { cib, root, why } = this.#asked;
    this.counter.add(cib, !isKnown);
    if (isKnown) return;
    const status = await scheduler.statusText(seq);
    const version = formatCibVersion(cib.version);
    const reason = describeDecisionReason(why, cib);
    const made = { node: this.#node, atMs, why: reason, summary, subjects, transition, version };
    await this.#files.keep(made, actions, decisionInputText({ cib, root }, status, atMs));
  }
}

/** Returns the reason for a decision. For a configuration change, adds the command and the user. */
function describeDecisionReason(why: string, cib: Cib): string {
  const { client, user } = lastCibChange(cib);
  if (why !== CONFIGURATION_CHANGED || client === '') return why;
  return `${why}: ${client}${user === '' ? '' : `, by ${user}`}`;
}
