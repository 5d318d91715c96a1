/** Reads the options of `crm setup postgres` back from the cluster. */
import { fail, ok, readPostgresAddresses, SECRET_IN_FILE } from '@holdfast/base';
import { parseBoolean, type XmlElement } from '@holdfast/cib';
import { HIDDEN_SETTING } from '../../core/change-report.ts';
import { PACEMAKER_SECRETS } from '../../host/secret-files.ts';
import { addressesSetting } from '../common/address-list.ts';
import { findReplicationAddresses } from '../common/address.ts';
import { onBothNodes } from '../../change/nodes.ts';
import { isOnNetwork } from '../common/replication/network.ts';
import { parameterEdit, type SettingUpdate } from '../common/setting-updates.ts';
import {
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
import { sharedFilesSettings } from '../common/shared-files.ts';
import type { Pair, RepeatContext } from '../common/plan.ts';
import type { DatabaseAnswers, PostgresAnswers } from './questions.ts';

type Synchronous = PostgresAnswers['synchronous'];

export function readPostgresSetup(
  context: RepeatContext<PostgresAnswers>,
): FinishedSetup<PostgresAnswers> | undefined {
  const {
    cib,
    answers: { name = '' },
  } = context;
  if (agentOf(cib, name) !== 'postgres') return undefined;
  return {
    name,
    settings: {
      ...databaseSettings(context, name),
      ...sharedFilesSettings(context, name),
      address: addressesSetting(context, name),
      synchronous: valueSetting(synchronousAnswer(cib, name), {
        fix: editAdvice(name),
        update: (answer) => ok(synchronousUpdate(name, answer)),
      }),
    },
    unstored: ['data'],
  };
}

/** `clients` are the resources that have their own copy of the port and the password. */
export function databaseSettings(
  context: Pair,
  id: string,
  clients: readonly string[] = [],
): Settings<DatabaseAnswers> {
  return {
    port: valueSetting(parameterOf(context.cib, id, 'port') ?? '5432', {
      normalize: Number,
      fix: editAdvice(id, ...clients),
    }),
    password: passwordSetting(context, id, clients),
    replicationNetwork: networkSetting(context, id),
  };
}

function networkSetting({ cib, nodes }: Pair, id: string): Setting {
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

function synchronousAnswer(cib: XmlElement, id: string): Synchronous {
  const valueOf = (name: string): boolean | undefined => parseBoolean(parameterOf(cib, id, name));
  if (valueOf('synchronous_strict') === true) return 'strict';
  return valueOf('synchronous') === false ? 'no' : 'yes';
}

const SYNCHRONOUS_EFFECTS: Readonly<Record<Synchronous, string>> = {
  no: 'a failover can then lose the latest commits',
  yes: 'commits then wait for the standby, unless it is down',
  strict: 'commits then wait for as long as the standby is down',
};

/** The agent reloads these parameters without a restart. */
function synchronousUpdate(id: string, answer: Synchronous): SettingUpdate {
  return {
    text: `set --synchronous of ${id} to ${answer}; ${SYNCHRONOUS_EFFECTS[answer]}`,
    edits: [
      parameterEdit(id, 'synchronous', String(answer !== 'no')),
      parameterEdit(id, 'synchronous_strict', answer === 'strict' ? 'true' : null),
    ],
  };
}

function passwordSetting({ cib, nodes }: Pair, id: string, clients: readonly string[]): Setting {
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
    // A repair copies the file to a node that has lost it.
    const present = stored.value.filter((each) => each !== undefined);
    if (present.length > 0 && present.every((each) => each === requested)) return EQUAL;
    return ok({
      current: stored.value.includes(undefined) ? undefined : HIDDEN_SETTING,
      requested: HIDDEN_SETTING,
      fix: `run ALTER ROLE on the primary, and then ${commands.join(' and ')}`,
    });
  };
}
