/**
 * Gives a server that has no TLS settings a self-signed certificate. Clients and standbys prefer TLS by default.
 *
 * The settings are in a file that is read before postgresql.conf, so the administrator's own values always win. The
 * file and the certificate are next to the data directory, so each node has its own key, and no backup contains it.
 */
import { findPostgresFiles } from '@holdfast/base/postgres-files';
import { makeCertificate, pemChainValidUntilMs } from '@holdfast/certificates';
import { removePostgresFile, writePostgresFile } from '../data/disk.ts';
import { keepPostgresMark, postgresMarks } from '../data/marks.ts';
import { readPostgresNodes } from '../election/cluster.ts';
import { postgresConfigFile, type PostgresWorld, runAsPostgres, warnOnError } from '../world.ts';
import type { PostgresFacts } from './facts.ts';
import {
  executePostgres,
  formatPostgresSetting,
  includePostgresFiles,
  type PostgresProcess,
} from './query.ts';
import { pollPostgres } from './server.ts';
import { postgresCommand } from './start-script.ts';

const VALID_DAYS = 3650;
const RENEWAL_MS = 90 * 86_400_000;
const RELOAD_MS = 2000;
const PROBLEM = ['tls', 'cannot set up TLS'] as const;

/** Prepares the files before a start. */
export function preparePostgresTls(world: PostgresWorld): Promise<void> {
  return warnOnError(world, PROBLEM, () => keepTlsFiles(world));
}

/** Applies a change to the running server. */
export function tendPostgresTls(
  world: PostgresWorld,
  server: PostgresProcess,
  { standbys }: PostgresFacts,
): Promise<void> {
  return warnOnError(world, PROBLEM, async () => {
    if (!(await keepTlsFiles(world))) return;
    const isOn = async (): Promise<boolean> =>
      (await executePostgres(world, server, 'show ssl')) === 'on';
    const wasOn = await isOn();
    if (!(await includePostgresFiles(world, server)) || wasOn) return;
    // A standby keeps its unencrypted connection indefinitely, and reconnects within the grace period of the monitor.
    const nodes = await readPostgresNodes(world);
    const pids = standbys.filter(({ node }) => nodes.has(node)).map(({ pid }) => pid);
    if (pids.length > 0 && (await pollPostgres(world, RELOAD_MS, isOn)))
      await executePostgres(
        world,
        server,
        `select pg_terminate_backend(unnest(array[${pids.join()}]))`,
      );
  });
}

/** Returns true if a file was changed. */
async function keepTlsFiles(world: PostgresWorld): Promise<boolean> {
  const { tls, certificate } = postgresMarks(world);
  const before = await world.files.read(tls);
  const source = await chooseCertificate(world, before !== undefined);
  if (source === undefined) return false;
  const isNew = source === 'generated' && (await keepCertificate(world));
  const names = source === 'generated' ? ['ssl_cert_file', 'ssl_key_file'] : [];
  const lines = ['ssl = on', ...names.map((name) => formatPostgresSetting(name, certificate))];
  const text = `${lines.join('\n')}\n`;
  await keepPostgresMark(world, tls, text);
  return isNew || text !== before;
}

/**
 * Returns undefined if TLS is left to the administrator. Once the agent has enabled TLS, it stays enabled, because
 * clients may require it by then, and an administrator who sees that it is on may configure only a certificate.
 */
async function chooseCertificate(
  world: PostgresWorld,
  isEnabled: boolean,
): Promise<'generated' | 'configured' | undefined> {
  const { data } = world.settings;
  const read = (path: string): Promise<string | undefined> =>
    world.files.read(path).catch(() => undefined);
  const found = await findPostgresFiles(read, postgresConfigFile(world.settings), data);
  const { settings } = found;
  if (isEnabled) {
    const usesDefaultName = settings.has('ssl') && (await read(`${data}/server.crt`)) !== undefined;
    const isConfigured = settings.has('ssl_cert_file') || settings.has('ssl_key_file');
    return isConfigured || usesDefaultName ? 'configured' : 'generated';
  }
  // An unused setting may be invalid, and would prevent the next start.
  if (found.paths.size === 0 || [...settings.keys()].some((name) => /^ssl(_|$)/.test(name)))
    return undefined;
  if (/^\s*hostnossl\s/m.test((await read(found.hbaFile)) ?? '')) return undefined;
  const library = await runAsPostgres(world, postgresCommand(world, '-C', 'ssl_library'));
  return library.stdout.trim() === '' ? undefined : 'generated';
}

/** Returns true if the certificate was missing, damaged or about to expire, and has been replaced. */
async function keepCertificate(world: PostgresWorld): Promise<boolean> {
  const { tls, certificate } = postgresMarks(world);
  const validUntilMs = readExpiry(await world.files.read(certificate));
  if (validUntilMs - world.now() > RENEWAL_MS) return false;
  const subject = { commonName: world.node.slice(0, 64), dnsNames: [world.node], days: VALID_DAYS };
  const { key, cert } = makeCertificate(subject, world.now());
  // If the write fails, the server must still be able to start.
  if (validUntilMs === 0) await removePostgresFile(tls);
  await writePostgresFile(world, certificate, key + cert);
  return true;
}

/** Returns 0 if the file has no usable certificate. */
function readExpiry(pem = ''): number {
  try {
    const validUntilMs = pemChainValidUntilMs(pem);
    return Number.isFinite(validUntilMs) && pem.includes('PRIVATE KEY') ? validUntilMs : 0;
  } catch {
    return 0;
  }
}
