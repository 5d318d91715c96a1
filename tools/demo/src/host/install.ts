/** Installs the lab's agents on a machine, as an administrator installs an agent module. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type LabHost, writeLabHost } from './lab-host.ts';

export function installLabHost(host: LabHost): void {
  writeLabHost(host);
  const directory = join(host.root, 'etc/holdfast/agents');
  const url = (specifier: string): string => JSON.stringify(import.meta.resolve(specifier));
  mkdirSync(directory, { recursive: true });
  writeFileSync(
    join(directory, 'lab.mjs'),
    `import { connectDrbdDevice } from ${url('@holdfast/drbd-lab/device')};
import { createLabAgents } from ${url('./agents.js')};

const host = ${JSON.stringify(host, undefined, 2)};

export const { filesystem, address } = createLabAgents({
  host,
  connectDevice: () => connectDrbdDevice(host.root),
});
`,
  );
}
