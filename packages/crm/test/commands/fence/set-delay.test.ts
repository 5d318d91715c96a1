/** Tests `fence race --set` and the options of `cluster rehearse` that belong to it. */
import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

const DELAY = {
  risk: null,
  protects: 'haone',
  configuredMs: 10_000,
  shortestMs: 4000,
  skewMs: 3000,
  levels: [],
  commands: [],
};
const changesOf = (device: string) => [
  { device, name: 'pcmk_delay_base', value: 'haone:4s' },
  { device, name: 'pcmk_delay_max', value: null },
];

void t.test('the delay is set in one commit, or not at all', async (t) => {
  const daemon = await fakeDaemon(t);
  const text = `primitive pdu stonith:fence-pdu params ip=192.0.2.1 pcmk_delay_max=10s
clone pdus pdu
rsc_template common stonith:fence-pdu params ip=192.0.2.2 pcmk_delay_max=10s
primitive derived @common`;
  t.match(await crm(daemon, ['--force', 'configure', 'load', 'update', '-'], text), { code: 0 });
  const { epoch } = daemon;
  for (const [delay, expected] of [
    [undefined, { code: 0, err: 'nothing was changed' }],
    [
      { ...DELAY, shortestMs: null, changes: [], commands: ['a drill'] },
      { code: 1, err: 'first run a drill' },
    ],
    [
      { ...DELAY, changes: changesOf('derived') },
      { code: 1, err: 'pcmk_delay_max of derived comes from a template' },
    ],
    [
      { ...DELAY, changes: changesOf('pdu') },
      { code: 0, err: 'changed the fencing delay from', out: /^\{.*\}\n$/s },
    ],
  ] as const) {
    daemon.race = { cuts: [], notes: [], ...(delay && { delay }) };
    t.match(await crm(daemon, ['fence', 'race', '--set', '--json']), expected);
  }
  t.equal(daemon.epoch, epoch + 1);
  const { out } = await crm(daemon, ['configure', 'show', 'pdu']);
  t.match(out, /ip=192.0.2.1 pcmk_delay_base="?haone:4s"?\n/);
  t.match(await crm(daemon, ['cluster', 'rehearse', '--set-delay']), {
    code: 64,
    err: 'add --power-cycle',
  });
});
