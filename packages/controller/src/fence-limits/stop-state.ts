/** The state of `requested-stops.ts`. None of it is stored: a stop whose cause is forgotten counts toward the limit. */
import type { NodeName } from '@holdfast/base';
import type { StopRequest } from '../commands.ts';

/** The DC's knowledge of why resources are stopped. */
export type StopCauses = {
  /** Whether a request has arrived since the last decision. */
  hasRequest: boolean;
  /** The resources that have failed since the last decision. */
  readonly failed: Set<string>;
  /** The stops of the last decision that have not been ordered yet, by node and resource. */
  readonly planned: Map<string, StopRequest | undefined>;
};

/** Every member's record of the stops that the DC has marked. */
export type RequestedStops = {
  /** The latest requested operation, by node, resource and task. */
  readonly latest: Map<
    string,
    { readonly node: NodeName; readonly resource: string; readonly transitionKey: string }
  >;
  /** The resources that a request has stopped, and that have not moved back yet. */
  readonly mayReturn: Set<string>;
};

export function newStopCauses(): StopCauses {
  return { hasRequest: false, failed: new Set(), planned: new Map() };
}

export function newRequestedStops(): RequestedStops {
  return { latest: new Map(), mayReturn: new Set() };
}
