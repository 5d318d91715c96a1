/** Connects the borrowing of addresses to the rest of the node. Without a hot standby, none of it has an effect. */
import { errorMessage, type Instant, instant, type NodeName, note } from '@holdfast/base';
import { type ControllerInput, lastVoteCount } from '@holdfast/controller';
import type { Operation } from '@holdfast/executor';
import type { NodeEffect } from '../protocol.ts';
import type { NodeMachine } from '../state.ts';
import {
  LOANS_ATTRIBUTE,
  mayHaveHotStandby,
  readPeers,
  readStandbys,
  reportedLoans,
} from './facts.ts';
import { loanRisk, stepBorrowing } from './machine.ts';
import type { BorrowingInput, StandbyFacts } from './protocol.ts';

/** Limits the cost of reading the status during a large transition. */
const READ_EVERY_MS = 100;
/** Rules can change the facts without any event. */
const READING_AGE_MS_MAX = 60_000;

export type AddressLoan = { readonly resource: string; readonly borrower: NodeName };

/** No decision is taken on outdated facts, so they are read first. */
export function toBorrowing(
  state: NodeMachine,
  input: BorrowingInput,
  now: Instant,
  out: NodeEffect[],
): void {
  if (input.kind !== 'tick' && state.standbyReading.isNeeded) updateFacts(state, now, out, true);
  out.push(...stepBorrowing(state.borrowing, input, now));
}

/** Must be called after every input. Returns the request that corrects this node's report of its loans, if one is due. */
export function updateBorrowing(
  state: NodeMachine,
  now: Instant,
  out: NodeEffect[],
): ControllerInput | undefined {
  const { controller, borrowing, standbyReading: reading } = state;
  const { configuration } = controller.store;
  if (configuration !== reading.configuration) {
    reading.configuration = configuration;
    reading.isNeeded = state.config.canBorrowAddresses === true && mayHaveHotStandby(configuration);
  }
  if (!reading.isNeeded && borrowing.standbys.size === 0 && reading.reported === '')
    return undefined;
  updateFacts(state, now, out, false);
  return loanReport(state, now);
}

export function borrowingDeadline({ borrowing, standbyReading }: NodeMachine): Instant | undefined {
  const dueAt = Math.min(borrowing.dueAt, standbyReading.dueAt);
  return dueAt === Infinity ? undefined : instant(dueAt);
}

/** While the members agree on a new view, the facts of the last one apply. */
function updateFacts(state: NodeMachine, now: Instant, out: NodeEffect[], isUrgent: boolean): void {
  const { controller, borrowing, standbyReading: reading, trust } = state;
  const { view, store, replica, quorum, config } = controller;
  reading.dueAt = Infinity;
  if (view.kind !== 'agreed') return;
  const period = Math.floor(now / READING_AGE_MS_MAX);
  const sources = [
    view,
    store.configuration,
    quorum,
    config,
    trust.kind,
    period,
    ...replica.nodes.values(),
  ];
  if (sources.every((each, index) => each === reading.sources[index])) return;
  if (!isUrgent && view.id === borrowing.facts.view && now < reading.readAt + READ_EVERY_MS) {
    reading.dueAt = reading.readAt + READ_EVERY_MS;
    return;
  }
  Object.assign(reading, { sources, readAt: now });
  const facts = {
    ...{ view: view.id, isQuorate: lastVoteCount(quorum).quorate, peers: readPeers(controller) },
    services: readServices(state, now, out),
  };
  out.push(...stepBorrowing(borrowing, { kind: 'facts', facts }, now));
}

/** Like the scheduler, this reads the same input on every member, so an error must not end the daemon. */
function readServices(
  state: NodeMachine,
  now: Instant,
  out: NodeEffect[],
): readonly StandbyFacts[] {
  const { controller, borrowing, standbyReading: reading, trust } = state;
  if (!reading.isNeeded || controller.safeMode.own !== undefined) return [];
  try {
    const services = readStandbys(controller, borrowing.self, now);
    // The view of a node that was frozen is outdated. That node may keep a loan, but begins none.
    return services.map((each) =>
      trust.kind === 'void' && borrowing.standbys.get(each.id)?.loan === undefined
        ? { ...each, eligible: [] }
        : each,
    );
  } catch (cause) {
    const text = `cannot borrow addresses: ${errorMessage(cause)}`;
    if (text !== reading.failure) out.push(note('error', 'loan-failed', text));
    reading.failure = text;
    return [];
  }
}

/** A request that the controller refuses is repeated with the next reading. */
function loanReport(state: NodeMachine, now: Instant): ControllerInput | undefined {
  const { controller, borrowing, standbyReading: reading } = state;
  const value = [...borrowing.standbys]
    .flatMap(([id, { loan }]) => (loan === undefined ? [] : id))
    .join(' ');
  if (controller.view.kind !== 'agreed' || (value === reading.reported && reading.readAt !== now))
    return undefined;
  reading.reported = value;
  if (value === reportedLoans(controller, borrowing.self).join(' ')) return undefined;
  reading.requests += 1;
  const update = {
    ...({ kind: 'set', name: { exact: LOANS_ATTRIBUTE }, isPrivate: true } as const),
    node: borrowing.self,
    value: value === '' ? null : value,
  };
  const id = `loans-${state.config.incarnation}-${reading.requests}`;
  return { kind: 'request', id, request: { kind: 'update-attributes', update } };
}

/** Tells the agent of a hot standby's address whether another node may have borrowed it. */
export function withLoanRisk({ borrowing }: NodeMachine, op: Operation, now: Instant): Operation {
  const risk = loanRisk(borrowing, op.resource, now);
  return risk === undefined ? op : { ...op, parameters: { ...op.parameters, CRM_meta_loan: risk } };
}

/** Returns the addresses that this node or another member has borrowed. */
export function readNodeLoans({ borrowing }: NodeMachine): readonly AddressLoan[] {
  return [...borrowing.standbys.values()].flatMap(({ facts, loan }) => {
    const others = facts.borrowers.filter((node) => !borrowing.silent.has(node));
    const borrower = loan?.phase === 'held' ? borrowing.self : others[0];
    return borrower === undefined
      ? []
      : facts.addresses.map(({ resource }) => ({ resource, borrower }));
  });
}
