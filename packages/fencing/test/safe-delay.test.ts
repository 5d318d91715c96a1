import { assert, nodeName } from '@holdfast/base';
import { parseXml, readConfiguration } from '@holdfast/cib';
import { deriveSafeFenceDelay, readFencingConfig } from '@holdfast/fencing';
import t from 'tap';

/** Each device is an ID followed by parameters. Both nodes get the same levels. */
function derive(
  devices: readonly string[],
  levels: readonly string[],
  times: Record<string, number>,
  priorityDelayMs = 0,
) {
  const resources = devices.map((line) => {
    const [id = '', ...pairs] = `${line} pcmk_host_list=a,b`.split(' ');
    const values = pairs.map((pair) =>
      pair.replace(/(.*)=(.*)/, `<nvpair id="${id}-$1" name="$1" value="$2"/>`),
    );
    return `<primitive id="${id}" class="stonith" type="fence-pdu"><instance_attributes id="${id}-i">${values.join('')}</instance_attributes></primitive>`;
  });
  const topology = ['a', 'b'].flatMap((node) =>
    levels.map(
      (ids, index) =>
        `<fencing-level id="${node}${index}" target="${node}" index="${index + 1}" devices="${ids}"/>`,
    ),
  );
  const cib = parseXml(
    `<cib><configuration><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>${resources.join('')}</resources><fencing-topology>${topology.join('')}</fencing-topology></configuration></cib>`,
  );
  assert(cib.ok, 'the configuration is XML');
  return deriveSafeFenceDelay({
    nodes: [nodeName('a'), nodeName('b')],
    fencer: readFencingConfig(readConfiguration(cib.value).configuration),
    detectMs: 6600,
    priorityDelayMs,
    drilledMs: (target, device) => times[`${target} ${device}`],
  });
}

void t.test('every device must be measured, and a later level adds the earlier timeouts', (t) => {
  const layout = [
    ['bmc pcmk_off_timeout=10s', 'p1', 'p2'],
    ['bmc', 'p1,p2'],
  ] as const;
  const times = { 'b bmc': 4000, 'b p1': 3000 };
  t.equal(derive(...layout, times)?.shortestMs, null);
  t.same(derive(...layout, { ...times, 'b p2': 3000 })?.commands, [
    'crm resource param bmc set pcmk_delay_base a:21s',
  ]);
  t.end();
});

void t.test('other delays of the level are removed', (t) => {
  const devices = ['p1 pcmk_delay_max=2s', 'p2 pcmk_delay_base=b:9s delay=3'];
  t.same(derive(devices, ['p1,p2'], { 'a p1': 1000, 'a p2': 1000 })?.commands, [
    'crm resource param p1 set pcmk_delay_base b:8s',
    'crm resource param p1 delete pcmk_delay_max',
    'crm resource param p2 delete pcmk_delay_base',
    'crm resource param p2 delete delay',
  ]);
  t.end();
});

void t.test("a priority delay covers both directions and the devices' delays", (t) => {
  const commands = (times: Record<string, number>) =>
    derive(['pdu pcmk_delay_max=4s'], [], times, 20_000)?.commands;
  t.same(commands({ 'b pdu': 1000 }), ['crm fence drill a --really']);
  t.same(commands({ 'b pdu': 1000, 'a pdu': 3000 }), [
    'crm configure property priority-fencing-delay=15s',
  ]);
  t.end();
});

void t.test('a delay is at risk once the first level has used up the head start', (t) => {
  const risk = (delay: string, ms: number, priorityMs = 0) =>
    derive(
      [`bmc pcmk_delay_base=${delay}`, 'pdu'],
      ['bmc', 'pdu'],
      { 'b bmc': ms, 'b pdu': 100 },
      priorityMs,
    )?.risk;
  t.equal(risk('a:8s', 1900), null);
  t.equal(risk('a:8s', 2000), 'too-short');
  t.equal(risk('a:20s;b:12s', 2000), 'too-short');
  t.equal(risk('10s', 2000, 9000), null);
  t.equal(risk('b:1s', 2000, 9000), 'too-short');
  t.end();
});
