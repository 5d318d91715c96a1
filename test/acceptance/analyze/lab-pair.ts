/**
 * Two real nodes in network namespaces, powered by simulated PDUs and BMCs. Link 0 carries the ring. Link 1 leads to a
 * third host, which runs the power devices and the arbitrator.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cibOf } from '@holdfast/analysis/test/support/designs.js';
import { eventually } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { encodeCibFile } from '@holdfast/cib';
import { PAIR, type TestCluster, withCluster } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import { createNamespaceHosts, type NamespaceHosts } from '@holdfast/harness/namespaces.js';
import { type PowerLab, startPowerLab } from '@holdfast/harness/power-lab.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import type { LabStatus } from '@holdfast/lab';

/** The address of the third host. */
export const DEVICE_HOST = '10.78.1.3';
export const DEVICE_PORTS = { 'pdu-a': 1161, 'pdu-b': 1162, 'bmc-haone': 6231, 'bmc-hatwo': 6232 };
export const BMC_USER = { name: 'admin', password: 'secret', privilege: 'administrator' };
export const BOOT_SECONDS = 8;

export type LabDesign = {
  readonly crm: string;
  /** The lines of the quorum section. The arbitrator is started if they mention a device. */
  readonly quorum: string;
  /** The node on each outlet, for each PDU. */
  readonly outlets: Partial<Record<'pdu-a' | 'pdu-b', readonly string[]>>;
};

export type LabPair = {
  readonly cluster: TestCluster;
  readonly hosts: NamespaceHosts;
  readonly lab: PowerLab;
  /** Returns the PID of each node that has power. */
  readonly machines: () => Promise<ReadonlyMap<string, number>>;
  /** Returns the file that exists while `web` is active on the node. */
  readonly stateFile: (node: string) => string;
};

export async function withLabPair(
  design: LabDesign,
  act: (pair: LabPair) => Promise<void>,
): Promise<void> {
  const hosts = createNamespaceHosts(3, 2);
  await withCluster(
    async (cluster) => {
      const stateFile = (node: string): string => join(cluster.node(node).root, 'run/web.state');
      const rules = PAIR.map(
        (node) => `params rule #uname eq ${node} state=${stateFile(node)}`,
      ).join(' ');
      const root = cibOf(
        `primitive web ocf:holdfast:dummy ${rules} op monitor interval=2s\n${design.crm}`,
      );
      cluster.writeConf(cluster.conf({ tokenMs: 3000, quorum: `${design.quorum}\n` }));
      for (const node of cluster.nodes)
        node.write('var/lib/holdfast/cib.xml', encodeCibFile({ root, term: 0 }));
      const stopArbitrator = design.quorum.includes('device')
        ? startArbitrator(cluster, hosts)
        : undefined;
      const lab = startPowerLab(
        cluster.directory,
        hosts.enter(3),
        scenarioOf(design, cluster, hosts),
      );
      try {
        for (const node of cluster.nodes) await waitForMembers(node, PAIR);
        await eventually('web runs on haone', () => existsSync(stateFile('haone')));
        await act({ cluster, hosts, lab, stateFile, machines: () => poweredMachines(lab) });
      } finally {
        await lab.stop();
        await stopArbitrator?.();
      }
    },
    { hosts },
  );
}

function startArbitrator(
  { directory }: TestCluster,
  hosts: NamespaceHosts,
): () => Promise<unknown> {
  const files = [
    '--folder',
    join(directory, 'arbiter'),
    '--socket',
    join(directory, 'arbiter.sock'),
  ];
  const [program = '', ...args] = [
    ...hosts.enter(3),
    process.execPath,
    programPath('arbiter'),
    'arbiter',
    '--tls',
    'off',
    ...files,
  ];
  const arbitrator = spawn(program, args, { stdio: 'ignore' });
  return () => stopProcess(arbitrator, 'SIGKILL');
}

function scenarioOf({ outlets }: LabDesign, cluster: TestCluster, hosts: NamespaceHosts): object {
  const place = (name: string): object => ({
    name,
    address: DEVICE_HOST,
    port: new Map(Object.entries(DEVICE_PORTS)).get(name),
  });
  return {
    name: 'analyze',
    machines: cluster.nodes.map(({ name, root }, index) => ({
      name,
      command: [
        ...['sh', '-c', `sleep ${BOOT_SECONDS}; exec "$@"`, 'boot', ...hosts.enter(index + 1)],
        ...[process.execPath, programPath('holdfastd'), '--root', root, '--node', name, '--quiet'],
      ],
      forgets: [join(root, 'run')],
    })),
    devices: [
      ...Object.entries(outlets).map(([name, feeds]) => ({ ...place(name), kind: 'snmp', feeds })),
      ...PAIR.map((machine) => ({
        ...place(`bmc-${machine}`),
        kind: 'bmc',
        machine,
        users: [BMC_USER],
      })),
    ],
  };
}

async function poweredMachines(lab: PowerLab): Promise<ReadonlyMap<string, number>> {
  const { machines } = (await lab.request({ do: 'status' })) as LabStatus;
  return new Map(machines.flatMap(({ name, pid }) => (pid === null ? [] : [[name, pid] as const])));
}
