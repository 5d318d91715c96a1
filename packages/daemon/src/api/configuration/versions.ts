/** The client API for earlier versions of the configuration. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  decodeCibFile,
  describeCibFileFault,
  formatCibVersion,
  formatXml,
  newXmlElement,
  readCibVersion,
  type XmlElement,
} from '@holdfast/cib';
import {
  type ConfigurationChangeNote,
  unconfirmedCommitters,
  unconfirmedUntilMs,
  withoutMemberMarks,
} from '@holdfast/controller';
import type { CibVersionRecord, RpcChangeNote, RpcFault } from '@holdfast/ipc';
import { statusTimeText } from '@holdfast/status';
import { type ApiAccess, apiAccessForCib, hasDenyRule } from '../access/access.ts';
import type { Viewer } from '../decisions.ts';
import type { CibVersions } from '../../storage/cib-versions.ts';
import type { NodeDriver } from '../../node/driver.ts';

/** Number of version names listed if the requested one does not exist. */
const NAMES_TOLD = 5;

/** Maximum length of the command line recorded with a change. */
const WORDS_MAX = 500;

export function apiChangeNote({
  words = '',
  confirmWithinMs,
}: RpcChangeNote): ConfigurationChangeNote {
  const line = words.replace(/\s+/g, ' ').trim();
  const client = line.length > WORDS_MAX ? `${line.slice(0, WORDS_MAX - 1)}…` : line;
  return { client, confirmWithinMs };
}

/** Returns a status warning while a change is awaiting confirmation. */
export function unconfirmedCommitWarnings(
  root: XmlElement,
  toLocalMs = (untilMs: number): number => untilMs,
): readonly string[] {
  const untilMs = unconfirmedUntilMs(root);
  if (untilMs === undefined) return [];
  const who = unconfirmedCommitters(root).join(' and ');
  const until = statusTimeText(new Date(toLocalMs(untilMs)));
  return [
    `the changes by ${who} will be rolled back at ${until} unless they are confirmed: crm configure confirm`,
  ];
}

/** Clears the warnings about configurations that lost a conflict, once a user with full access has viewed them. */
export function seeLostConfigurations(world: NodeDriver, access: ApiAccess): void {
  if (access.kind === 'full' && world.parts.disk.replacedWarnings.length > 0)
    void world.request({ kind: 'see-lost-configurations' });
}

export async function apiCibHistory(
  versions: CibVersions,
  current: XmlElement,
  access: ApiAccess,
): Promise<Result<{ readonly versions: readonly CibVersionRecord[] }, never>> {
  const isCurrent = ({ attributes }: XmlElement): boolean =>
    ['admin_epoch', 'epoch', 'update-origin', 'cib-last-written'].every(
      (name) => attributes[name] === current.attributes[name],
    );
  const shown = (await versions.list()).map(({ name, root }) => ({
    name,
    version: formatCibVersion(readCibVersion(root)),
    at: root.attributes['cib-last-written'] ?? '',
    user: root.attributes['update-user'] ?? '',
    node: root.attributes['update-origin'] ?? '',
    words: hasDenyRule(access) ? '' : (root.attributes['update-client'] ?? ''),
    isCurrent: isCurrent(root),
  }));
  return ok({ versions: shown });
}

/** Returns one version, filtered for the caller. */
export async function apiCibVersion(
  versions: CibVersions,
  name: string,
  { access, privateParameters, checkAccess }: Viewer,
): Promise<Result<{ readonly name: string; readonly xml: string }, RpcFault>> {
  const found = await versions.find(name);
  const [version] = found;
  if (version === undefined) {
    const names = (await versions.list()).slice(0, NAMES_TOLD).map((each) => each.name);
    const known =
      names.length === 0
        ? 'no versions have been stored yet'
        : `the newest are ${names.join(', ')}`;
    return refused(`this node has no version "${name}"; ${known} (crm configure history)`);
  }
  if (found.length > 1) {
    const names = found.map((each) => each.name).join(' and ');
    return refused(
      `"${name}" is ambiguous: different partitions created ${names}; specify one of them`,
    );
  }
  const read = decodeCibFile(version.text);
  if (!read.ok)
    return refused(`version ${version.name} is damaged: ${describeCibFileFault(read.fault)}`);
  const cib = withoutMemberMarks(read.value.root);
  const root =
    (await checkAccess('visibleCib', await apiAccessForCib(access, cib, privateParameters), cib)) ??
    newXmlElement('cib');
  return ok({ name: version.name, xml: formatXml(root) });
}

function refused(message: string): Result<never, RpcFault> {
  return fail({ code: 'invalid', message });
}
