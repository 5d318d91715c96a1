/** Compares the fence options of a repeated `init` or `join` with the node's devices. */
import { type NodeName, ok, type Result, SECRET_IN_FILE } from '@holdfast/base';
import {
  answersFromFenceDevice,
  ownFenceDeviceId,
  SECOND_PDU_SUFFIX,
  type SetupAnswers,
} from '@holdfast/bootstrap';
import { readConfiguration, type XmlElement } from '@holdfast/cib';
import {
  deviceHost,
  deviceKnowsTarget,
  everyFenceDevice,
  type FenceDevice,
  isWatchdogFenceDevice,
  normalizeOutlet,
  plugsOf,
} from '@holdfast/fencing';
import { splitWatchdogDisks } from '@holdfast/watchdog';
import { type Difference, HIDDEN_SETTING } from '../../../../core/change-report.ts';
import type { CrmShell } from '../../../../core/shell.ts';
import { readLocalSecret } from '../../../../host/secret-files.ts';
import { comparableHosts } from './hosts.ts';

type FenceComparison = {
  readonly differences: readonly Difference[];
  /** The IDs of the devices that were compared. */
  readonly ids: readonly string[];
};

const WITH_OUTLETS: ReadonlySet<string> = new Set(['pdu', 'smartplug']);

/** Every answer in `given` is compared, so an option for which the devices have no value is a difference. */
export async function compareFencing(
  shell: CrmShell,
  cib: XmlElement,
  node: NodeName,
  given: SetupAnswers,
): Promise<Result<FenceComparison, string>> {
  const devices: FenceDevice[] = [];
  for (const device of devicesOfSetup(cib, node, given)) {
    const revealed = await withSecrets(shell, device);
    if (!revealed.ok) return revealed;
    devices.push(revealed.value);
  }
  const actual = answersOf(devices, node);
  const stored = answersOf(devicesOfSetup(cib, node, given), node);
  const kind = actual['fence'] ?? '';
  const differences = Object.entries(given).flatMap(([setting, requested]): Difference[] => {
    const current = actual[setting];
    // A secret file is read without its trailing whitespace.
    const isStashed = stored[setting] !== current;
    const wanted = comparable(kind, setting, isStashed ? requested.trimEnd() : requested);
    if (current !== undefined && comparable(kind, setting, current) === wanted) return [];
    const shown = (value: string): string =>
      isStashed || setting.endsWith('password-file') ? HIDDEN_SETTING : value;
    return [
      {
        setting,
        current: current === undefined ? null : shown(current),
        requested: shown(requested),
      },
    ];
  });
  return ok({ differences, ids: devices.map(({ id }) => id) });
}

/** Returns the node's device and that of its second PDU, even if they are stopped or renamed. Other levels are ignored. */
function devicesOfSetup(
  cib: XmlElement,
  node: NodeName,
  given: SetupAnswers,
): readonly FenceDevice[] {
  const all = everyFenceDevice(readConfiguration(cib).configuration)
    .map(({ device }) => device)
    .filter((device) => deviceKnowsTarget(device, node) !== 'no');
  const own = ownFenceDeviceId(node);
  const first =
    all.find(({ id }) => id === own) ??
    all.find((device) => kindOf(device) === given['fence']) ??
    all.find((device) => !isWatchdogFenceDevice(device)) ??
    all[0];
  if (first === undefined) return [];
  const pdus = all.filter((device) => device !== first && kindOf(device) === 'pdu');
  const second =
    pdus.find(({ id }) => id === `${own}${SECOND_PDU_SUFFIX}`) ??
    ('fence-second-plug' in given ? pdus[0] : undefined);
  return second === undefined ? [first] : [first, second];
}

function kindOf({ agent }: FenceDevice): string {
  return answersFromFenceDevice(agent, {})['fence'] ?? agent;
}

async function withSecrets(
  shell: CrmShell,
  device: FenceDevice,
): Promise<Result<FenceDevice, string>> {
  const parameters = { ...device.parameters };
  for (const [parameter, value] of Object.entries(parameters)) {
    if (value !== SECRET_IN_FILE) continue;
    const secret = await readLocalSecret(shell, { resource: device.id, parameter });
    if (!secret.ok) return secret;
    parameters[parameter] = secret.value;
  }
  return ok({ ...device, parameters });
}

/** Returns the answers with which a setup would create these devices. */
function answersOf(devices: readonly FenceDevice[], node: NodeName): Partial<SetupAnswers> {
  const [first, second] = devices;
  if (first === undefined) return { fence: 'none' };
  const kind = kindOf(first);
  const { login, username = login, passwd, password = passwd, community } = first.parameters;
  const shared = answersFromFenceDevice(first.agent, first.parameters);
  const hasPlug = WITH_OUTLETS.has(kind) || 'fence-address' in shared;
  return {
    fence: kind,
    'fence-address': deviceHost(first),
    'fence-user': username,
    'password-file': kind === 'pdu' ? community : password,
    ...shared,
    'fence-certificate': certificateOf(first),
    ...(hasPlug && { 'fence-plug': plugsOf(first, node).join(',') }),
    ...(second && {
      'fence-address': devices.map((device) => deviceHost(device)).join(','),
      'fence-second-plug': plugsOf(second, node).join(','),
      'second-password-file': second.parameters['community'],
    }),
  };
}

function certificateOf({ parameters }: FenceDevice): string | undefined {
  const isOn = (name: string): boolean => /^(1|yes|on|true)$/i.test(parameters[name] ?? '');
  if (isOn('ssl_insecure')) return 'insecure';
  const pinned = parameters['ssl_fingerprint'] ?? parameters['ssl_ca_file'];
  return pinned ?? (isOn('ssl_secure') ? 'system' : undefined);
}

/** Returns a text that is equal for all spellings of an answer. */
function comparable(kind: string, setting: string, answer: string): string {
  if (setting === 'fence-address') return comparableHosts(answer);
  if (setting === 'fence-disk') return splitWatchdogDisks(answer).toSorted().join();
  if (setting === 'fence-certificate' && !answer.startsWith('/'))
    return answer.replaceAll(':', '').toLowerCase();
  return setting.endsWith('-plug') && WITH_OUTLETS.has(kind)
    ? answer.split(',').map(normalizeOutlet).toSorted().join()
    : answer;
}
