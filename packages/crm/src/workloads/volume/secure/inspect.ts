/** Reads the settings of a replication link from a node's files and from its kernel. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type DrbdGenerations,
  type DrbdLink,
  type DrbdStatus,
  parseDrbdLink,
  readDrbdResourceGenerations,
  readDrbdResources,
  readDrbdStatus,
} from '@holdfast/drbd';
import { probeNode, type RecipeNode } from '../../../change/nodes.ts';
import { drbdHostOf } from '../copies.ts';
import { readResourceFile, type ResourceFile } from '../resource-file.ts';

export type LinkFacts = {
  readonly node: string;
  /** The node's name in the resource file. */
  readonly host: string;
  readonly file: ResourceFile;
  readonly configured: DrbdLink;
  readonly active: DrbdLink;
  /** Undefined if the resource is down. */
  readonly status: DrbdStatus | undefined;
  /** The drbdsetup commands, such as `attach`, that `drbdadm adjust` would run for the unchanged files. */
  readonly pending: readonly string[];
  readonly generations: readonly DrbdGenerations[];
  /** The configuration files with a secret that every user can read. */
  readonly exposedFiles: readonly string[];
};

/** Without `--dry-run`, `dump all` fails while the host lacks the address of any resource. */
const INSPECT = `require flock cmp
flock --nonblock "\${2%/*}" true || echo busy=yes
drbdadm --dry-run dump all | emit dump
[ -z "$3" ] || drbdsetup show "$1" | emit show
[ -z "$3" ] || drbdadm --dry-run adjust "$1" | cut -d ' ' -f 2 | emit pending
find -L /etc/drbd.conf /etc/drbd.d "$2" -type f -perm -o=r -exec grep -l '^[^#]*shared-secret' {} + | sort -u | emit exposed`;

export async function inspectLink(
  node: RecipeNode,
  name: string,
): Promise<Result<LinkFacts, string>> {
  const host = drbdHostOf(node.access);
  const resources = await readDrbdResources(host, name);
  if (!resources.ok) return fail(`${node.name}: ${resources.fault}`);
  const resource = resources.value.find((each) => each.name === name);
  if (resource === undefined)
    return fail(`${node.name} has no copy of ${name}; see crm volume status`);
  const file = await readResourceFile(node, name);
  if (!file.ok) return file;
  const status = await readDrbdStatus(host, resource);
  if (!status.ok) return fail(`${node.name}: ${status.fault}`);
  const output = await probeNode(node, INSPECT, [name, file.value.path, status.value?.role ?? '']);
  if (!output.ok) return output;
  const { first, all } = output.value;
  if (first('busy') !== '')
    return fail(
      `${node.name}: an earlier command is still changing the files of DRBD; repeat the command in a minute`,
    );
  return ok({
    ...{ node: node.name, host: resource.host, file: file.value, status: status.value },
    configured: parseDrbdLink(all('dump').join('\n'), name),
    active: parseDrbdLink(all('show').join('\n'), name),
    generations:
      status.value === undefined ? [] : await readDrbdResourceGenerations(host, resource),
    pending: all('pending'),
    exposedFiles: all('exposed'),
  });
}
