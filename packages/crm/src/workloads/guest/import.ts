/**
 * Moves a guest from libvirt to its volume.
 *
 * As long as libvirt has the definition, the user can start the guest on its original disks, so a resumed step copies
 * them again. The definition is removed last, when the volume is verified. From then on, the step writes nothing.
 */
import { isDeepStrictEqual } from 'node:util';
import { fail, monotonicNow, type Result } from '@holdfast/base';
import {
  guestDefinitionPath,
  guestStateCommand,
  planGuestLayout,
  replicatedGuestXml,
} from '@holdfast/guest';
import { formatVolumeBytes } from '../volume/text.ts';
import { type RecipeNode, runScript } from '../../change/nodes.ts';
import { followProgress, type Progress } from '../../change/progress.ts';
import { type StoppedVolume, withPromotedVolume } from '../volume/synchronize.ts';
import { withUsableName, writeDefinition } from './definition.ts';
import { type GuestImage, inspectImages } from './images.ts';
import {
  isActive,
  isRetired,
  type LibvirtGuest,
  readGuest,
  retireCommands,
  runLines,
  SHUT_OFF,
  virsh,
} from './libvirt.ts';
import {
  COPY,
  COPY_CHANGES,
  COPY_RUNNING,
  copyAndVerify,
  runImageJob,
  type Transfer,
} from './transfer.ts';
import type { StepEntry, StepPlace } from '../common/host-steps.ts';

/** Moves a libvirt guest to the volume. Its definition may contain passwords, so the step reads it when it runs. */
export type GuestStep = {
  readonly kind: 'guest';
  readonly node: string;
  readonly domain: string;
  readonly uuid: string;
  readonly images: readonly GuestImage[];
  readonly volume: StoppedVolume;
  readonly wasActive: boolean;
  readonly shutdownSeconds: number;
  /** Receives the original definition, UEFI variables and TPM state. */
  readonly backupDirectory: string;
};

/** A guest that is booting or asleep can miss a request. */
const REQUEST_INTERVAL_MS = 10_000;
const WAKE_COMMANDS: Readonly<Record<string, string>> = {
  [SHUT_OFF]: 'start',
  paused: 'resume',
  pmsuspended: 'dompmwakeup',
};

export function importText(step: GuestStep): StepEntry {
  const { node, domain, images, volume, wasActive, shutdownSeconds, backupDirectory } = step;
  return {
    title: `${node}: move the guest ${domain} to the volume`,
    details: [
      ...images.map(
        ({ target, path, format, sizeBytes }) =>
          `copy ${target} (${formatVolumeBytes(sizeBytes)}, ${format}) from ${path} to ${volume.device}`,
      ),
      ...(wasActive
        ? [`ask the guest to shut down, wait up to ${shutdownSeconds} s, and copy what has changed`]
        : []),
      'verify the copies, and add any UEFI variables and TPM state',
      `create ${guestDefinitionPath(volume.resource)} on both nodes`,
      `save the original definition in ${backupDirectory}, and remove it and any autostart from libvirt`,
    ],
    impact: wasActive ? `STOP the guest ${domain} while its disks are copied.` : undefined,
  };
}

export async function importGuest(
  { shell, nodes }: StepPlace,
  step: GuestStep,
): Promise<Result<unknown, string>> {
  const [node] = nodes;
  const { uuid, volume, backupDirectory } = step;
  const retired = await isRetired(node, uuid, backupDirectory);
  if (!retired.ok || retired.value) return retired;
  const before = await readAsPlanned(node, step);
  if (!before.ok) return before;
  const layout = planGuestLayout(step.images);
  const guest = await withPromotedVolume(shell, nodes, volume, () =>
    fillVolume({ shell, node, volume, layout }, step, before.value),
  );
  if (!guest.ok) return guest;
  const text = replicatedGuestXml(
    withUsableName(guest.value.domain, volume.resource),
    volume.device,
    layout,
  );
  const written = await writeDefinition(nodes, guestDefinitionPath(volume.resource), text);
  return written.ok ? runLines(node, retireCommands(guest.value, backupDirectory)) : written;
}

/** A new snapshot, for example, redirects the writes to a file that the plan does not know. */
async function readAsPlanned(
  node: RecipeNode,
  step: GuestStep,
): Promise<Result<LibvirtGuest, string>> {
  const guest = await readGuest(node, step.uuid);
  if (!guest.ok) return guest;
  const images = await inspectImages(node, guest.value);
  if (!images.ok) return fail(images.fault.join('\n'));
  return isDeepStrictEqual(images.value, step.images)
    ? guest
    : fail(
        `${node.name}: the disks of ${step.domain} have changed since the plan was made; roll the setup back with --undo, and run it again`,
      );
}

async function fillVolume(
  transfer: Transfer,
  step: GuestStep,
  before: LibvirtGuest,
): Promise<Result<LibvirtGuest, string>> {
  const { node, volume } = transfer;
  const hasDraft = await copyDraft(transfer, step, before);
  const stopped = await shutDown(transfer, step);
  const guest = stopped.ok ? await readAsPlanned(node, step) : stopped;
  if (!guest.ok) return guest;
  for (const image of step.images) {
    if (hasDraft && (await copyAndVerify(transfer, image, COPY_CHANGES)).ok) continue;
    const copied = await copyAndVerify(transfer, image, COPY);
    if (!copied.ok) return copied;
  }
  const args = guestStateCommand('seed', volume.device, guest.value.domain);
  const seeded = await runScript(node, '"$@"', { args });
  return seeded.ok ? guest : seeded;
}

/** Returns true if this or an earlier run has made an approximate copy. Reading an image that is in use may fail. */
async function copyDraft(
  transfer: Transfer,
  { images, backupDirectory }: GuestStep,
  { state }: LibvirtGuest,
): Promise<boolean> {
  const { node } = transfer;
  const args = [backupDirectory];
  if (state === SHUT_OFF) return (await runScript(node, 'test -e "$1/draft"', { args })).ok;
  for (const image of images)
    if (!(await runImageJob(transfer, image, COPY_RUNNING)).ok) return false;
  await runScript(node, 'mkdir -p -m 700 "$1" && touch "$1/draft"', { args });
  return true;
}

/** A saved or paused guest is resumed first, because its memory may hold data that is not on its disks. */
async function shutDown(
  { shell, node }: Transfer,
  { uuid, domain, shutdownSeconds }: GuestStep,
): Promise<Result<unknown, string>> {
  const guest = await readGuest(node, uuid);
  if (!guest.ok || !isActive(guest.value)) return guest;
  const wake = WAKE_COMMANDS[guest.value.state];
  const awake = wake === undefined ? guest : await virsh(node, wake, uuid);
  if (!awake.ok) return awake;
  const deadline = monotonicNow() + shutdownSeconds * 1000;
  let requestedAt = -Infinity;
  return followProgress(shell, Infinity, async (): Promise<Progress<undefined>> => {
    const state = await virsh(node, 'domstate', uuid);
    if (!state.ok) return { kind: 'failed', error: state.fault };
    if (state.value === SHUT_OFF) return { kind: 'done', value: undefined };
    if (monotonicNow() > deadline)
      return {
        kind: 'failed',
        error: `${node.name}: ${domain} has not shut down within ${shutdownSeconds} s, and was left running; shut it down from inside, and make it obey the ACPI power button, or every stop by the cluster will cut its power`,
      };
    if (monotonicNow() - requestedAt >= REQUEST_INTERVAL_MS) {
      requestedAt = monotonicNow();
      await virsh(node, 'shutdown', uuid);
    }
    return { kind: 'pending', text: `waiting for ${domain} to shut down` };
  });
}
