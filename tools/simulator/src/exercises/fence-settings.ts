/** An exercise for the settings that select a fence device and its action. */
import { newXmlElement } from '@holdfast/cib';
import { between, pick } from '@holdfast/world';
import { fencingLevels } from '../cluster/fencing.ts';
import { OPERATOR_USER } from '../run/operator.ts';
import { type CibEdit, setResourceValue } from '../steps/cib-edits.ts';
import { type Bench, FAILOVER_MS } from './bench.ts';
import { fenceDevice, property, put, type Values } from './elements.ts';

const FAULTY = 'x-faulty';

/** Puts a device that fails in front of the designed levels, and names the target in one of the three forms. */
function levelEdits(bench: Bench, designed: readonly (readonly string[])[]): readonly CibEdit[] {
  const { name: node } = bench.one;
  bench.request({
    kind: 'set-attribute',
    node,
    name: 'rack',
    value: '7',
    lifetime: 'forever',
    user: OPERATOR_USER,
  });
  const target = pick<Values>(bench.random, [
    { target: node },
    { 'target-pattern': `^${node}$` },
    { 'target-attribute': 'rack', 'target-value': '7' },
  ]);
  return [[FAULTY], ...designed].map((ids, index) =>
    put(
      newXmlElement('fencing-level', {
        id: `${node}-${index + 1}`,
        index: String(index + 1),
        devices: ids.join(),
        ...target,
      }),
    ),
  );
}

/** Levels are tried in order, each as often as configured. The target comes back unless it is meant to stay off. */
export function fenceSettings(bench: Bench): void {
  const { world, one, random, stage } = bench;
  const levels = fencingLevels(stage.cluster, one.name).map((level) => level.map(({ id }) => id));
  const [first = []] = levels;
  const set = (name: string, value: string): CibEdit[] =>
    first.map((id) => setResourceValue(id, 'instance_attributes', name, value));
  const [tries, check] = [
    between(random, 1, 3),
    pick(random, ['static-list', 'dynamic-list', 'status', 'none']),
  ];
  const staysOff = pick(random, [
    [],
    [],
    [property('stonith-action', 'off')],
    set('pcmk_reboot_action', 'off'),
  ]);
  world.devices.models.set(FAULTY, (_, { action }) => ({
    code: action === 'off' ? 1 : 0,
    output: '',
  }));
  const faulty = fenceDevice(FAULTY, 'fence_faulty', {
    pcmk_host_list: one.name,
    pcmk_off_retries: String(tries),
  });
  bench.configure(
    `pcmk_host_check=${check}`,
    put(faulty),
    ...levelEdits(bench, levels),
    ...set('pcmk_host_check', check),
    ...staysOff,
  );
  const orders = bench.collect('fence-ordered');
  const downs = bench.collect('powered-off');
  bench.expendable.add(one.name);
  one.crashDaemon();
  bench.eventually(`${one.name} is switched off`, () => downs.length > 0, FAILOVER_MS);
  if (staysOff.length > 0)
    bench.throughout(`${one.name} stays off`, () => !one.isPowered(), 15_000);
  else bench.eventually(`${one.name} is switched on`, () => one.isPowered(), 15_000);
  const used = orders.map(({ run }) => run.device).join();
  const wanted = [...Array.from({ length: tries }, () => FAULTY), ...first].join();
  bench.expect(used === wanted, `the devices ${wanted} are used, not ${used}`);
}
