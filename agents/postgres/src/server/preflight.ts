/** Lists what clients need from this server. A standby's monitor already checks its replication, settings and disks. */
import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { type Need, needs, type Outcome } from '@holdfast/agent';
import { PREFLIGHT_FAILED } from '@holdfast/base';
import { readPostgresView } from '../election/cluster.ts';
import { findPostgresPrimary } from '../election/election.ts';
import { postgresConfigFile, type PostgresWorld } from '../world.ts';
import { findPeers } from './checks.ts';
import { findPostgresFiles } from '@holdfast/base/postgres-files';
import { findMissingHbaRules } from './hba.ts';
import { checkPostgresModules } from './modules.ts';
import { queryPostgres } from './query.ts';

/** Comments and the values of options may be passwords, so they do not leave the primary. */
const PRIMARY_RULES = `select host(inet_client_addr()) || ' ' || host(inet_server_addr()) || ' '
  || encode(convert_to(regexp_replace(convert_from(pg_read_binary_file(current_setting('hba_file')), 'LATIN1'),
  '[#=].*', '', 'gn'), 'LATIN1'), 'hex') where not pg_is_in_recovery()`;

export async function listPostgresNeeds(world: PostgresWorld): Promise<Outcome> {
  const { binaries, user, configFile, data, port, addresses } = world.settings;
  const read = (path: string): Promise<string | undefined> =>
    world.files.read(path).catch(() => undefined);
  const { paths, settings, hbaFile } = await findPostgresFiles(
    read,
    postgresConfigFile(world.settings),
    data,
  );
  if (configFile !== undefined) paths.add(configFile);
  const rules = await read(hbaFile);
  if (rules !== undefined && (await read(`${data}/standby.signal`)) !== undefined)
    await compareWithPrimary(world, hbaFile, rules);
  const usesIPv4 =
    /\*|\b0\.0\.0\.0/.test(settings.get('listen_addresses') ?? '') &&
    ![...addresses.values()].some((address) => isIPv6(address));
  return needs(
    { kind: 'program', command: [`${binaries}/postgres`], user },
    { kind: 'tool', name: `${binaries}/psql` },
    ...[...paths].map((path): Need => ({ kind: 'file', path, user })),
    ...(usesIPv4 ? [{ kind: 'port', port, address: '0.0.0.0' } as const] : []),
  );
}

async function compareWithPrimary(world: PostgresWorld, file: string, own: string): Promise<void> {
  const { addresses, port, user } = world.settings;
  const local = Object.values(networkInterfaces()).flatMap((list = []) =>
    list.map(({ address }) => address),
  );
  const view = await readPostgresView(world).catch(() => undefined);
  const primary = view && findPostgresPrimary(view.roles, view.self);
  const compare = async (peer: string): Promise<void> => {
    const answer = await queryPostgres(
      world,
      { host: addresses.get(peer) ?? peer, port },
      PRIMARY_RULES,
    );
    if (!answer.ok) {
      if (peer === primary?.node)
        world.warn(
          PREFLIGHT_FAILED,
          `pg_hba.conf was not compared with that of ${peer}: ${answer.fault}`,
        );
      return;
    }
    const [client = '', server = '', hex = ''] = answer.value.split(' ');
    const nodes = [client, server, ...local, '::1', ...addresses.values()];
    const missing = findMissingHbaRules(Buffer.from(hex, 'hex').toString(), own, { user, nodes });
    if (missing.length > 0)
      world.warn(
        'hba-differs',
        `${file} rejects clients that ${peer} accepts; copy the whole lines that begin as follows from ${peer}, and reload: ${missing.join('; ')}`,
      );
    if (answer.value !== '') await checkPostgresModules(world, peer);
  };
  await Promise.all(findPeers(world, view).map(compare));
}
