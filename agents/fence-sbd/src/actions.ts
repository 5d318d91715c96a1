/** The actions of an SBD fence agent, independent of its parameter names. */
import { hostname } from 'node:os';
import {
  type DeviceAnswer,
  type FenceActions,
  type FenceContext,
  type PowerState,
  unlessAborted,
} from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';
import {
  isSbdFencingMessage,
  openSbdDisk,
  readNodeSlots,
  type SbdMessage,
  writeSlotMessage,
} from '@holdfast/sbd';

type Settings = {
  readonly devices: string;
  /** If set, the message to send instead of both `reset` and `off`. */
  readonly message: SbdMessage | undefined;
};

const DISKS_MAX = 3;

export function sbdFenceActions<Specs>(
  settingsOf: (parameters: FenceContext<Specs>['parameters']) => Settings,
): FenceActions<Specs> {
  const onDisks = async <Value>(
    { parameters }: FenceContext<Specs>,
    work: (disks: readonly string[]) => Promise<DeviceAnswer<Value>>,
  ): Promise<DeviceAnswer<Value>> => {
    const { devices } = settingsOf(parameters);
    const disks = devices.split(/[\s,;]+/).filter((each) => each !== '');
    return disks.length > 0
      ? work(disks)
      : fail('no shared disk is configured; set SBD_DEVICE in /etc/holdfast/sbd on this node');
  };
  const send = (
    context: FenceContext<Specs>,
    plug: string,
    wanted: SbdMessage,
  ): Promise<DeviceAnswer<void>> => {
    const word = wanted === 'clear' ? wanted : (settingsOf(context.parameters).message ?? wanted);
    return onDisks(context, async (disks) => {
      const delivery = writeSlotMessage(disks, plug, { word, from: hostname() });
      const result = await unlessAborted(context.signal, delivery);
      if (!context.signal.aborted || word === 'clear') return delivery;
      // A canceled run need not wait for msgwait, but must not end while its message has yet to be written.
      const state = await status(disks, plug);
      return state.ok && state.value === 'off' ? result : delivery;
    });
  };
  return {
    set: (context, plug, wanted) => send(context, plug, wanted === 'off' ? 'off' : 'clear'),
    // After msgwait, the node has read the message or has been reset. A status check is not used, because the node
    // may already have restarted.
    reboot: (context, plug) => send(context, plug, 'reset'),
    status: (context, plug) => onDisks(context, (disks) => status(disks, plug)),
    list: (context) => onDisks(context, list),
    monitor: (context) => onDisks(context, monitor),
  };
}

/**
 * Reports a node as off if a majority of the disks hold a fencing message for it. A node clears its slot when it
 * restarts.
 */
async function status(disks: readonly string[], plug: string): Promise<DeviceAnswer<PowerState>> {
  const found = await readNodeSlots(disks, plug);
  if (!found.ok) return found;
  const deadly = found.value.filter(({ slot: { mail } }) => mail && isSbdFencingMessage(mail.word));
  return ok(deadly.length * 2 > disks.length ? 'off' : 'on');
}

/** Lists the slots of the first readable disk. */
async function list(
  disks: readonly string[],
): Promise<DeviceAnswer<readonly { plug: string; name: string }[]>> {
  const errors: string[] = [];
  for (const path of disks) {
    const disk = await openSbdDisk(path);
    const slots = disk.ok ? await disk.value.slots() : disk;
    if (disk.ok) await disk.value.close();
    if (slots.ok) return ok(slots.value.map(({ name }) => ({ plug: name, name })));
    errors.push(slots.fault);
  }
  return fail(errors.join('; '));
}

/**
 * Succeeds if a majority of the disks are accessible, as required for writing a message: one of one, two of two, or
 * two of three.
 */
async function monitor(disks: readonly string[]): Promise<DeviceAnswer<void>> {
  if (disks.length > DISKS_MAX || new Set(disks).size < disks.length)
    return fail(`${disks.length} disks are configured; expected one, two or three distinct disks`);
  const opened = await Promise.all(disks.map(openSbdDisk));
  const lost = opened.flatMap((each) => (each.ok ? [] : [each.fault]));
  for (const each of opened) if (each.ok) await each.value.close();
  return lost.length * 2 < disks.length ? ok(undefined) : fail(lost.join('; '));
}
