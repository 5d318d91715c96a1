/**
 * The results for clients that do not announce a version, such as 0.1.0 and 0.2.0.
 *
 * The 0.1.0 client rejects unknown fields, and both clients reject unknown enum values. This table lists what both
 * accept; everything else is omitted or replaced. The table is frozen: a new field or enum value needs no entry, and
 * adding an entry would break those clients.
 */
import { reduceToShape, type ResultShape } from './result-shape.ts';
import type { MethodName } from './schemas.ts';

/** `plain` is a space-separated list of the fields that contain neither records nor enums. */
function record(plain: string, nested: Readonly<Record<string, ResultShape>> = {}): ResultShape {
  const names = plain.split(' ').filter((name) => name !== '');
  const fields = Object.fromEntries(names.map((name) => [name, { kind: 'opaque' } as const]));
  return { kind: 'record', fields: { ...fields, ...nested } };
}

function oneOf(...values: readonly string[]): ResultShape {
  return { kind: 'enum', values };
}

const outcome = record('outcome');
const receipt = record('version storedOn durable warnings');
const decision = record('node why version number atMs summary transition');

const RESULTS: Readonly<Partial<Record<MethodName, ResultShape>>> = {
  // Methods that exist in both releases, with results in the form that 0.1.0 accepts.
  'cib.query': record('xml version'),
  'cib.replace': receipt,
  'node.attribute': receipt,
  'resource.cleanup': receipt,
  'fence.request': outcome,
  'fence.confirm': outcome,
  'fence.drill': outcome,
  'fence.status': record('', {
    targets: record('node levels isHeld budgetMs', {
      attempts: record('failures reason nextAtMs'),
    }),
    paths: record('target device executor goodAtMs', {
      last: record('isGood words tookMs atMs', { kind: oneOf('asked', 'cycled') }),
    }),
  }),
  'fence.race': record('notes', {
    cuts: record('sides survivors verdict isSafe', {
      shots: record('by target devices leastMs mostMs timeoutMs'),
    }),
  }),
  'fence.history': record('', {
    entries: record('id target action origin tried detail devices startedAtMs endedAtMs', {
      state: oneOf('pending', 'done', 'failed', 'withdrawn'),
      progress: record('words untilMs'),
    }),
  }),
  'cluster.status': record('cluster node nodeId version dc controller warnings counters', {
    ring: record('id state members addresses', {
      links: record('link node rttMs downs', { state: oneOf('up', 'down', 'no-interface') }),
    }),
    quorum: record('quorate totalVotes expectedVotes needed flags waitingFor', {
      strangers: record('node sections'),
      device: record('votes counted'),
    }),
  }),
  'cluster.stop': outcome,
  'quorum.unblock': outcome,
  'quorum.expect': outcome,
  'corosync.reload': record('outcome warnings', {
    changes: record('key from to', { effect: oneOf('now', 'restart') }),
  }),
  'agent.list': record('agents'),
  'agent.metadata': record('xml'),
  explain: record('lines'),

  // Methods that were added in 0.2.0.
  'cib.change': receipt,
  'cib.verify': record('', {
    faults: record('element attribute value what', { severity: oneOf('error', 'warning') }),
  }),
  'cib.confirm': receipt,
  'cib.history': record('', { versions: record('name version at user node words isCurrent') }),
  'cib.version': record('name xml'),
  'cib.refusals': record('', { refusals: record('node user words code version atMs reasons') }),
  'cib.refused': outcome,
  'attribute.update': outcome,
  'attribute.query': record('', {
    attributes: record('name delayMs isPrivate isUtilization values'),
  }),
  'attribute.refresh': outcome,
  'resource.fail': outcome,
  'resource.secret': outcome,
  'resource.run': record('rc reason output'),
  'cluster.stopping': record('escalatesInMs', { waitsFor: record('what ageMs limitMs') }),
  'quorum.device': record('', {
    device: record('host algorithm word port votes isConnected counted trouble', {
      heuristics: record('mode result failure', { commands: record('name command') }),
    }),
  }),
  'agent.broken': record('', { broken: record('path reason') }),
  'agent.boot': record('units'),
  'decision.list': record('', { decisions: decision }),
  'decision.query': record('actions xml', { decision }),
};

/**
 * Returns the result in a form that both released clients accept. Results of methods added later are returned
 * unchanged.
 */
export function unversionedResult(method: MethodName, result: unknown): unknown {
  const shape = RESULTS[method];
  return shape === undefined ? result : reduceToShape(shape, result);
}
