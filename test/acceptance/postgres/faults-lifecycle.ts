/** Faults that involve the archive, an earlier configuration, or a restart of the whole pair. */
import type { Prng } from '@holdfast/base';
import { MACHINE_NAMES } from '@holdfast/harness/machines.js';
import { addForeignTimeline, withSilentArchive } from './archive.ts';
import { type Fault, type FaultContext, FAULTS, NO_FAILOVER } from './faults.ts';
import { connectionTo } from './pair.ts';

/** Each method has a command that saves the configuration, and one that brings it back. */
const RESTORE_METHODS = [
  [
    'revert',
    `crm configure history --json | grep -om1 '"name": *"[^"]*' | head -1 | cut -d '"' -f 4 >/tmp/saved`,
    'crm --force configure revert "$(cat /tmp/saved)"',
  ],
  ['load', 'crm configure show >/tmp/saved', 'crm --force configure load replace /tmp/saved'],
  ['load xml', 'cibadmin --query >/tmp/saved', 'crm --force configure load xml replace /tmp/saved'],
  [
    'cibadmin',
    'cibadmin --query --scope configuration >/tmp/saved',
    'cibadmin --replace --scope configuration --xml-file /tmp/saved',
  ],
] as const;

function choose<Items extends readonly [unknown, ...unknown[]]>(
  random: Prng,
  items: Items,
): Items[number] {
  return items[random.below(items.length)] ?? items[0];
}

/** Saves the configuration on the standby, runs `act`, and restores the configuration there. */
async function restoreAfter(
  { pair, standby, random, note }: FaultContext,
  act: () => Promise<unknown>,
): Promise<void> {
  const [method, save, restore] = choose(random, RESTORE_METHODS);
  const attribute = 'crm_attribute --type rsc_defaults --name priority';
  note(method);
  await pair.machines.must(standby, `${save} && ${attribute} --update 1`);
  await act();
  await pair.machines.must(standby, `${restore} && ! ${attribute} --query`);
}

async function injectOneOf(
  context: FaultContext,
  names: readonly [string, ...string[]],
): Promise<void> {
  const name = choose(context.random, names);
  context.note(name);
  await ALL_FAULTS[name]?.(context);
}

export const ALL_FAULTS: Readonly<Record<string, Fault>> = {
  ...FAULTS,
  'restart-pair': async ({ pair, primary }) => {
    await pair.machines.must(
      primary,
      'crm --wait resource stop databases && crm resource start databases',
    );
    await pair.untilCommit(...MACHINE_NAMES);
  },
  'reboot-pair': async ({ pair, primary }) => {
    await pair.machines.must(primary, 'crm --wait resource stop databases');
    await Promise.all(MACHINE_NAMES.map(pair.machines.cutPower));
    for (const name of MACHINE_NAMES) await pair.switchOn(name);
    await pair.machines.settled();
    await pair.machines.must(primary, 'crm resource start databases');
  },
  'foreign-timeline': async (context) => {
    await addForeignTimeline(context.pair, connectionTo(context.primary));
    await context.pair.untilCommit(context.primary);
    await injectOneOf(context, ['power-both', 'power-primary', 'power-standby', 'restart-pair']);
  },
  'silent-archive': (context) =>
    withSilentArchive(context.pair.machines, () =>
      injectOneOf(context, ['power-primary', 'kill-server', 'move', 'restart-pair']),
    ),
  'restore-after-failover': async (context) => {
    await restoreAfter(context, () => injectOneOf(context, ['power-primary']));
    // The restored configuration would let the former primary win the next election.
    if (context.random.chance(1, 2)) await context.pair.machines.cutPower(context.standby);
  },
  'restore-on-stale': async (context) => {
    const { pair, primary, standby } = context;
    await restoreAfter(context, async () => {
      await pair.machines.must(standby, `crm --wait node standby ${standby}`);
      await pair.untilStatusReports(primary, NO_FAILOVER);
      await pair.untilCommit(primary);
      await pair.machines.cutPower(primary);
      await pair.untilAlone(standby);
    });
    // Loading crmsh syntax keeps the node attributes that the file does not have.
    await pair.machines.must(standby, `crm node online ${standby}`);
    await pair.untilStatusReports(standby, /lacks commits/);
  },
};
