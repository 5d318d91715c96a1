/** Builds the node's configuration from its files, and detects and reports all configuration errors at startup. */
import { readFile } from 'node:fs/promises';
import { hostname, networkInterfaces } from 'node:os';
import { fail, ok, type Result } from '@holdfast/base';
import { decodeText } from '@holdfast/base/encoding';
import { installedVersion } from '@holdfast/base/installation';
import {
  type ConfNode,
  type CorosyncConf,
  describeConfFault as describeConf,
  findLocalConfNode,
  parseCorosyncConf,
} from '@holdfast/corosync-conf';
import type { LinksSettings } from '@holdfast/links';
import { linksSettings, quorumConfig } from '@holdfast/node-settings';
import type { UdpLinkAddresses } from '@holdfast/transport-udp';
import { resolveLinks } from './addresses.ts';
import type { QuorumConfig } from '@holdfast/quorum';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';
import { checkFipsMode } from '../cli/fips.ts';
import type { DaemonPaths } from './paths.ts';
import { readSharedKey, refuseUnusedKey } from './shared-key.ts';

/** The node name and bind addresses from the command line. If they are empty, they are taken from corosync.conf. */
type NodeSelection = {
  readonly node: string | undefined;
  readonly bind: readonly string[];
};

export type DaemonConfiguration = {
  readonly bind: readonly string[];
  readonly conf: CorosyncConf;
  readonly self: ConfNode;
  readonly quorum: QuorumConfig;
  readonly addresses: readonly UdpLinkAddresses[];
  readonly links: LinksSettings;
  /** The shared key, or undefined if datagrams are not encrypted. */
  readonly key: Uint8Array | undefined;
  readonly warnings: readonly string[];
};

export function describeStart({ conf, self, addresses }: DaemonConfiguration): string {
  const where = addresses.map(({ bind }) => `${bind.address}:${bind.port}`).join(', ');
  const cluster = conf.totem.clusterName ?? '(nameless)';
  return `holdfastd ${installedVersion()}: node ${self.name} (${self.id}) of cluster ${cluster} at ${where}`;
}

export async function loadConfiguration(
  { configuration: file, state }: DaemonPaths,
  { node, bind }: NodeSelection,
): Promise<Result<DaemonConfiguration, StartFault>> {
  const fips = await checkFipsMode();
  if (!fips.ok) return fips;
  const text = await readConfText(file);
  if (!text.ok) return text;
  const parsed = parseCorosyncConf(text.value, file);
  if (!parsed.ok)
    return fail({ code: HOLDFASTD_EXIT.config, sentences: parsed.fault.map(describeConf) });
  const conf = parsed.value;
  if (conf.refusals.length > 0)
    return fail({ code: HOLDFASTD_EXIT.config, sentences: conf.refusals.map(describeConf) });
  const unusedKey = refuseUnusedKey(conf, text.value, state);
  if (unusedKey !== undefined) return fail(unusedKey);
  const self = findSelf(conf, node);
  const derived = self.ok ? await deriveConfiguration(conf, self.value, bind) : self;
  if (!derived.ok) return derived;
  return ok({ ...derived.value, warnings: [...fips.value, ...derived.value.warnings] });
}

/** Derives one node's settings from the configuration, resolving host names and reading the key. */
export async function deriveConfiguration(
  conf: CorosyncConf,
  self: ConfNode,
  bind: readonly string[],
): Promise<Result<DaemonConfiguration, StartFault>> {
  const quorum = quorumConfig(conf, self);
  if (!quorum.ok) return fail({ code: HOLDFASTD_EXIT.config, sentences: quorum.fault });
  const addresses = await resolveLinks(conf, self, bind);
  if (!addresses.ok) return addresses;
  const key = readSharedKey(conf);
  if (!key.ok) return key;
  return ok({
    bind,
    conf,
    self,
    quorum: quorum.value,
    addresses: addresses.value,
    links: linksSettings(conf, self),
    key: key.value,
    warnings: conf.warnings.map(describeConf),
  });
}

/** Returns the text of the file, or an error message if it cannot be read. */
export async function readConfText(file: string): Promise<Result<string, StartFault>> {
  try {
    return ok(decodeText(await readFile(file)));
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? String(cause.code) : '';
    switch (code) {
      case 'ENOENT':
        return fail({
          code: HOLDFASTD_EXIT.noInput,
          sentences: [
            `${file}: no such file; put the cluster's corosync.conf there, or specify another file with --config.`,
          ],
        });
      case 'EACCES':
      case 'EPERM':
        return fail({
          code: HOLDFASTD_EXIT.permission,
          sentences: [
            `${file}: permission denied; start holdfastd as root, or specify another --root.`,
          ],
        });
      default:
        return fail({
          code: HOLDFASTD_EXIT.io,
          sentences: [`${file}: cannot be read: ${cause instanceof Error ? cause.message : code}.`],
        });
    }
  }
}

function findSelf(conf: CorosyncConf, wanted: string | undefined): Result<ConfNode, StartFault> {
  if (wanted !== undefined) {
    const named = conf.nodes.find(({ name }) => name === wanted);
    if (named !== undefined) return ok(named);
    const names = conf.nodes.map(({ name }) => name).join(', ');
    return fail({
      code: HOLDFASTD_EXIT.noHost,
      sentences: [
        `${conf.file}: --node "${wanted}" is not in the nodelist, which contains ${names}.`,
      ],
    });
  }
  const addresses = Object.values(networkInterfaces()).flatMap((list) =>
    (list ?? []).map(({ address }) => address),
  );
  const found = findLocalConfNode(conf, { hostname: hostname(), addresses });
  return found.ok
    ? ok(found.value)
    : fail({ code: HOLDFASTD_EXIT.noHost, sentences: [describeConf(found.fault)] });
}
