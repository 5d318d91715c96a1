/** Tests the first node's fence device at once, because a drill is possible only after another node has joined. */
import { milliseconds, nodeName, redactSecrets } from '@holdfast/base';
import type { FenceDeviceSetup } from '@holdfast/bootstrap';
import { fenceDeviceParametersFor } from '@holdfast/fencing';
import type { CrmShell } from '../../../../core/shell.ts';
import { runLocalFenceAgent } from '../../../../host/local-agents.ts';
import { describeListedMachines, hypervisorLoginAdvice, isHypervisorDevice } from './hypervisor.ts';
import { printOutlets } from '../../../../core/questions/outlets.ts';

const STATUS_MS_MAX = 20_000;
/** The exit code of the `status` action if the target is off. */
const STATUS_OFF = 2;

/** Tests each device, and returns the remaining risks. */
export async function testFenceLogins(
  shell: CrmShell,
  node: string,
  devices: readonly FenceDeviceSetup[],
): Promise<readonly string[]> {
  const risks: string[] = [];
  for (const device of devices) risks.push(...(await testFenceLogin(shell, node, device)));
  return risks;
}

/** Queries the power status of this host, prints the result, and returns a remaining risk if the query failed. */
async function testFenceLogin(
  shell: CrmShell,
  node: string,
  device: FenceDeviceSetup,
): Promise<readonly string[]> {
  const address = device.parameters['ip'];
  if (address === undefined) return [];
  const { id, parameters } = device;
  shell.io.out(`Testing the login to the fence device at ${address} …\n`);
  const { code, output, timedOut } = await queryFenceDevice(shell, node, device, 'status');
  if (code === 0) {
    shell.io.out(`The login works, and the device reports that ${node} is on.\n`);
    return [];
  }
  const detail = timedOut ? `no response within ${STATUS_MS_MAX / 1000} s` : output.trim();
  const problem =
    code === STATUS_OFF
      ? `${id} reports that ${node} is off, so it controls another host or outlet`
      : `${id} does not work: ${redactSecrets(detail, parameters)}`;
  const fixes = correctingCommands(device, node).map((line) => `    ${line}\n`);
  const hint = isHypervisorDevice(device) ? `${await hypervisorHint(shell, node, device)}\n` : '';
  shell.io.err(`WARNING: ${problem}\n${hint}To correct a setting, run one of:\n${fixes.join('')}`);
  if (isWrongOutlet(device, code, detail)) await printOutlets(shell, { outletsOf: device });
  return [`${id} failed its test (see above); crm cluster join tests it again from the next node`];
}

/** A PDU that has responded can also be listed. */
function isWrongOutlet({ agent }: FenceDeviceSetup, code: number | null, detail: string): boolean {
  return agent === 'fence-pdu' && (code === STATUS_OFF || !detail.includes('no response'));
}

export function queryFenceDevice(
  shell: CrmShell,
  node: string,
  device: FenceDeviceSetup,
  action: 'status' | 'list',
): ReturnType<typeof runLocalFenceAgent> {
  return runLocalFenceAgent(shell.options.root, {
    device: device.id,
    agent: device.agent,
    action,
    target: nodeName(node),
    ...fenceDeviceParametersFor(device, action === 'list' ? undefined : nodeName(node)),
    timeoutMs: milliseconds(STATUS_MS_MAX),
    isDrill: true,
  });
}

/** Distinguishes a wrong machine from a failed login. */
async function hypervisorHint(
  shell: CrmShell,
  node: string,
  device: FenceDeviceSetup,
): Promise<string> {
  const unfiltered = Object.entries(device.parameters).filter(
    ([name]) => !/^(filter|plug)$/.test(name),
  );
  const parameters = Object.fromEntries(unfiltered);
  const { code, output } = await queryFenceDevice(shell, node, { ...device, parameters }, 'list');
  return (code === 0 ? describeListedMachines(output) : undefined) ?? hypervisorLoginAdvice(device);
}

function correctingCommands(
  { id, agent, parameters }: FenceDeviceSetup,
  node: string,
): readonly string[] {
  const placeholders: Readonly<Record<string, string>> = {
    ip: 'ADDRESS',
    username: 'USER',
    password: 'PASSWORD',
    community: 'COMMUNITY',
    pcmk_host_map: `${node}:OUTLET`,
    plug: 'MACHINE',
    identity_file: 'FILE',
    ssl_fingerprint: 'FINGERPRINT',
    ssl_ca_file: 'FILE',
    systems_uri: 'PATH',
  };
  return Object.entries(placeholders)
    .filter(([name]) => name in parameters || (name === 'systems_uri' && agent === 'fence-redfish'))
    .map(([name, value]) => `crm resource param ${id} set ${name} ${value}`);
}
