/** Tests that every consumer of an option interprets every spelling of its value identically. */
import t from 'tap';
import { epochMs } from '@holdfast/base';
import {
  clusterOption,
  type CibClusterOptionName,
  META_ATTRIBUTES,
  metaOption,
  OP_ATTRIBUTES,
  operationOption,
  CLUSTER_PROPERTIES,
  unreadableOptionValues,
  type XmlElement,
} from '@holdfast/cib';
import { shellFor } from '@holdfast/crm/test/support/crm.js';
import { fakeDaemon } from '@holdfast/crm/test/support/fake-daemon.js';
import { readFencingConfig, verifyCibWithFencing } from '@holdfast/fencing';
import { schedule } from '@holdfast/scheduler';
import { readClusterStatus } from '@holdfast/status';
import { given } from './cib.ts';
import { beside, OTHERS, SCHEDULER } from './cluster-readers.ts';
import { OPERATION, RESOURCE } from './resource-readers.ts';
import { rowsOf } from './rows.ts';

/** The safe value to use if an option cannot be parsed. */
const SAFE: Readonly<Partial<Record<CibClusterOptionName, unknown>>> = {
  'no-quorum-policy': 'stop',
  'stonith-enabled': true,
  'stonith-timeout': 60_000,
  'stonith-watchdog-timeout': 0,
  'startup-fencing': true,
  'priority-fencing-delay': 60_000,
  'start-failure-is-fatal': true,
};

/** Returns the verify errors for an option. Legacy names with underscores are reported under their current spelling. */
function errorsAbout(root: XmlElement, name: string): readonly string[] {
  const names = [name, name.replaceAll('_', '-')];
  return verifyCibWithFencing(root)
    .filter(({ severity, attribute }) => severity === 'error' && names.includes(attribute))
    .map(({ what }) => what);
}

void t.test('cluster options are interpreted consistently', (t) => {
  for (const { option, name, spellings } of rowsOf(CLUSTER_PROPERTIES)) {
    for (const [written, meaning] of spellings) {
      const what = `${name}=${written}`;
      const cluster = { ...beside(option), [name]: written };
      const { root, cib } = given({ cluster });
      t.same(clusterOption(cib.configuration, option), meaning, what);
      t.same(errorsAbout(root, name), [], `${what} in verify`);
      const field = SCHEDULER[option];
      if (field !== undefined) {
        const { options } = readClusterStatus(cib, epochMs(0));
        t.same(options[field], meaning, `${what} in the scheduler`);
      }
      const reader = OTHERS[option];
      if (reader === undefined) continue;
      const { who, read, expected = (same: unknown) => same } = reader;
      t.same(read({ root, cib }, cluster), expected(meaning), `${what} in ${who}`);
    }
  }
  t.end();
});

void t.test('the shell accepts every spelling of a cluster option', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  t.teardown(() => shell.place.shell.client?.close());
  for (const { name, spellings } of rowsOf(CLUSTER_PROPERTIES)) {
    for (const [written] of spellings) {
      const code = await shell.run(`configure property ${name}="${written}"`);
      if (code !== 0) t.fail(`${name}=${written}: ${shell.said.err}`);
    }
    const refused = await shell.run(`configure property ${name}="?"`);
    const isText = spellings.some(([written]) => written === 'word');
    t.equal(refused === 0, isText, `${name}="?"`);
    shell.said.err = '';
  }
});

void t.test('resource options are interpreted consistently', (t) => {
  for (const { option, name, spellings } of rowsOf(META_ATTRIBUTES)) {
    const reader = RESOURCE[option];
    for (const [written, meaning] of spellings) {
      const what = `${name}=${written}`;
      t.same(metaOption(new Map([[name, written]]), option), meaning, what);
      const meta = { ...reader?.beside, [name]: written };
      const { root, cib } = given(reader?.of === 'c' ? { clone: meta } : { service: meta });
      t.same(errorsAbout(root, name), [], `${what} in verify`);
      if (reader === undefined) continue;
      const resource = readClusterStatus(cib, epochMs(0)).resources.find(
        ({ id }) => id === reader.of,
      );
      if (resource === undefined) throw new Error(reader.of);
      const { read, expected = (same: unknown) => same } = reader;
      t.same(read(resource), expected(meaning), `${what} in the scheduler`);
    }
  }
  t.end();
});

void t.test('fence device options are interpreted consistently', (t) => {
  for (const { option, name, spellings } of rowsOf(META_ATTRIBUTES)) {
    if (option !== 'target-role' && option !== 'provides') continue;
    for (const [written, meaning] of spellings) {
      const { cib } = given({ device: { [name]: written } });
      const [device] = readFencingConfig(cib.configuration).devices;
      const { usesUnfencing } = readClusterStatus(cib, epochMs(0));
      const what = `${name}=${written}`;
      t.equal(device === undefined, meaning === 'Stopped', `${what} in the fencer`);
      t.equal(device?.isUnfencing ?? false, meaning === 'unfencing', `${what} in the fencer`);
      t.equal(usesUnfencing, meaning === 'unfencing', `${what} in the scheduler`);
    }
  }
  t.end();
});

void t.test('operation options are interpreted consistently', (t) => {
  for (const { option, name, spellings } of rowsOf(OP_ATTRIBUTES)) {
    const read = OPERATION[option];
    for (const [written, meaning] of spellings) {
      const what = `${name}=${written}`;
      t.same(operationOption(new Map([[name, written]]), option), meaning, what);
      if (option === 'name') continue;
      const { root, cib } = given({ monitor: { [name]: written } });
      t.same(errorsAbout(root, name), [], `${what} in verify`);
      if (read === undefined) continue;
      const { graph } = schedule({ cib, now: epochMs(0) });
      const monitor = graph.actions.find(
        (each) =>
          each.kind === 'resource' &&
          each.resource === 'web' &&
          each.task === 'monitor' &&
          each.intervalMs > 0,
      );
      const found = monitor?.kind === 'resource' ? monitor : undefined;
      t.same(read(found), meaning, `${what} in the scheduler`);
    }
  }
  t.end();
});

void t.test('an unparsable value is reported as an error and falls back to a safe value', (t) => {
  for (const { option, name, spellings } of rowsOf(CLUSTER_PROPERTIES)) {
    if (spellings.some(([written]) => written === 'word')) continue;
    const { root, cib } = given({ cluster: { ...beside(option), [name]: '?' } });
    t.equal(errorsAbout(root, name).length, 1, `${name} in verify`);
    t.equal(unreadableOptionValues(root).length, 1, `${name} in the status`);
    const safe = SAFE[option];
    if (safe !== undefined) t.equal(clusterOption(cib.configuration, option), safe, name);
  }
  t.end();
});
