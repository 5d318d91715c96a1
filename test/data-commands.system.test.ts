/** Every command that changes or deletes data has a path in the release check, on real DRBD if it uses a volume. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';

type Step = { readonly name: string; readonly phase?: string };

/** This test uses real DRBD, but runs by itself instead of in the queue of the other steps that do. */
const DRBD_TIMERS = 'replication/settings.release';

/** For each command, a part of the name of each step that runs it. */
const ON_REAL_DRBD: Readonly<Record<string, readonly string[]>> = {
  'cluster renumber': ['volume --row 26 --row 27'],
  'setup kubernetes': ['setup-etcd'],
  'setup node': ['volume --row 26'],
  'setup rebuild': ['setup-rebuild'],
  'setup remove': ['setup-service --row 1', 'setup-vm'],
  'setup service': ['setup-service --row 1 --row 2'],
  'setup update': [DRBD_TIMERS],
  'setup vm': ['setup-vm'],
  'vm edit': ['setup-vm'],
  'vm grow': ['setup-vm'],
  'volume grow': ['--row 6 '],
  'volume replace-disk': ['volume --row 2 '],
  'volume resolve': ['--row 19'],
  'volume secure': ['--row 10 '],
  'volume verify': ['--row 7 '],
};

const WITHOUT_VOLUME: Readonly<Record<string, readonly string[]>> = {
  'cluster init': ['accept -- install'],
  'cluster join': ['accept -- install'],
  'cluster patch': ['hosts/patch.release'],
  'cluster rehearse': ['readiness/rehearsal.release'],
  'cluster remove': ['accept -- install'],
  'cluster restore': ['hosts/backup.release'],
  'postgres adopt': ['postgres-maintenance.release'],
  'postgres restart': ['postgres-settings.release'],
  'postgres restore': ['postgres-maintenance.release'],
  'postgres upgrade': ['postgres-maintenance.release'],
  'resource sync-files': ['hosts/shared-files.release'],
  // It replaces images and Compose files, which are not on the volume.
  'setup deploy': ['applications/compose.release'],
  'setup postgres': ['postgres-maintenance.release'],
  'setup update': ['hosts/replication-network.release'],
};

const CHANGING_ONLY_SETTINGS = ['corosync reload', 'postgres set', 'web enable', 'web heartbeat'];

const { RELEASE_STEPS } = (await import(join(CHECKOUT, 'tools/test-runner/catalog.mjs'))) as {
  RELEASE_STEPS: readonly Step[];
};

/** Returns the commands that ask for consent or offer a dry run, according to the manual. */
function riskyCommands(): readonly string[] {
  const manual = readFileSync(join(CHECKOUT, 'docs/reference/commands.md'), 'utf8');
  return manual.split(/^#### /m).flatMap((section) => {
    const [level = ''] = /^\w+/.exec(section) ?? [];
    const commands = (section.split(/^#+ /m)[0] ?? '').split(/^- `/m).slice(1);
    return commands
      .filter((text) => /^ {2}(-\w, )?--(yes|dry-run|accept-data-loss|overwrite)\b/m.test(text))
      .map((text) => `${level} ${/^[\w-]+/.exec(text)?.[0] ?? ''}`);
  });
}

void t.test('each risky command is listed', (t) => {
  const listed = [
    ...Object.keys({ ...ON_REAL_DRBD, ...WITHOUT_VOLUME }),
    ...CHANGING_ONLY_SETTINGS,
  ];
  t.same(riskyCommands().toSorted(), listed.toSorted());
  t.end();
});

void t.test('the release check has the listed steps', (t) => {
  const onKernels = RELEASE_STEPS.filter(
    ({ name, phase }) => phase === 'kernels' || name.includes(DRBD_TIMERS),
  );
  for (const [table, steps] of [
    [ON_REAL_DRBD, onKernels],
    [WITHOUT_VOLUME, RELEASE_STEPS],
  ] as const) {
    for (const [command, parts] of Object.entries(table))
      t.same(
        parts.filter((part) => !steps.some(({ name }) => name.includes(part))),
        [],
        command,
      );
  }
  t.end();
});
