/** Reads the guests of a node from libvirt, and builds the commands that remove and restore their definitions. */
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import {
  type GuestDomain,
  type GuestRunner,
  parseGuestDomain,
  virshCommand,
} from '@holdfast/guest';
import { probeNode, type RecipeNode, runScript } from '../../change/nodes.ts';

export type LibvirtGuest = {
  readonly uuid: string;
  /** The definition for the next start. */
  readonly domain: GuestDomain;
  /** The definition with which the guest runs or was saved. */
  readonly live: GuestDomain;
  readonly state: string;
  readonly isPersistent: boolean;
  readonly hasManagedSave: boolean;
  readonly hasSnapshots: boolean;
};

export const SHUT_OFF = 'shut off';
export const VIRSH = shellLine(...virshCommand());

const INSPECT = `set -e
info=$(${VIRSH} dominfo "$1")
printf '%s\\n' "$info" | sed 's/: */=/'
${VIRSH} dumpxml --inactive --security-info "$1" | base64 | emit domain
{ ${VIRSH} managedsave-dumpxml "$1" 2>/dev/null || ${VIRSH} dumpxml "$1"; } | base64 | emit live
${VIRSH} snapshot-list --name "$1" | emit snapshot`;

/** Its errors do not name the node. */
export function runnerOf(node: RecipeNode): GuestRunner {
  return async (args) => {
    const output = await runScript(node, '"$@"', { args });
    return output.ok ? output : fail(output.fault.slice(`${node.name}: `.length));
  };
}

export async function virsh(node: RecipeNode, ...words: string[]): Promise<Result<string, string>> {
  const output = await runScript(node, '"$@"', { args: virshCommand(...words) });
  return output.ok ? ok(output.value.trim()) : output;
}

export async function listGuests(
  node: RecipeNode,
): Promise<Result<readonly LibvirtGuest[], string>> {
  const programs = await probeNode(node, 'require virsh qemu-img flock');
  const uuids = programs.ok ? await virsh(node, 'list', '--all', '--uuid') : programs;
  if (!uuids.ok) return fail(`${uuids.fault}; install QEMU and libvirt, and start libvirt`);
  const guests: LibvirtGuest[] = [];
  for (const uuid of uuids.value.match(/\S+/g) ?? []) {
    const guest = await readGuest(node, uuid);
    if (!guest.ok) return guest;
    guests.push(guest.value);
  }
  return ok(guests);
}

export async function readGuest(
  node: RecipeNode,
  uuid: string,
): Promise<Result<LibvirtGuest, string>> {
  const output = await probeNode(node, INSPECT, [uuid]);
  if (!output.ok) return output;
  const { first, all } = output.value;
  const parse = (key: string): Result<GuestDomain, string> => {
    const parsed = parseGuestDomain(Buffer.from(all(key).join(''), 'base64').toString('utf8'));
    return parsed.ok ? parsed : fail(`${node.name}: the guest ${first('Name')}: ${parsed.fault}`);
  };
  const [domain, live] = [parse('domain'), parse('live')];
  if (!domain.ok) return domain;
  if (!live.ok) return live;
  return ok({
    ...{ uuid, domain: domain.value, live: live.value, state: first('State') },
    isPersistent: first('Persistent') === 'yes',
    hasManagedSave: first('Managed save') === 'yes',
    hasSnapshots: first('snapshot') !== '',
  });
}

export function isActive({ state, hasManagedSave }: LibvirtGuest): boolean {
  return state !== SHUT_OFF || hasManagedSave;
}

/** Returns true if `retireCommands` has removed the definition, and it has not been restored since. */
export async function isRetired(
  node: RecipeNode,
  uuid: string,
  directory: string,
): Promise<Result<boolean, string>> {
  const defined = await virsh(node, 'list', '--all', '--persistent', '--uuid');
  if (!defined.ok) return defined;
  const saved = await probeNode(node, '[ ! -e "$1/domain.xml" ] || echo saved=yes', [directory]);
  return saved.ok ? ok(saved.value.first('saved') !== '' && !defined.value.includes(uuid)) : saved;
}

export function statePaths({ nvram, tpmDirectory }: GuestDomain): readonly string[] {
  return [nvram, tpmDirectory].filter((path) => path !== undefined);
}

/** Returns commands for `sh -e` that save everything except the disks in `directory`, and undefine the guest. */
export function retireCommands(
  { uuid, domain }: LibvirtGuest,
  directory: string,
): readonly string[] {
  const options = [
    '--snapshots-metadata',
    '--checkpoints-metadata',
    '--keep-nvram',
    ...(domain.tpmDirectory === undefined ? [] : ['--keep-tpm']),
  ];
  const error = `${domain.name} has been started in the meantime; shut it down`;
  return [
    `[ "$(${VIRSH} domstate ${uuid})" = '${SHUT_OFF}' ] || { ${shellLine('echo', error)} >&2; exit 1; }`,
    `umask 077; mkdir -p ${shellLine(directory)}; cd ${shellLine(directory)}`,
    shellLine(
      'tar',
      '-cPf',
      'state.tar',
      '--ignore-failed-read',
      '-T',
      '/dev/null',
      ...statePaths(domain),
    ),
    `${VIRSH} dominfo ${uuid} >info`,
    `${VIRSH} snapshot-current --name ${uuid} >current-snapshot 2>/dev/null || true`,
    'for kind in snapshot checkpoint; do',
    `  ${VIRSH} $kind-list --name --topological ${uuid} >$kind-names; number=10000`,
    `  grep . $kind-names | while IFS= read -r name; do number=$((number + 1)); ${VIRSH} $kind-dumpxml --security-info ${uuid} -- "$name" >$kind-$number.xml; done`,
    'done',
    `${VIRSH} dumpxml --inactive --security-info ${uuid} >domain.new; sync -f .; mv domain.new domain.xml; sync .`,
    `${VIRSH} undefine ${options.join(' ')} ${uuid}`,
    '[ ! -d /etc/libvirt ] || sync -f /etc/libvirt',
  ];
}

/** Reverses `retireCommands`, except that the UEFI variables and the TPM state stay as they are. */
export function reinstateCommands(uuid: string, directory: string): readonly string[] {
  return [
    shellLine('cd', directory),
    `${VIRSH} define domain.xml`,
    autostartCommand(uuid, directory),
    `for kind in snapshot checkpoint; do for file in $kind-*.xml; do [ ! -e $file ] || ${VIRSH} $kind-create --redefine ${uuid} $file; done; done`,
    `! grep -q . current-snapshot || ${VIRSH} snapshot-current ${uuid} -- "$(cat current-snapshot)"`,
  ];
}

export function autostartCommand(uuid: string, directory: string): string {
  return `! grep -q '^Autostart: *enable' ${shellLine(`${directory}/info`)} || ${VIRSH} autostart ${uuid}`;
}

export function runLines(
  node: RecipeNode,
  lines: readonly string[],
): Promise<Result<string, string>> {
  return runScript(node, ['set -e', ...lines].join('\n'));
}
