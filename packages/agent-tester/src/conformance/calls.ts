/** Builds agent calls the way a cluster makes them. */
import { milliseconds } from '@holdfast/base';
import type { TestFacts } from './facts.ts';
import { hasTestedAction, testedActionTimeout } from './metadata.ts';
import type { TestCall, TestEffect, TestSubject } from './protocol.ts';

type CallOptions = Partial<
  Pick<TestCall, 'resource' | 'meta' | 'checkLevel' | 'parameters' | 'timeoutMs' | 'place'>
>;

/** Timeout for `meta-data`. It must be fast, because shells request it while the user is typing. */
const METADATA_TIMEOUT = milliseconds(20_000);

export function testCall(facts: TestFacts, action: string, options: CallOptions = {}): TestCall {
  const { metadata } = facts;
  const timeout = action === 'meta-data' ? METADATA_TIMEOUT : testedActionTimeout(metadata, action);
  return {
    action,
    resource: options.resource ?? 'first',
    timeoutMs: options.timeoutMs ?? timeout,
    meta: { ...commonMeta(facts, action), ...cloneMeta(facts, action), ...options.meta },
    checkLevel: options.checkLevel,
    parameters: options.parameters ?? 'given',
    place: options.place ?? 'usual',
  };
}

export function callAgent(
  facts: TestFacts,
  action: string,
  options: CallOptions = {},
): Extract<TestEffect, { kind: 'call' }> {
  return { kind: 'call', calls: [testCall(facts, action, options)] };
}

function commonMeta({ subject }: TestFacts, action: string): Readonly<Record<string, string>> {
  // The other nodes of the virtual cluster run no agent, so an agent must not wait for them.
  return { name: action, on_node: subject.node, on_node_uuid: '1', simulated_peers: 'true' };
}

/**
 * Returns the clone meta-attributes for a call. Only clones are promoted and notified, but an agent that supports
 * `notify` may also run outside a clone.
 */
function cloneMeta(
  { subject, metadata }: TestFacts,
  action: string,
): Readonly<Record<string, string>> {
  const isPromotable = hasTestedAction(metadata, 'promote');
  if (!isPromotable && action !== 'notify') return {};
  const clone = {
    ...{ clone: '0', clone_max: String(subject.peers.length + 1), clone_node_max: '1' },
    ...{ globally_unique: 'false', notify: 'true' },
  };
  if (!isPromotable) return clone;
  return {
    ...clone,
    ...{ promotable: 'true', promoted_max: '1', promoted_node_max: '1' },
    ...{ master_max: '1', master_node_max: '1' },
  };
}

export type TestedEvent = {
  readonly type: 'pre' | 'post';
  readonly operation: 'start' | 'stop' | 'promote' | 'demote';
  /** The affected instance: 0 is this node, and the peers follow. */
  readonly instance: number;
  /** The instance that was promoted before the event, or undefined if none was. */
  readonly promoted?: number;
};

/** Returns the notification meta-attributes for an event in which one instance changes while all others are running. */
export function notificationMeta(
  { resource, node, peers }: TestSubject,
  { type, operation, instance, promoted }: TestedEvent,
): Readonly<Record<string, string>> {
  const nodes = [node, ...peers];
  const all = nodes.map((_, index) => index);
  const isStarting = operation === 'start';
  const active = isStarting ? all.filter((each) => each !== instance) : all;
  const unpromoted = active.filter((each) => each !== promoted);
  const meta: Record<string, string> = { notify_type: type, notify_operation: operation };
  const tell = (name: string, instances: readonly number[]): void => {
    const list = (text: (index: number) => string): string => instances.map(text).join(' ') || ' ';
    meta[`notify_${name}_resource`] = list((index) => `${resource}:${index}`);
    meta[`notify_${name}_uname`] = list((index) => nodes[index] ?? '');
  };
  for (const each of ['start', 'stop', 'promote', 'demote'])
    tell(each, each === operation ? [instance] : []);
  tell('active', active);
  for (const name of ['unpromoted', 'slave']) tell(name, unpromoted);
  for (const name of ['promoted', 'master']) tell(name, promoted === undefined ? [] : [promoted]);
  meta['notify_inactive_resource'] = isStarting ? `${resource}:${instance}` : ' ';
  meta['notify_available_uname'] = nodes.join(' ');
  meta['notify_all_uname'] = nodes.join(' ');
  return meta;
}
