/** Reads Pacemaker's files on this host and extracts the data that Holdfast takes over. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, findUndecodedText, ok, type Result } from '@holdfast/base';
import { decodeText } from '@holdfast/base/encoding';
import {
  cibFileDigest,
  decodeCibFile,
  describeCibFault,
  describeCibFileFault,
  readConfiguration,
  verifyCibCorosyncClients,
  type XmlElement,
  withDefaultTimeZone,
} from '@holdfast/cib';
import {
  COROSYNC_CONF_PATH,
  type CorosyncConf,
  describeConfFault,
  getConfValues,
  parseCorosyncConf,
  reliesOnImpliedEncryption,
  setConfValue,
} from '@holdfast/corosync-conf';
import { type PacemakerSbdFile, readPacemakerSbdFile } from './sbd-file.ts';
import { localTimeZone } from '../../../host/time-zone.ts';
import { readUnitSettings, type UnitSettings } from './unit-settings.ts';

export const PACEMAKER_KEY = 'etc/corosync/authkey';
export const PACEMAKER_CIB = 'var/lib/pacemaker/cib/cib.xml';

export type PacemakerCluster = {
  /** Holdfast's corosync.conf: the existing file with the node names filled in. */
  readonly confText: string;
  readonly conf: CorosyncConf;
  readonly cib: XmlElement;
  /** The key that encrypts and authenticates datagrams, or undefined if there is none. */
  readonly key: Uint8Array | undefined;
  /** True if `confText` has a `secauth: on` that the original lacks. */
  readonly isEncryptionAdded: boolean;
  /** Undefined if the cluster does not use SBD. */
  readonly sbd: PacemakerSbdFile | undefined;
  readonly unitSettings: UnitSettings;
  /** The reasons why this host cannot be switched over as it is. */
  readonly obstacles: readonly string[];
};

/** Returns the host's Pacemaker configuration, or all errors if it cannot be read. */
export async function readPacemakerCluster(
  root: string,
): Promise<Result<PacemakerCluster, readonly string[]>> {
  const path = join(root, COROSYNC_CONF_PATH);
  const bytes = await readFile(path).catch(() => undefined);
  if (bytes === undefined)
    return fail([`${path} cannot be read: is Corosync configured on this host?`]);
  const text = decodeText(bytes);
  const undecoded = findUndecodedText(text);
  if (undecoded !== undefined) return fail([`${path}: ${undecoded}`]);
  const cib = await readPacemakerCib(root);
  if (!cib.ok) return fail([cib.fault]);
  const unitSettings = readUnitSettings(root);
  const key = await readPacemakerKey(root, unitSettings);
  const encrypted = keepEncryption(text, key);
  const conf = takeOverConf(encrypted, path, cib.value);
  const { configuration } = readConfiguration(cib.value);
  const sbd = await readPacemakerSbdFile(root, configuration);
  const unsupported = verifyCibCorosyncClients(configuration).map(describeCibFault);
  const obstacles = [
    ...unsupported,
    ...(conf.ok ? [] : conf.fault),
    ...(sbd.ok ? [] : [sbd.fault]),
  ];
  if (!conf.ok) return fail(obstacles);
  // Pacemaker evaluates date rules in the host's time zone.
  const zoned = withDefaultTimeZone(cib.value, localTimeZone());
  return ok({
    ...conf.value,
    cib: zoned,
    key,
    sbd: sbd.ok ? sbd.value : undefined,
    isEncryptionAdded: encrypted !== text,
    unitSettings,
    obstacles,
  });
}

async function readPacemakerKey(
  root: string,
  { keyFile }: UnitSettings,
): Promise<Uint8Array | undefined> {
  const read = (path: string): Promise<Uint8Array | undefined> =>
    readFile(join(root, path)).catch(() => undefined);
  // Corosync 3 ignores the variable, so it may name a file that no longer exists.
  return (await read(keyFile ?? PACEMAKER_KEY)) ?? read(PACEMAKER_KEY);
}

/** Writes down the encryption that Corosync 2 uses by default. It does not start without a key. */
function keepEncryption(text: string, key: Uint8Array | undefined): string {
  const hasKey =
    key !== undefined ||
    ['totem.keyfile', 'totem.key'].some((path) => getConfValues(text, path).ok);
  if (!hasKey || !reliesOnImpliedEncryption(text)) return text;
  const edited = setConfValue(text, 'totem.secauth', 'on', 0);
  return edited.ok ? edited.value.text : text;
}

/** Reads the CIB from disk and verifies its signature, as Pacemaker does at startup. */
async function readPacemakerCib(root: string): Promise<Result<XmlElement, string>> {
  const path = join(root, PACEMAKER_CIB);
  const [text, signature] = await Promise.all(
    [path, `${path}.sig`].map((each) => readFile(each, 'utf8').catch(() => undefined)),
  );
  if (text === undefined)
    return fail(
      `${path} cannot be read: Pacemaker has never run on this host, or you are not root`,
    );
  const read = decodeCibFile(text);
  if (!read.ok) return fail(`${path} is damaged: ${describeCibFileFault(read.fault)}`);
  const { root: cib } = read.value;
  if (signature !== undefined && signature.trim() !== cibFileDigest(cib)) {
    const way = 'start and stop Pacemaker once, or copy both files from another node';
    return fail(`${path} was edited manually and does not match ${path}.sig; ${way}`);
  }
  return ok(cib);
}

/**
 * Converts corosync.conf. Holdfast identifies an unnamed node by its address, whereas Pacemaker uses its host name,
 * so each unnamed node is given the name that its ID has in the CIB.
 */
export function takeOverConf(
  text: string,
  file: string,
  cib: XmlElement,
): Result<Pick<PacemakerCluster, 'confText' | 'conf'>, readonly string[]> {
  const first = parseCorosyncConf(text, file);
  if (!first.ok) return fail(first.fault.map(describeConfFault));
  const names = new Map(
    readConfiguration(cib).configuration.nodes.map(({ id, name }) => [id, name]),
  );
  // Sections are indexed in file order, but the parsed nodes are sorted by ID.
  const inFile = [...first.value.nodes].sort((a, b) => a.line - b.line);
  let named = text;
  for (const [index, { id, name, addresses }] of inFile.entries()) {
    const known = names.get(String(id));
    if (known === undefined || name !== addresses[0] || known === name) continue;
    const edited = setConfValue(named, 'nodelist.node.name', known, index);
    if (edited.ok) named = edited.value.text;
  }
  const conf = parseCorosyncConf(named, file);
  const faults = conf.ok ? conf.value.refusals : conf.fault;
  if (!conf.ok || faults.length > 0) return fail(faults.map(describeConfFault));
  return ok({ confText: named, conf: conf.value });
}
