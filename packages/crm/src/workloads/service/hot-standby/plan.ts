/** The configuration of a hot standby: a clone of its programs, and addresses that run with one of the instances. */
import { checkKindOf, listOf } from '@holdfast/base';
import type { Application } from '../../common/application.ts';
import { addressHolder, addressObjects, type CrmObject, objectId } from '../../common/objects.ts';
import type { PlanningContext, RecipePlan } from '../../common/plan.ts';
import { sharedFilesAdvice } from '../../common/shared-files.ts';
import type { HotStandbyAnswers } from './rules.ts';

/** Both nodes are equally good, so an address without stickiness would move to balance their load. */
export const ADDRESS_META = { 'resource-stickiness': '100' };

export function planHotStandby(
  { cib, answers }: Omit<PlanningContext<HotStandbyAnswers & { readonly name: string }>, 'nodes'>,
  application: Application,
): RecipePlan {
  const { name, address = [], check = '', hotStandbyLimit } = answers;
  const addresses = addressObjects(cib, name, address, ADDRESS_META);
  const programs = application.primitives.map(objectId);
  const objects = [
    ...application.primitives,
    ['group', `${name}-programs`, ...programs],
    ...addresses,
    ...hotStandbyObjects(name, addresses.map(objectId), hotStandbyLimit),
  ];
  return {
    steps: [...application.prepare, ...application.release, { kind: 'configure', objects }],
    losses: application.losses ?? [],
    notes: [`Each node checks its own instance with ${check}.`],
    warnings: [...application.warnings, ...hotStandbyWarnings(address, check)],
    started: [...addresses.map(objectId), ...programs],
    summary: [
      `${name} runs on both nodes, and only its ${address.length === 1 ? 'address moves' : 'addresses move'}. Clients connect to ${listOf(address)}.`,
      "The service's files are not replicated; keep them equal, and reload the service on both nodes after a change.",
      ...application.summary,
      ...sharedFilesAdvice(answers, name),
    ],
  };
}

/**
 * Returns the objects that tie the addresses to the group `NAME-programs`. Only their stops are ordered: a start that
 * waited for the clone would also wait for the restart of the instance that has just failed on the other node.
 */
export function hotStandbyObjects(
  name: string,
  addresses: readonly string[],
  limit: string | undefined,
): readonly CrmObject[] {
  const clone = `${name}-clone`;
  const { id, objects } = addressHolder(name, addresses);
  const meta = ['hot-standby=true', ...(limit === undefined ? [] : [`hot-standby-limit=${limit}`])];
  const order = ['Optional:', `${id}:stop`, `${clone}:stop`, 'symmetrical=false'];
  return [
    ...objects,
    ['clone', clone, `${name}-programs`, 'meta', ...meta],
    ['colocation', `${name}-address-with-clone`, 'inf:', id, clone],
    ['order', `${name}-address-leaves-first`, ...order],
  ];
}

export function hotStandbyWarnings(addresses: readonly string[], check: string): readonly string[] {
  return [
    `the standby takes ${listOf(addresses)} without waiting for fencing, so both nodes may briefly hold ${addresses.length === 1 ? 'it' : 'them'}`,
    ...(checkKindOf(check) === 'command'
      ? ['a command is too slow for the fast check; use a port, a URL or a DNS query if you can']
      : []),
  ];
}
