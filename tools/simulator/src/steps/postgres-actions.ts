/** What the administrator of a PostgreSQL database does. The cluster must lose no commit because of it. */
import { newXmlElement } from '@holdfast/cib';
import { DATA, lastRecord } from '../postgres/data.ts';
import { configFileOf, configText } from '../postgres/installation.ts';
import { alterSystem } from '../postgres/settings.ts';
import { putObject, setResourceValue } from './cib-edits.ts';
import { POSTGRES_BY_HAND } from './postgres-by-hand.ts';
import { databaseStep, drawOneOf, standbyOf, type Target } from './postgres-step.ts';
import { drawLongDuration, type StepKinds } from './step-kind.ts';

const MODES = ['synchronous=false', 'synchronous=true', 'synchronous_strict=true'];
const TLS_LINES = ['', '', 'ssl = on', "ssl_cert_file = 'own.crt'"];
const SETTINGS = ['synchronous_commit=off', 'default_transaction_read_only=on'];

function changeMode({ operator, host, database, step }: Target): void {
  const [name = '', value = ''] = (step.value ?? '').split('=');
  const set = (key: string, text: string | null): ReturnType<typeof setResourceValue> =>
    setResourceValue(database.resource, 'instance_attributes', key, text);
  operator.edit(host, `set ${name}=${value}`, (cib) =>
    set(name, value)(set('synchronous_strict', null)(cib)),
  );
}

/** Edits postgresql.conf, and sometimes deletes the agent's certificate. */
function changeTls({ node, database: { design }, step }: Target): void {
  if (node.data === undefined) return;
  node.files.set(configFileOf(design), configText(design, step.value));
  if (node.random.chance(1, 2)) node.files.delete(`${DATA}.holdfast.pem`);
}

/**
 * Runs ALTER SYSTEM. The agent's command line overrides `synchronous_commit`, unless the server lacks that option or
 * the setting selects the agent's mode.
 */
function alterSetting({ node, database, step, afterward }: Target): void {
  const [name = '', value = ''] = (step.value ?? '').split('=');
  if (node.server?.status !== 'ready') return;
  const isOverridden = name in node.server.options && !database.ledger.isModeImplied;
  if (name === 'synchronous_commit' && !isOverridden)
    database.ledger.forgive('an administrator has turned synchronous_commit off');
  const change = (quoted?: string): void => {
    alterSystem(node, name, quoted);
    node.server?.reload();
  };
  change(`'${value}'`);
  afterward(change);
}

/** Creates an unused slot or one for a standby, or drops the administrator's unused slots. */
function changeSlots(target: Target): void {
  const { value } = target.step;
  const [primary] = target.database.primaries();
  if (primary === undefined) return;
  const { slots } = primary.data;
  const standby = value === 'standby' ? standbyOf(target) : undefined;
  const name = `own_${standby?.node.host.name ?? value ?? ''}`;
  if (value === 'drop') {
    const used = [...primary.senders].map(({ slot }) => slot);
    for (const each of slots.keys())
      if (!each.startsWith('holdfast_') && !used.includes(each)) slots.delete(each);
    return;
  }
  const kind = value === 'logical' ? 'logical' : 'physical';
  slots.getOrInsert(name, { kind, isSynced: false, restart: lastRecord(primary.data).start });
  if (standby === undefined) return;
  alterSystem(standby.node, 'primary_slot_name', `'${name}'`);
  standby.reload();
}

/** Lets the promoted role move by itself, so that the old primary is demoted but not stopped. */
function switchOver({ operator, host, database, afterward }: Target): void {
  const id = `switchover-${host.name}`;
  const ban = { id, rsc: `${database.resource}-clone`, role: 'Promoted', node: host.name };
  const element = newXmlElement('rsc_location', { ...ban, score: '-INFINITY' });
  operator.edit(host, `ban the primary from ${host.name}`, putObject('constraints', id, element));
  afterward(() => {
    const terminal = operator.terminal(host);
    if (terminal !== undefined)
      operator.edit(terminal, 'lift the ban', putObject('constraints', id));
  });
}

export const POSTGRES_ACTIONS: StepKinds = {
  'replication-mode': databaseStep(8, changeMode, drawOneOf(MODES)),
  switchover: databaseStep(10, switchOver, { draw: drawLongDuration }),
  'raise-connections': databaseStep(3, ({ node }) => (node.maxConnections += 50)),
  'postgres-tls': databaseStep(3, changeTls, drawOneOf(TLS_LINES)),
  'alter-system': databaseStep(4, alterSetting, drawOneOf(SETTINGS)),
  'postgres-slots': databaseStep(
    8,
    changeSlots,
    drawOneOf(['physical', 'logical', 'standby', 'standby', 'drop']),
  ),
  ...POSTGRES_BY_HAND,
};
