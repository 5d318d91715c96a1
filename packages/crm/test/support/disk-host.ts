/** A host with a loop device, on which the recipes run the real disk tools. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HIDDEN_DRBD_SECRET } from '@holdfast/drbd';
import { type RecipeNode, runScript } from '#src/change/nodes.js';
import type { RecipeStep } from '#src/workloads/common/plan.js';
import { type DiskFacts, inspectDisk } from '#src/workloads/volume/disk.js';
import { formatDrbdResource } from '#src/workloads/volume/drbd.js';
import { THIS_HOST } from '#src/host/cluster-hosts.js';
import type { Test } from 'tap';
import { serviceNode, valueOf } from './recipe-facts.js';

export type Host = {
  readonly node: RecipeNode;
  readonly directory: string;
  readonly device: string;
  /** Runs a script in which `$1` is the device and `$2` the directory. */
  readonly sh: (script: string) => Promise<string>;
  readonly inspect: () => Promise<DiskFacts>;
};

/** Creates a host named haone with a blank disk and its own /etc/drbd.d. */
export function createHost(t: Test, size = '64M'): Host {
  const directory = mkdtempSync(join(tmpdir(), 'hf-recipe '));
  const image = join(directory, 'disk');
  mkdirSync(join(directory, 'drbd.d'));
  const global = 'global { usage-count no; disable-ip-verification; }\n';
  writeFileSync(join(directory, 'drbd.d/global_common.conf'), global);
  execFileSync('truncate', [`--size=${size}`, image]);
  const device = execFileSync('losetup', ['--find', '--show', image], { encoding: 'utf8' }).trim();
  t.teardown(() => {
    execFileSync('losetup', ['--detach', device]);
    rmSync(directory, { recursive: true, force: true });
  });
  const enter =
    'hostname haone && ip address add 192.0.2.1 dev lo && mount --bind "$0/drbd.d" /etc/drbd.d && exec "$@"';
  const prefix = ['unshare', '--uts', '--mount', '--net', 'sh', '-c', enter, directory];
  const run: RecipeNode['access']['run'] = (command, options) =>
    THIS_HOST.run([...prefix, ...command], options);
  const node = {
    name: 'haone',
    address: '192.0.2.1',
    isLocal: true,
    access: { ...THIS_HOST, run },
  };
  return {
    ...{ node, directory, device },
    sh: async (script) =>
      valueOf(await runScript(node, `set -e\n${script}`, { args: [device, directory] })),
    inspect: async () => valueOf(await inspectDisk(node, device)),
  };
}

export function resourceText(device: string, version: number): string {
  const hosts = ['haone', 'hatwo'].map((name) => ({
    ...serviceNode(name, { drbd: { version } }),
    disk: device,
  }));
  const local = serviceNode('haone', { drbd: { version } }).drbd;
  return formatDrbdResource({ name: 'shop', minor: 93, port: 7790, hosts }, local).replace(
    HIDDEN_DRBD_SECRET,
    'shared-secret "example"',
  );
}

export function commandsOf(steps: readonly RecipeStep[], list: 'commands' | 'undo'): string {
  const step = steps.find((each) => each.kind === 'commands');
  return step?.[list].join('\n') ?? 'false';
}
