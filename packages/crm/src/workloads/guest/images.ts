/** Finds the files and devices that hold the disks of a guest. */
import { fail, ok, type Result } from '@holdfast/base';
import { everyElement } from '@holdfast/cib';
import { type GuestDisk, type GuestDomain, guestRefusals } from '@holdfast/guest';
import { probeNode, type RecipeNode, runScript } from '../../change/nodes.ts';
import { withUsableName } from './definition.ts';
import { type LibvirtGuest, statePaths, virsh } from './libvirt.ts';

/** A disk of a guest outside the volume. */
export type GuestImage = {
  readonly target: string;
  readonly path: string;
  readonly format: string;
  readonly sizeBytes: number;
};

type ImageInfo = { readonly filename: string; readonly 'virtual-size': number };

/** Returns the disks that are copied, or the reasons why the guest cannot be moved. */
export async function inspectImages(
  node: RecipeNode,
  guest: LibvirtGuest,
): Promise<Result<readonly GuestImage[], readonly string[]>> {
  const errors = findGuestErrors(guest);
  if (errors.length > 0) return fail(errors.map((error) => `${node.name}: ${error}`));
  const images: GuestImage[] = [];
  for (const disk of guest.domain.disks) {
    const { target, format } = disk;
    const chain = await readChain(node, disk);
    if (!chain.ok) return fail([`${chain.fault}; make the disk ${target} readable, or detach it`]);
    const [{ filename: path, 'virtual-size': sizeBytes }] = chain.value;
    if (declaredLayers(guest.domain, target) > chain.value.length)
      return fail([
        `${node.name}: the definition gives ${target} a backing file that ${path} does not record, so its copy would be incomplete; merge them with virsh blockpull`,
      ]);
    images.push({ target, path, format, sizeBytes });
  }
  return ok(images);
}

export function findGuestErrors({ domain, live, isPersistent }: LibvirtGuest): readonly string[] {
  const { name, disks } = domain;
  const sources = (each: GuestDomain): string =>
    each.disks
      .map(({ target, path, pool }) => `${target} ${pool?.volume ?? path ?? ''}`)
      .sort()
      .join(', ');
  const checks = [
    [
      !isPersistent,
      `${name} is transient, and would vanish when it is shut down; make it persistent with virsh dumpxml and virsh define`,
    ],
    [disks.length === 0, `${name} has no writable disk that could be replicated; attach one`],
    [
      disks.some(({ slice }) => slice !== undefined),
      `a disk of ${name} is a slice of a device; copy it to a file of its own first`,
    ],
    [
      sources(live) !== sources(domain),
      `${name} runs with other disks (${sources(live)}) than its definition has (${sources(domain)}); correct it with virsh edit, or shut the guest down`,
    ],
  ] as const;
  return [
    ...guestRefusals(withUsableName(domain, 'guest')).map(({ message }) => message),
    ...checks.filter(([applies]) => applies).map(([, error]) => error),
  ];
}

/** Returns the resolved paths of a guest's disks, backing files, media and state, as far as they can be determined. */
export async function listUsedPaths(
  node: RecipeNode,
  domain: GuestDomain,
): Promise<Result<readonly string[], string>> {
  const paths = [...domain.files, ...statePaths(domain)];
  for (const disk of domain.disks) {
    const chain = await readChain(node, disk);
    paths.push(...(chain.ok ? chain.value.map(({ filename }) => filename) : [disk.path ?? '']));
  }
  const resolved = await probeNode(node, 'readlink -m -- "$@" | emit path', paths);
  return resolved.ok ? ok([...paths, ...resolved.value.all('path')]) : resolved;
}

/** The format is never guessed, because a guest can write any header to a raw disk. */
async function readChain(
  node: RecipeNode,
  { path = '', pool, format }: GuestDisk,
): Promise<Result<readonly [ImageInfo, ...ImageInfo[]], string>> {
  const found =
    pool === undefined
      ? ok(path)
      : await virsh(node, 'vol-path', '--pool', pool.name, '--vol', pool.volume);
  if (!found.ok) return found;
  if (!found.value.startsWith('/'))
    return fail(`${node.name}: "${found.value}" is not a local file or device`);
  const output = await runScript(
    node,
    'qemu-img info -U --backing-chain --output json -f "$1" "$2"',
    { args: [format, found.value] },
  );
  return output.ok ? ok(JSON.parse(output.value) as [ImageInfo, ...ImageInfo[]]) : output;
}

function declaredLayers({ xml }: GuestDomain, target: string): number {
  const parts = [...everyElement(xml)]
    .filter(({ name }) => name === 'disk')
    .map((disk) => [...everyElement(disk)])
    .find((each) =>
      each.some(({ name, attributes }) => name === 'target' && attributes['dev'] === target),
    );
  return (
    1 +
    (parts ?? []).filter(({ name, attributes }) => name === 'backingStore' && 'type' in attributes)
      .length
  );
}
