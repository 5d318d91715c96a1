/** Runs the playbooks of examples/ansible on the client of a site. */
import { strict as assert } from 'node:assert';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { print } from './hosts.ts';

export const EXAMPLE = join(CHECKOUT, 'examples/ansible');
/** Only the client sees this directory, which is discarded with the site. */
export const CONTROL_DIRECTORY = '/run/site/ansible';
export const INVENTORY = `${CONTROL_DIRECTORY}/inventory.yml`;

export type PlayResult = {
  readonly isOk: boolean;
  readonly changed: number;
  readonly text: string;
};

/** Lets Ansible log in as the user anna, and install the .deb files in the directory `packages`. */
export async function prepareAnsible(
  { client, one, two }: SystemdHosts,
  packages: string,
): Promise<void> {
  if ((await client.run('command -v ansible-playbook')).code !== 0)
    throw new Error('ansible-playbook is not in PATH; install the Debian package ansible-core');
  const key = `${CONTROL_DIRECTORY}/key`;
  const variables = {
    ansible_user: 'anna',
    ansible_become_password: 'tea',
    ansible_python_interpreter: '/usr/bin/python3',
    ansible_ssh_private_key_file: key,
    ansible_ssh_common_args: '-F none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null',
    holdfast_packages: readdirSync(packages)
      .filter((name) => name.endsWith('.deb'))
      .map((name) => join(packages, name)),
  };
  await client.write(`${CONTROL_DIRECTORY}/variables.json`, JSON.stringify(variables));
  const authorized = await client.must(`ssh-keygen -q -t ed25519 -N '' -f ${key}; cat ${key}.pub`);
  await Promise.all(
    [one, two].map(async (host) => {
      await host.must('mkdir ~anna/.ssh; cat >~anna/.ssh/authorized_keys', authorized);
      await host.install('python3-apt');
    }),
  );
}

/** Runs a playbook with `INVENTORY`. */
export async function play(
  { client }: SystemdHosts,
  playbook: string,
  ...words: readonly string[]
): Promise<PlayResult> {
  print(`ansible-playbook ${shellLine(playbook, ...words)}`);
  const { code, out } = await client.run(`set -o pipefail; cd ${CONTROL_DIRECTORY}
    env -i PATH="$PATH" HOME=$PWD LC_ALL=C.UTF-8 ANSIBLE_PIPELINING=1 ANSIBLE_DISPLAY_SKIPPED_HOSTS=0 \
      ansible-playbook -i ${INVENTORY} -e @variables.json ${shellLine(join(EXAMPLE, playbook), ...words)} \
      </dev/null 2>&1 | tee -a output`);
  print(out.slice(out.indexOf('PLAY RECAP')).trim());
  const counts = [...out.matchAll(/ changed=(\d+)/g)].map(([, count]) => Number(count));
  return { isOk: code === 0, changed: counts.reduce((sum, count) => sum + count, 0), text: out };
}

export function assertChanged({ isOk, changed, text }: PlayResult): void {
  assert.ok(isOk && changed > 0, text);
}

export function assertUnchanged({ isOk, changed, text }: PlayResult): void {
  assert.ok(isOk && changed === 0, text);
}

export function assertStopped({ isOk, text }: PlayResult, reason: RegExp): void {
  assert.ok(!isOk && reason.test(text), text);
}
