/** Sets the services up on haone and hatwo, as the guide describes. Their clients run on hathree. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { quoteShellWord, shellLine } from '@holdfast/base';
import { installMockDrbd } from '@holdfast/harness/mock-drbd.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { formPair, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { rolesOf } from '../served/roles.ts';
import { SOURCES } from '../served/setup/application.ts';
import { BACKEND_PORT, type Service } from './services.ts';

/** Returns a command that runs one of the service's scripts. */
export const scriptOf = ({ address }: Pick<Service, 'address'>, script: string): string =>
  `env address=${address} bash --norc -e -o pipefail -c ${quoteShellWord(script)}`;

function setupCommand({ name, unit, address, volume, check }: Service): string {
  const words = ['--yes', '--name', name, '--address', address, '--service', unit];
  if (check !== undefined) words.push('--check', check);
  if (volume !== undefined)
    words.push('--disk', volume.disk, '--data', 'new', '--copy-from', 'haone');
  for (const mount of volume?.mounts ?? []) words.push('--mount', mount);
  return `crm setup service ${shellLine(...words)}`;
}

/** Takes three new hosts to a pair that runs the services. */
export async function setUp(hosts: SystemdHosts, services: readonly Service[]): Promise<void> {
  const { one, two, three, pair } = hosts;
  const backend = shellLine('/usr/bin/python3', join(SOURCES, 'shop.py'), 'memory');
  hosts.client.start(`exec ${backend} ${BACKEND_PORT}`).stderr.resume();
  await Promise.all([
    three.install(...services.flatMap(({ clientPackages }) => clientPackages)),
    pair.each(async (host) => {
      await host.install('e2fsprogs', ...services.flatMap(({ packages }) => packages));
      for (const service of services) await host.must(scriptOf(service, service.settings));
    }),
  ]);
  await three.authorizeOn(one, two);
  await installMockDrbd(pair, 2);
  await formPair(hosts);
  for (const service of services) {
    if (service.remedyHeading === undefined) await two.must(setupCommand(service));
    else await setUpWithRemedy(hosts, service, service.remedyHeading);
  }
}

/** Runs the manual's commands, which must keep an item from before. */
async function setUpWithRemedy(
  hosts: SystemdHosts,
  service: Service,
  heading: string,
): Promise<void> {
  const { one, two, three } = hosts;
  const receipt = await three.must(`id=1 ${scriptOf(one, service.write)}`);
  assert.match((await two.run(setupCommand(service))).err, /the name of a node is part of/);
  const page = readFileSync(join(CHECKOUT, 'docs/operate/existing-data.md'), 'utf8');
  const blocks = page.slice(page.indexOf(heading)).matchAll(/^```sh\n(.*?)^```/gms);
  const [withData = '', other = ''] = Array.from(blocks, ([, commands]) => commands);
  await Promise.all([one.must(withData), two.must(other)]);
  await two.must(setupCommand(service));
  assert.equal(await three.must(`ids=1 ${scriptOf(service, service.read)}`), receipt);
}

export async function moveAll(
  hosts: SystemdHosts,
  services: readonly Service[],
  node: string,
): Promise<void> {
  for (const { name, address } of services)
    if ((await rolesOf(hosts, address)).active.name !== node)
      await hosts.two.must(`crm --wait resource move ${name} ${node} --until-done`);
}

/** Waits until the verdict is OK, and nothing is listed as not examined. */
export async function untilOk({ two }: SystemdHosts): Promise<void> {
  assert.doesNotMatch(await two.until('sleep 1; crm status services', /^OK\b/m), /Not examined/);
}
