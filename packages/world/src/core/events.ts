/** The events that observers of a world can subscribe to. Checks and verdicts rely on these, never on log text. */
import type { CheckAnswer, NodeId, NodeName, Note } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import type { Operation } from '@holdfast/executor';
import type { FenceAgentRun } from '@holdfast/fencing';
import type { NodeEffect, NodeInput, NodeMachine } from '@holdfast/node';
import type { QuorumAsk } from '@holdfast/quorum';
import type {
  CheckSituation,
  ClientLinkInput,
  NetworkReport,
  ServiceCheckRecord,
} from '@holdfast/recovery';
import type { RingMembership } from '@holdfast/totem';
import type { TransitionGraph } from '@holdfast/transition';
import type { LeaseEffect } from '@holdfast/watchdog';

export type PowerOffCause = 'supply' | 'fence' | 'watchdog' | 'panic';

/** `left` is a clean shutdown. `forced` is a shutdown that timed out, and `fenced` is the fence reaction. */
export type DaemonEnd = 'crashed' | 'left' | 'forced' | 'fenced';

type OfResource = { readonly resource: string };

/** The details of each event. Every event also names the node on which it occurs. */
type Details = {
  'powered-on': unknown;
  /** The node has lost power or was reset while `active` were running, of which `promoted` had that role. */
  'powered-off': {
    readonly cause: PowerOffCause;
    readonly active: readonly string[];
    readonly promoted: readonly string[];
  };
  /** There is proof that the node was off at time `at`, from a fence device, its watchdog or an operator. */
  'confirmed-off': { readonly at: number };
  /** A machine with empty disks has taken the node's place. */
  replaced: unknown;
  frozen: unknown;
  /** `unnoticedMs` is the time for which the machine's clock stood still. */
  thawed: { readonly unnoticedMs: number };
  'daemon-started': unknown;
  'daemon-ended': { readonly how: DaemonEnd };
  /** The node's state machine has processed an input. */
  stepped: { readonly machine: NodeMachine; readonly input?: NodeInput };
  /** The daemon is about to perform an effect. */
  effect: { readonly effect: NodeEffect };
  note: { readonly note: Note };
  membership: { readonly membership: RingMembership };
  delivered: { readonly from: NodeId; readonly payload: Uint8Array };
  /** The scheduler has calculated a transition. */
  decided: { readonly cib: Cib; readonly wallMs: number; readonly graph: TransitionGraph };
  'operation-started': { readonly op: Operation };
  /** An operation has ended while the daemon that started it was still running. A killed operation counts as failed. */
  'operation-ended': { readonly op: Operation; readonly rc: number };
  'service-started': OfResource;
  /** The service has stopped, crashed or migrated. This event does not occur when the node loses power. */
  'service-stopped': OfResource;
  /** The node has decided to recover the service, because its check keeps failing. */
  'check-failed': OfResource;
  /** The node is about to review its service checks. */
  'checks-due': { readonly situation: CheckSituation };
  'checks-reviewed': { readonly records: readonly ServiceCheckRecord[] };
  /** An attempt of the ordinary check of a service on the same node has ended. */
  'check-answered': OfResource & { readonly answer: CheckAnswer; readonly startedAt: number };
  /** An attempt of a fast check has ended. */
  'fast-check-answered': OfResource & { readonly answer: CheckAnswer; readonly isTimeout: boolean };
  /** The node has decided to change the published result of a fast check. */
  'fast-check-changed': { readonly name: string; readonly value: string | null };
  /** The node has reviewed its client links. */
  'links-reviewed': {
    readonly situation: (ClientLinkInput & { kind: 'review' })['situation'];
    readonly reports: readonly NetworkReport[];
  };
  /** The node has lengthened the limit of a fast check. */
  'false-alarm': { readonly node: string };
  /** The node has decided to change an attribute about its client link. */
  'link-attribute': { readonly name: string; readonly value: string | null };
  'service-promoted': OfResource;
  'service-demoted': OfResource;
  /** The node has told a device to switch off `run.target`. `victims` are the nodes that the plug really affects. */
  'fence-ordered': { readonly run: FenceAgentRun; readonly victims: readonly string[] };
  /** The daemon has passed the result of a periodic health check to its watchdog keeper. */
  'lease-renewed': { readonly lease: (LeaseEffect & { kind: 'lease' })['lease'] };
  requested: { readonly id: string; readonly request: OperatorRequest | QuorumAsk };
  answered: { readonly id: string; readonly answer: OperatorAnswer };
};

export type WorldEventKind = keyof Details;

export type WorldEvent<Kind extends WorldEventKind> = Details[Kind] & { readonly node: NodeName };
