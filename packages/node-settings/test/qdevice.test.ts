/** Tests the configuration of the arbitrator client. */
import t from 'tap';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import type { QdeviceClientConfig } from '@holdfast/qdevice';
import { qdeviceConfig } from '#src/qdevice.js';

function configWith(net: string): QdeviceClientConfig | undefined {
  const nodes = [1, 2].map(
    (id) => `node {\nnodeid: ${id}\nname: n${id}\nring0_addr: 127.0.0.${id}\n}`,
  );
  const device = `device {\nmodel: net\nvotes: 1\nnet {\n${net}\n}\n}`;
  const text = `totem {\nversion: 2\ncluster_name: ha\n}\nnodelist {\n${nodes.join('\n')}\n}\nquorum {\nprovider: corosync_votequorum\n${device}\n}\n`;
  const conf = parseCorosyncConf(text, 'corosync.conf');
  if (!conf.ok) throw new Error(JSON.stringify(conf.fault));
  const [self] = conf.value.nodes;
  return self && qdeviceConfig(conf.value, self);
}

void t.test('a different host or port means a different arbitrator', (t) => {
  const before = configWith('host: one.example');
  t.same(configWith('host: one.example\nport: 5403'), before);
  t.notSame(configWith('host: other.example'), before);
  t.notSame(configWith('host: one.example\nport: 5404'), before);
  t.end();
});

void t.test('heuristics run periodically only in mode on', (t) => {
  const withMode = (mode: string): unknown =>
    configWith(`host: q\n}\nheuristics {\nmode: ${mode}\nexec_a: /bin/true "a b"`)?.heuristics;
  const commands = [{ name: 'exec_a', words: ['/bin/true', 'a b'] }];
  const common = { commands, timeoutMs: 5000, syncTimeoutMs: 15_000 };
  t.same(withMode('on'), { ...common, intervalMs: 30_000 });
  t.same(withMode('sync'), { ...common, intervalMs: undefined });
  t.equal(withMode('off'), undefined);
  t.end();
});
