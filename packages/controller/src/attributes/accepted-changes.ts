/**
 * Changes to transient attributes that this node has taken. It keeps each until the agreed stream has
 * brought it back, and says it again in the next view: what was said in an old one is void, so each is
 * made once. The asker waits a moment for the stream, and no longer.
 */
import {
  type AttributeChange,
  type AttributeRequest,
  type AttributeTable,
  attributeChangeFor,
  changeAttributes,
  isAttributeChangeVoid,
  newestAttribute,
  withAttributeChanges,
} from '@holdfast/attributes';
import {
  earliestInstant,
  type Instant,
  instantAfter,
  milliseconds,
  type NodeName,
} from '@holdfast/base';
import { answerOperatorRequest, refuseOperatorRequest } from '../configuration/proposals.ts';
import { isCommandSupported } from '../command-codec.ts';
import { multicastClusterCommand } from '../emit-effects.ts';
import { mirrorAttributes } from '../operations/local-operations.ts';
import { type ControllerState, localNodeName } from '../state.ts';
import type { AcceptedAttributeChange } from './attribute-state.ts';

const ANSWER_MS = milliseconds(1000);
/** Not said by the stream yet. */
const ACCEPTED_MAX = 1024;

/** Attributes with what this node has taken, though the others have not heard of it. */
export function attributesHere({ replica, local }: ControllerState): AttributeTable {
  return withAttributeChanges(
    replica,
    local.accepted.map(({ change }) => change),
  );
}

export function updateAttributes(
  state: ControllerState,
  id: string,
  request: AttributeRequest,
  now: Instant,
): void {
  const refuse = (code: 'invalid' | 'not-ready', message: string): void => {
    refuseOperatorRequest(state, id, code, message);
  };
  const table = attributesHere(state);
  const change = attributeChangeFor(table, request);
  if (!change.ok) {
    refuse('invalid', change.fault);
    return;
  }
  if (isAttributeChangeVoid(table, change.value)) {
    answerOperatorRequest(state, id, { kind: 'outcome', text: 'no change needed' });
    return;
  }
  if (state.local.accepted.length >= ACCEPTED_MAX) {
    refuse('not-ready', `${ACCEPTED_MAX} attribute changes are already in progress; try again`);
    return;
  }
  const accepted = { id, change: change.value, answerAt: instantAfter(now, ANSWER_MS) };
  state.waiting.set(id, { kind: 'attribute-change' });
  state.local.accepted.push(accepted);
  say(state, accepted);
}

/** In a new view, after the offer. */
export function repeatAcceptedChanges(state: ControllerState): void {
  if (!isCommandSupported(state.protocol, { kind: 'attribute-publish', due: [] }))
    sayDampened(state);
  for (const accepted of [...state.local.accepted]) say(state, accepted);
}

function say(state: ControllerState, { id, change }: AcceptedAttributeChange): void {
  const command = { kind: 'attribute-change', change } as const;
  if (isCommandSupported(state.protocol, command)) multicastClusterCommand(state, command, id);
  else sayLiterally(state, id, change);
}

/**
 * Older members know neither delays nor values that are counted from others: they are told what comes of
 * it. What they have no place for stays here until they are upgraded.
 */
function sayLiterally(state: ControllerState, id: string, change: AttributeChange): void {
  const table = attributesHere(state);
  const told = literalValues(table, change).filter(({ name }) => !isLocal(table, name));
  for (const [index, each] of told.entries())
    multicastClusterCommand(
      state,
      { kind: 'attribute', ...each },
      index === told.length - 1 ? id : undefined,
    );
  if (told.length > 0) return;
  changeAttributes(state.replica, change);
  mirrorAttributes(state);
  settleAcceptedChange(state, id);
}

type LiteralValue = {
  readonly node: NodeName;
  readonly name: string;
  readonly value: string | null;
};

/** What comes of a change, in a table that has it. */
function literalValues(table: AttributeTable, change: AttributeChange): readonly LiteralValue[] {
  if (change.kind === 'refresh' || change.value === undefined) return [];
  return change.names.flatMap((name) =>
    change.nodes.flatMap((node) => {
      const state = table.nodes.get(node);
      return state === undefined ? [] : [{ node, name, value: newestAttribute(state, name) }];
    }),
  );
}

/** For the next daemon here, which cannot know whether the others have heard of them: made twice, they do no harm. */
export function repeatableChanges(state: ControllerState): readonly AttributeChange[] {
  const table = attributesHere(state);
  return state.local.accepted.flatMap(({ change }): readonly AttributeChange[] => {
    if (change.kind === 'refresh' || change.value === undefined) return [change];
    return literalValues(table, change).map(({ node, name, value }) => ({
      ...change,
      ...{ names: [name], nodes: [node], value },
    }));
  });
}

function isLocal({ attributes }: AttributeTable, name: string): boolean {
  const settings = attributes.get(name);
  return settings?.isPrivate === true || settings?.isUtilization === true;
}

/** Nobody would ever say that these count. */
function sayDampened(state: ControllerState): void {
  const node = localNodeName(state);
  for (const [name, value] of Object.entries(state.local.own.unpublishedAttributes ?? {}))
    if (!isLocal(state.replica, name))
      multicastClusterCommand(state, { kind: 'attribute', node, name, value });
}

/** The stream has brought it back, or it needs none. */
export function settleAcceptedChange(state: ControllerState, id: string): void {
  const { accepted } = state.local;
  const index = accepted.findIndex((each) => each.id === id);
  if (index >= 0) accepted.splice(index, 1);
  answerOperatorRequest(state, id, { kind: 'outcome', text: 'done' });
}

/** Whoever has waited long enough hears that it will be done. */
export function answerAcceptedChanges(state: ControllerState, now: Instant): void {
  for (const { id, answerAt } of state.local.accepted) {
    if (answerAt > now) return;
    answerOperatorRequest(state, id, {
      kind: 'outcome',
      text: 'accepted; delivery to the other nodes is pending',
    });
  }
}

export function acceptedChangesDeadline({ local, waiting }: ControllerState): Instant | undefined {
  const open = local.accepted.filter(({ id }) => waiting.has(id));
  return earliestInstant(...open.map(({ answerAt }) => answerAt));
}
