import t from 'tap';
import {
  clusterOption,
  type CibClusterOptionName,
  metaOption,
  operationOption,
  readConfiguration,
  verifyConfiguration,
  writtenMetaOption,
} from '@holdfast/cib';
import { cibWith } from './support/cases.js';

const section = (values: Readonly<Record<string, string>>): string => {
  const pairs = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`,
  );
  return `<crm_config><cluster_property_set id="s">${pairs.join('')}</cluster_property_set></crm_config>`;
};

const cluster = (values: Readonly<Record<string, string>>, name: CibClusterOptionName): unknown =>
  clusterOption(readConfiguration(cibWith(section(values))).configuration, name);

void t.test('cluster options are parsed into typed values from any spelling', (t) => {
  const table: readonly [name: CibClusterOptionName, written: string, value: unknown][] = [
    ['start-failure-is-fatal', 'no', false],
    ['start-failure-is-fatal', 'Off', false],
    ['start-failure-is-fatal', 'Y', true],
    ['start-failure-is-fatal', 'perhaps', true],
    ['no-quorum-policy', 'Ignore', 'ignore'],
    ['no-quorum-policy', 'suicide', 'fence'],
    ['no-quorum-policy', 'constructor', 'stop'],
    ['stonith-action', 'poweroff', 'off'],
    ['stonith-timeout', '2minutes', 120_000],
    ['stonith-timeout', 'soon', 60_000],
    ['stonith-watchdog-timeout', '-1', 'auto'],
    ['stonith-watchdog-timeout', '10s', 10_000],
    ['stonith-max-attempts', '3', 3],
    ['node-health-red', '-INFINITY', -1_000_000],
    ['cluster-name', 'one', 'one'],
  ];
  for (const [name, written, value] of table) {
    t.equal(cluster({ [name]: written }, name), value, `${name}=${written}`);
  }
  t.equal(cluster({}, 'cluster-name'), undefined, 'without a default');
  t.equal(cluster({}, 'concurrent-fencing'), true, 'fencing is concurrent by default');
  const both = { 'stonith-timeout': '5s', 'fencing-timeout': '6s' };
  t.equal(cluster(both, 'stonith-timeout'), 6000, 'the newer name takes precedence');
  t.equal(cluster({ 'stop-orphan-resources': 'n' }, 'stop-removed-resources'), false);
  t.equal(cluster({ no_quorum_policy: 'Freeze' }, 'no-quorum-policy'), 'freeze');
  t.end();
});

void t.test('resource and operation options are parsed into typed values', (t) => {
  const meta = (name: string, value: string): ReadonlyMap<string, string> =>
    new Map([[name, value]]);
  t.equal(metaOption(meta('target-role', 'stopped'), 'target-role'), 'Stopped');
  t.equal(metaOption(meta('target-role', 'Master'), 'target-role'), 'Promoted');
  t.equal(metaOption(meta('target-role', 'default'), 'target-role'), 'Started');
  t.equal(
    metaOption(meta('is-managed', 'perhaps'), 'is-managed'),
    false,
    'matches the reference implementation',
  );
  t.equal(metaOption(meta('is-managed', 'default'), 'is-managed'), true);
  t.equal(metaOption(meta('master-max', '2'), 'promoted-max'), 2);
  t.equal(metaOption(meta('clone-max', 'many'), 'clone-max'), 0);
  t.equal(metaOption(new Map(), 'clone-max'), undefined);
  t.equal(metaOption(new Map(), 'migration-threshold'), 1_000_000);
  t.equal(writtenMetaOption(new Map(), 'allow-migrate'), undefined);
  t.equal(writtenMetaOption(meta('allow-migrate', 'YES'), 'allow-migrate'), true);
  t.equal(operationOption(meta('on-fail', 'Fence'), 'on-fail'), 'fence');
  t.equal(operationOption(meta('on-fail', 'nothing'), 'on-fail'), 'ignore');
  t.equal(operationOption(meta('timeout', '1min'), 'timeout'), 60_000);
  t.equal(operationOption(new Map(), 'timeout'), 20_000);
  t.end();
});

void t.test(
  'a value is reported only if the cluster would interpret it differently than written',
  (t) => {
    const table: readonly [name: string, written: string, fault: RegExp | undefined][] = [
      ['stonith-timeout', '15seconds', undefined],
      ['stonith-timeout', '2 Minutes', undefined],
      ['stonith-timeout', 'PT1M30S', undefined],
      [
        'stonith-timeout',
        '1m30s',
        /error one number and one unit, such as 90s; this value would be read as 1m\b/,
      ],
      ['stonith-timeout', '500milliseconds', /error one number and one unit/],
      ['stonith-timeout', '1d', /error a duration/],
      [
        'stonith-timeout',
        '1.5s',
        /warning fractions are dropped, so this is read as 1s; write 1500ms/,
      ],
      ['stonith-watchdog-timeout', '-1', undefined],
      ['stonith-watchdog-timeout', 'ten', /error a duration/],
      ['no-quorum-policy', 'Suicide', undefined],
      ['no-quorum-policy', 'halt', /error one of stop, freeze/],
      ['stonith-action', 'poweroff', undefined],
      ['batch-limit', '4x', /error an integer/],
    ];
    for (const [name, written, fault] of table) {
      const [found] = verifyConfiguration(cibWith(section({ [name]: written }))).filter(
        ({ attribute }) => attribute === name,
      );
      const said = found && `${found.severity} ${found.what.replace(/^expected /, '')}`;
      if (fault === undefined) t.equal(said, undefined, `${name}=${written}`);
      else t.match(said, fault, `${name}=${written}`);
    }
    t.end();
  },
);
