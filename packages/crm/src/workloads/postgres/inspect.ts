/** Reads the options of `crm setup postgres` back from the cluster. */
import { fail, ok, readPostgresAddresses, SECRET_IN_FILE } from '@holdfast/base';
import { parseBoolean, type XmlElement } from '@holdfast/cib';
import { HIDDEN_SETTING } from '../../core/change-report.ts';
import { PACEMAKER_SECRETS } from '../../host/secret-files.ts';
import { findReplicationAddresses } from '../common/address.ts';
import { onBothNodes } from '../../change/nodes.ts';
import { PASSWORD_OPTION, type PlanningContext } from '../common/plan.ts';
import { isOnNetwork, NETWORK_OPTION } from '../common/replication/network.ts';
import {
  addressSetting,
  agentOf,
  editAdvice,
  EQUAL,
  type FinishedSetup,
  moveAdvice,
  parameterOf,
  type Setting,
  type Settings,
  valueSetting,
} from '../common/setting.ts';

export function readPostgresSetup(context: PlanningContext): FinishedSetup | undefined {
  const {
    cib,
    answers: { name = '' },
  } = context;
  if (agentOf(cib, name) !== 'postgres') return undefined;
  return {
    name,
    settings: {
      ...databaseSettings(context, name),
      address: addressSetting(cib, name),
      synchronous: valueSetting(synchronousAnswer(cib, name), { fix: editAdvice(name) }),
    },
    unstored: ['data'],
  };
}

/** `clients` are the resources that have their own copy of the port and the password. */
export function databaseSettings(
  context: PlanningContext,
  id: string,
  clients: readonly string[] = [],
): Settings {
  return {
    port: valueSetting(parameterOf(context.cib, id, 'port') ?? '5432', {
      normalize: Number,
      fix: editAdvice(id, ...clients),
    }),
    [PASSWORD_OPTION]: passwordSetting(context, id, clients),
    [NETWORK_OPTION]: networkSetting(context, id),
  };
}

function networkSetting({ cib, nodes }: PlanningContext, id: string): Setting {
  const names = nodes.map(({ name }) => name);
  const hosts = readPostgresAddresses(parameterOf(cib, id, 'addresses') ?? '');
  return async (requested) => {
    const addresses = await findReplicationAddresses(nodes, hosts);
    if (!addresses.ok) return addresses;
    return isOnNetwork(names, requested, addresses.value)
      ? EQUAL
      : ok({ current: addresses.value.join(','), fix: moveAdvice(id, requested) });
  };
}

function synchronousAnswer(cib: XmlElement, id: string): string {
  const isSet = (name: string): boolean => parseBoolean(parameterOf(cib, id, name)) === true;
  if (!isSet('synchronous')) return 'no';
  return isSet('synchronous_strict') ? 'strict' : 'yes';
}

function passwordSetting(
  { cib, nodes }: PlanningContext,
  id: string,
  clients: readonly string[],
): Setting {
  const value = parameterOf(cib, id, 'password');
  const isStashed = value === SECRET_IN_FILE;
  const commands = [id, ...clients].map((each) =>
    isStashed
      ? `crm resource secret ${each} set password`
      : `crm resource param ${each} set password NEW`,
  );
  return async (requested) => {
    const stored = await onBothNodes<string | undefined>(nodes, async ({ name, access }) => {
      if (!isStashed) return ok(value);
      const file = await access.readFile(`/${PACEMAKER_SECRETS}/${id}/password`);
      return file.ok ? ok(file.value?.toString('utf8').trimEnd()) : fail(`${name}: ${file.fault}`);
    });
    if (!stored.ok) return stored;
    if (stored.value.every((each) => each === requested)) return EQUAL;
    return ok({
      current: stored.value.includes(undefined) ? undefined : HIDDEN_SETTING,
      requested: HIDDEN_SETTING,
      fix: `run ALTER ROLE on the primary, and then ${commands.join(' and ')}`,
    });
  };
}
