/** Helpers for building small clusters and checking the scheduler's explanations of them. */
import t from 'tap';
import { explainText, scheduleAnswer } from '@holdfast/scheduler';
import { decide, meta, type NodeShape, primitive, type Shape } from './cluster.js';

export const online = { is: 'online' } as const;
export const standby = { ...online, attributes: { standby: 'on' } };
export const PROMOTED = ['start 0', 'promote 0'];
export const WEB_AND_DB = primitive('db') + primitive('web');
export const STOPPED_DB =
  primitive('db', meta('db', { 'target-role': 'Stopped' })) + primitive('web');
export const DBS = `<clone id="dbs">${meta('dbs', { promotable: 'true' })}${primitive('db')}</clone>`;
export const DB_FIRST = '<rsc_order id="db-first" first="db" then="web"/>';

export function has(resources: NonNullable<NodeShape['has']>, transient = {}): NodeShape {
  return { ...online, has: resources, transient };
}

export function location(id: string, resource: string, node: string, score: string): string {
  return `<rsc_location id="${id}" rsc="${resource}" node="${node}" score="${score}"/>`;
}

export function colocation(dependent: string, primary: string, more = 'score="INFINITY"'): string {
  return `<rsc_colocation id="${dependent}-with-${primary}" rsc="${dependent}" with-rsc="${primary}" ${more}/>`;
}

export type Answered = {
  readonly why: string;
  readonly about: string;
  /** The cluster. Fencing is disabled unless the shape has its own properties. */
  readonly shape: Shape;
  /** The complete short explanation. */
  readonly answer?: readonly string[];
  /** Lines that the output of `--all` must contain. */
  readonly all?: readonly string[];
};

export function proveAnswers(table: readonly Answered[]): void {
  for (const { why, about, shape, answer, all = [] } of table) {
    void t.test(why, (t) => {
      const { ledger } = decide({ properties: { 'stonith-enabled': 'false' }, ...shape });
      const linesOf = (tell: typeof scheduleAnswer): readonly string[] | undefined =>
        (ledger && tell(ledger, about))?.trimEnd().split('\n');
      if (answer !== undefined) t.same(linesOf(scheduleAnswer), answer);
      t.same(linesOf(explainText)?.filter((line) => all.includes(line)) ?? [], all);
      t.end();
    });
  }
}
