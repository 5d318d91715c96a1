/** Reads the options of `crm setup vm` back from the cluster. */
import { ok } from '@holdfast/base';
import { type NodePair, onBothNodes } from '../../change/nodes.ts';
import {
  listManagedGuests,
  LOCAL_NETWORK,
  type ManagedGuest,
  withGuestName,
  withUsableName,
} from './definition.ts';
import { listGuests } from './libvirt.ts';
import { type GuestAnswers, secondsOf } from './questions.ts';
import {
  agentOf,
  checkSetting,
  type Comparison,
  editAdvice,
  EQUAL,
  type FinishedSetup,
  metaOf,
  parameterOf,
  valueSetting,
} from '../common/setting.ts';
import { volumeSettings } from '../volume/inspect.ts';
import { sharedFilesSettings } from '../common/shared-files.ts';
import type { RepeatContext } from '../common/plan.ts';

export async function readGuestSetup(
  context: RepeatContext<GuestAnswers>,
): Promise<FinishedSetup<GuestAnswers> | undefined> {
  const { nodes, cib, answers } = context;
  const guests = (await listManagedGuests(nodes, cib)).filter(
    ({ id }) => agentOf(cib, id) === 'vm',
  );
  const guest =
    guests.find(({ domain }) => [domain.name, domain.uuid].includes(answers.domain ?? '')) ??
    guests.find(({ id }) => id === answers.name);
  if (guest === undefined) return undefined;
  const { id } = guest;
  const acceptsLocalNetwork = (metaOf(cib, id, 'harmless-warnings') ?? '').includes(LOCAL_NETWORK);
  const duration = {
    normalize: secondsOf,
    fix: (): string =>
      `${editAdvice(id)()}, and adjust the timeout of the start or stop operation too`,
  };
  return {
    name: id,
    settings: {
      ...volumeSettings(context, id),
      domain: (name) => compareDomain(nodes, guest, name),
      ...sharedFilesSettings(context, id, [parameterOf(cib, id, 'config') ?? '']),
      localNetwork: valueSetting(acceptsLocalNetwork ? 'accept' : undefined, {
        fix: () => `run crm resource meta ${id} set harmless-warnings ${LOCAL_NETWORK}`,
      }),
      check: checkSetting(cib, id),
      bootTimeout: valueSetting(metaOf(cib, id, 'service-check-timeout'), duration),
      shutdownTimeout: valueSetting(parameterOf(cib, id, 'shutdown_timeout'), duration),
    },
    unstored: ['copyFrom'],
  };
}

/** The setup renames a guest whose name is unusable. If libvirt still knows such a name, it belongs to another guest. */
async function compareDomain(
  nodes: NodePair,
  { id, domain }: ManagedGuest,
  name: string,
): Promise<Comparison> {
  if (name === domain.name || name === domain.uuid) return EQUAL;
  const mismatch = ok({ current: domain.name });
  if (withUsableName(withGuestName(domain, name), id).name !== domain.name) return mismatch;
  const listed = await onBothNodes(nodes, listGuests);
  if (!listed.ok) return listed;
  return listed.value.flat().some((each) => [each.domain.name, each.uuid].includes(name))
    ? mismatch
    : EQUAL;
}
