/** Finds out what a running PostgreSQL server needs in order to accept its peer on another network. */
import { isIPv6 } from 'node:net';
import { fail, ok, type Result, shellLine } from '@holdfast/base';
import { isSameAddress } from '@holdfast/base/addresses';
import type { ReplicatedResource } from '@holdfast/status';
import { parseProbeOutput, type RecipeNode, runScript } from '../../change/nodes.ts';
import type { CommandsStep } from '../common/plan.ts';
import { inspectDirectory, inspectPostgresHost } from './instances.ts';
import { psqlCommand } from './source.ts';

export type RunningServer = {
  readonly node: RecipeNode;
  readonly port: number;
  readonly user: string;
  readonly binaries: string;
  /** Runs the SQL on its standard input. */
  readonly psql: string;
};

export type AccessChange = {
  /** The address from which the peer has connected so far. */
  readonly oldPeer: string;
  readonly own: string;
  /** The new addresses of both nodes. A replacement node gets a copy of the file, so each file lists both. */
  readonly addresses: readonly string[];
};

/** The agent uses these two databases. */
const DATABASES = ['replication', 'postgres'];

/** Prints the first rule of pg_hba.conf that matches a login, as `LABEL=TYPE METHOD OPTIONS`. */
const FIND_RULE = `SELECT :'label' || '=' || concat_ws(' ', type, auth_method, array_to_string(options, ' '))
FROM pg_hba_file_rules WHERE type LIKE 'host%' AND error IS NULL
  AND (:'database' = ANY (database) OR :'database' <> 'replication' AND 'all' = ANY (database))
  AND user_name && ARRAY[current_user::text, 'all']
  AND CASE WHEN netmask IS NULL THEN address IN ('all', 'samenet')
    WHEN family(address::inet) <> family(:'ip'::inet) THEN false
    ELSE (:'ip'::inet & netmask::inet) = (address::inet & netmask::inet) END
LIMIT 1;`;

const SETTINGS = `SELECT name || '=' || setting FROM pg_settings WHERE name IN ('hba_file', 'listen_addresses');
SELECT 'invalid=' || line_number FROM pg_hba_file_rules WHERE error IS NOT NULL;`;

/** The options of other methods may contain spaces and passwords. */
const COPYABLE_RULE = /^(host\w*) ((?:trust|password|md5|scram-sha-256|cert)(?: [\w-]+=[\w-]+)*)$/;

export async function findRunningServer(
  node: RecipeNode,
  { id, parameters }: Pick<ReplicatedResource, 'id' | 'parameters'>,
): Promise<Result<RunningServer, string>> {
  const host = await inspectPostgresHost(node);
  if (!host.ok) return host;
  const directory = (parameters.get('pgdata') ?? '').replace(/\/+$/, '');
  const data = await inspectDirectory(node, host.value, directory);
  if (!data.ok) return data;
  const { isRunning, port, version, socketDirectory } = data.value;
  const binaries = parameters.get('bindir') ?? host.value.binaries.get(version);
  if (!isRunning || port === undefined || binaries === undefined)
    return fail(`${node.name}: the server of ${id} is not running; see crm status`);
  const user = parameters.get('user') ?? 'postgres';
  return ok({
    node,
    port,
    user,
    binaries,
    psql: psqlCommand(binaries, port, socketDirectory, user),
  });
}

/** Returns the step that gives the new addresses the rules of the old one, unless they already have them. */
export async function planAccess(
  { node, user, psql }: RunningServer,
  { oldPeer, own, addresses }: AccessChange,
): Promise<Result<readonly CommandsStep[], string>> {
  const queries = [oldPeer, ...addresses].flatMap((ip) =>
    DATABASES.map(
      (name) => `\\set ip ${ip}\n\\set database ${name}\n\\set label ${name}@${ip}\n${FIND_RULE}`,
    ),
  );
  const output = await runScript(node, psql, { input: `${[SETTINGS, ...queries].join('\n')}\n` });
  if (!output.ok) return output;
  const { first } = parseProbeOutput(output.value);
  const file = first('hba_file');
  if (first('invalid') !== '')
    return fail(`${node.name}: line ${first('invalid')} of ${file} is invalid; correct it first`);
  if (!listensOn(first('listen_addresses'), own))
    return fail(
      `${node.name}: listen_addresses is '${first('listen_addresses')}', which lacks ${own}; run crm postgres set 'listen_addresses=*' and crm postgres restart`,
    );
  const entries: string[] = [];
  for (const address of addresses)
    for (const database of DATABASES) {
      const login = `${database} ${user} ${address}/${isIPv6(address) ? 128 : 32}`;
      const copied = copyRule(
        first(`${database}@${oldPeer}`),
        first(`${database}@${address}`),
        login,
      );
      if (copied === undefined)
        return fail(
          `${node.name}: ${file} has no rule for ${oldPeer} that can be copied; add one that begins with "host ${login}"`,
        );
      entries.push(...copied);
    }
  return ok(entries.length === 0 ? [] : [accessStep(node.name, { file, psql, entries })]);
}

/** Returns the line to add, none if the `current` rule suffices, or undefined if the `old` one cannot be copied. */
function copyRule(old: string, current: string, login: string): readonly string[] | undefined {
  const [, type = '', method] = COPYABLE_RULE.exec(old) ?? [];
  const isAllowed = current !== '' && !current.includes(' reject');
  if (method === undefined) return isAllowed ? [] : undefined;
  return current === old ? [] : [`${type} ${login} ${method}`];
}

function listensOn(setting: string, address: string): boolean {
  const wildcard = isIPv6(address) ? '::' : '0.0.0.0';
  return setting
    .split(',')
    .map((each) => each.trim())
    .some((each) => each === '*' || each === wildcard || isSameAddress(each, address));
}

/** The first matching rule applies, so the new ones are inserted at the top. */
function accessStep(
  node: string,
  { file, psql, entries }: { file: string; psql: string; entries: readonly string[] },
): CommandsStep {
  const edit = (script: string): string =>
    shellLine('sed', '-i', '--follow-symlinks', script, file);
  const reload = `echo 'SELECT pg_reload_conf()' | ${psql} >/dev/null`;
  return {
    ...{ kind: 'commands', node, title: 'allow replication from the new addresses' },
    commands: [...entries.map((entry) => edit(`1i ${entry}`)), reload],
    undo: [...entries.map((entry) => edit(`0,\\|^${entry}$|{//d}`)), reload],
  };
}
