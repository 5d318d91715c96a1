/** Implements `crm fence drill`, which tests every fencing path of a node with a status query or a real power cycle. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  callDaemonFromShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  SHELL_EXIT_FAILED,
  printShellInfo,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
  SHELL_EXIT_UNSAFE,
} from '../../core/shell.ts';
import { confirmPowerCut, isDaemonGone, warnIfLocalNode, resolveNodeName } from '../node/fence.ts';

type DrillRequest = {
  readonly node: string;
  readonly device: string | undefined;
  /** If true, power-cycle the node instead of only querying the devices. */
  readonly really: boolean;
};

export async function runFenceDrillCommand(
  shell: CrmShell,
  request: DrillRequest,
): Promise<ShellExitCode> {
  const known = await resolveNodeName(shell, request.node);
  if (!known.ok) return reportShellDaemonFault(shell, known.fault);
  const named = { ...request, node: known.value };
  return request.really ? cycle(shell, named) : askDevices(shell, named);
}

async function askDevices(shell: CrmShell, { node, device }: DrillRequest): Promise<ShellExitCode> {
  const params = { node, really: false, user: shell.options.user };
  const answer = await callDaemonFromShell(
    shell,
    'fence.drill',
    device === undefined ? params : { ...params, device },
  );
  if (!answer.ok) return reportShellDaemonFault(shell, answer.fault);
  shell.io.out(`${answer.value.outcome}\n`);
  return SHELL_EXIT_OK;
}

/** Power-cycles the node once with each fencing level, and waits for the node to rejoin before using the next level. */
async function cycle(shell: CrmShell, { node, device }: DrillRequest): Promise<ShellExitCode> {
  if (!(await confirmPowerCut(shell, node, `This drill will power ${node} OFF and on again`))) {
    const text = `the drill for ${node} was not run: --really cuts power to the node and requires confirmation or --force`;
    return reportShellError(shell, text, SHELL_EXIT_UNSAFE);
  }
  const goesDown = await warnIfLocalNode(shell, node);
  const devices = device === undefined ? await devicesOf(shell, node) : [device];
  if (typeof devices === 'number') return devices;
  for (const [index, each] of devices.entries()) {
    if (index > 0) {
      const isBack = await waitFor(shell, node);
      if (isBack !== SHELL_EXIT_OK) return isBack;
    }
    const answer = await callDaemonFromShell(shell, 'fence.drill', {
      node,
      device: each,
      really: true,
      user: shell.options.user,
    });
    if (!answer.ok)
      return goesDown && isDaemonGone(answer.fault)
        ? SHELL_EXIT_OK
        : reportShellDaemonFault(shell, answer.fault);
    shell.io.out(`${node} via ${each}: ${answer.value.outcome}\n`);
  }
  return SHELL_EXIT_OK;
}

/** Returns one device of each fencing level. */
async function devicesOf(
  shell: CrmShell,
  node: string,
): Promise<readonly string[] | ShellExitCode> {
  const status = await callDaemonFromShell(shell, 'fence.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  const paths = status.value.paths.filter(({ target }) => target === node);
  const devices = [...new Set(paths.map((path) => path.device))];
  const levels = status.value.targets.find((each) => each.node === node)?.levels ?? [];
  // The daemon uses the first level that contains the device. Heuristics come first in a level, so the last device is
  // the one to name.
  const levelOf = (device: string): number => levels.findIndex((level) => level.includes(device));
  const named = devices.filter(
    (device, place) =>
      levelOf(device) < 0 ||
      devices.slice(place + 1).every((later) => levelOf(later) !== levelOf(device)),
  );
  return named.length > 0 ? named : reportShellError(shell, `no fence device can fence ${node}`);
}

const LOOKS_MAX = 300;
const LOOK_EVERY_MS = 2000;

/** Waits until the node is a member again. Ten minutes is enough for any machine to boot. */
async function waitFor(shell: CrmShell, node: string): Promise<ShellExitCode> {
  printShellInfo(shell, `waiting for ${node} to rejoin before testing the next device`);
  for (let look = 0; look < LOOKS_MAX; look += 1) {
    const status = await callDaemonFromShell(shell, 'cluster.status', {});
    if (!status.ok) return reportShellDaemonFault(shell, status.fault);
    if (status.value.ring.members.includes(node)) return SHELL_EXIT_OK;
    await sleep(LOOK_EVERY_MS);
  }
  reportShellError(shell, `${node} has not rejoined; the remaining devices were not tested`);
  return SHELL_EXIT_FAILED;
}
