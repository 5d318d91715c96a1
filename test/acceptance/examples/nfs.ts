/** The NFS example: Debian's kernel NFS server on two emulated machines, and a client outside the cluster. */
import { copyFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { MACHINE_NAMES, type MachineName, otherMachine } from '@holdfast/harness/machines.js';
import {
  bmcFenceDevices,
  shareBundle,
  shareMembership,
  untilClusterRests,
  untilMachinesMeet,
} from '../vm/cluster.ts';
import { IN_LAB_NETWORK, type Tell, untilSeen, VirtualLab } from '../vm/lab.ts';
import { stopLabWhenInterrupted, VIRTUAL_LAB_FOLDER } from '../vm/machine-rows.ts';
import { missingForMachines } from '../vm/missing.ts';
import type { Example } from './example-program.ts';
import { type ExampleResult, startMeasuredWrites } from './measured-writes.ts';

const EXAMPLE = fileURLToPath(new URL('../../../../examples/nfs', import.meta.url));
const URL_OF_FILES = 'nfs://10.77.0.100/srv';

/**
 * Writes and closes one file per number. NFS acknowledges the close once the file is on the server's disk. A
 * partially written file is not retried.
 */
const CLIENT = `n=1; while :; do
  if timeout 5 nfs-cp /etc/hostname "${URL_OF_FILES}/$n?version=4" >/dev/null 2>&1; then echo $n; fi
  n=$((n + 1))
  sleep 0.1
done`;

function missingForNfs(): string | false {
  const machines = missingForMachines();
  if (machines !== undefined) return machines;
  return (
    !existsSync('/usr/bin/nfs-cp') &&
    'needs Debian packages (npm run setup:peers -- --nightly): libnfs-utils'
  );
}

export const NFS: Example = {
  name: 'nfs',
  about: 'Files over NFS, from two emulated machines with a disk that both reach',
  missing: missingForNfs(),
  run: async (tell) => {
    const lab = new VirtualLab(VIRTUAL_LAB_FOLDER, tell);
    const owner = await lab.owner();
    if (owner !== undefined)
      throw new Error(
        `the machines of ${owner} are running; end them: npm run accept -- vm --stop`,
      );
    stopLabWhenInterrupted(lab, tell);
    try {
      await lab.prepare();
      await lab.boot('example:nfs', true);
      await install(lab, tell);
      return await throughFaults(lab, tell);
    } finally {
      await lab.stop();
    }
  },
};

async function install(lab: VirtualLab, tell: Tell): Promise<void> {
  tell('installs the bundle on both machines');
  shareBundle(lab);
  shareMembership(lab);
  copyFileSync(join(EXAMPLE, 'prepare.sh'), join(lab.share, 'prepare.sh'));
  await lab.must('haone', 'mkfs.ext4 -q /dev/vdb');
  const script = 'set -e; . /host/bundle.sh; sh /host/prepare.sh; sync; systemctl start holdfast';
  await Promise.all(MACHINE_NAMES.map((name) => lab.must(name, script)));
  await untilMachinesMeet(lab);
  const lines = [
    'op_defaults timeout=120s',
    bmcFenceDevices(),
    'property stonith-enabled=true',
    readFileSync(join(EXAMPLE, 'cluster.crm'), 'utf8'),
  ];
  await lab.must('haone', `crm configure <<'END'\n${lines.join('\n')}\ncommit\nEND`);
}

async function throughFaults(lab: VirtualLab, tell: Tell): Promise<ExampleResult> {
  const settled = async (): Promise<MachineName> => {
    await untilMachinesMeet(lab);
    await untilClusterRests(lab);
    return activeMachine(lab);
  };
  const first = await settled();
  const writes = startMeasuredWrites([...IN_LAB_NETWORK, 'sh', '-c', CLIENT]);
  try {
    const second = otherMachine(first);
    tell(`${first} serves; moves the service to ${second}`);
    await writes.measure('it is moved to the other node', async () => {
      await lab.must(first, `crm resource move files ${second}`);
      await settled();
      await lab.must(first, 'crm resource clear files');
    });
    tell(`cuts the power of ${second}`);
    await writes.measure("its node's power is cut", async () => {
      await lab.cutPower(second);
      await settled();
    });
    return await writes.compare(readNumbers);
  } finally {
    await writes.stop();
  }
}

async function activeMachine(lab: VirtualLab): Promise<MachineName> {
  let active: MachineName | undefined;
  await untilSeen('one machine serves', async () => {
    const mounted = await Promise.all(
      MACHINE_NAMES.map((name) => lab.run(name, 'mountpoint --quiet /srv')),
    );
    active = MACHINE_NAMES.find((_, at) => mounted[at]?.code === 0);
    return active !== undefined;
  });
  if (active === undefined) throw new Error('no machine runs the service');
  return active;
}

/** Returns the names of the non-empty files as numbers. */
async function readNumbers(): Promise<readonly number[]> {
  const { code, out, err } = await runProgram([
    ...IN_LAB_NETWORK,
    ...['nfs-ls', `${URL_OF_FILES}?version=4`],
  ]);
  if (code !== 0) throw new Error(`the files cannot be listed: ${err}`);
  const files = out.matchAll(/^-\S+ +\d+ +\d+ +\d+ +(\d+) +(\d+)$/gm);
  return [...files].filter(([, bytes]) => bytes !== '0').map(([, , name]) => Number(name));
}
