import { formatXml } from '@holdfast/cib';
import { loadConfiguration } from '@holdfast/crm-language/test/support/configuration-lines.js';
import t from 'tap';
import { crm } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

const KUBERNETES = `primitive kubernetes-node ocf:holdfast:kubernetes
clone kubernetes-nodes kubernetes-node
primitive kubernetes-address ocf:holdfast:address params ip=192.0.2.1`;

void t.test('commands accept a service whose name is not an ID', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.cib = loadConfiguration(daemon.cib, KUBERNETES);
  for (const [line, code, text] of [
    ['resource status kubernetes', 0, /kubernetes-nodes is NOT.*kubernetes-address is NOT/s],
    ['resource move kubernetes hatwo', 0, /created for kubernetes-address to hatwo/],
    ['resource ban kubernetes haone', 0, /created for kubernetes-address on haone/],
    ['resource constraints kubernetes', 0, /cli-ban-kubernetes-address/],
    ['resource clear kubernetes', 0, /Removed/],
    ['resource log kubernetes', 0, /nothing has been logged for kubernetes/],
    ['resource is-active kubernetes', 1, /^$/],
    ['resource stop kubernetes', 0, /^$/],
    ['resource cleanup kubernetes', 0, /^$/],
    ['explain kubernetes', 0, /kubernetes-node/],
    ['resource stop kubernete', 1, /there is no resource kubernete\./],
  ] as const) {
    const ended = await crm(daemon, line.split(' '));
    t.match({ code: ended.code, text: ended.out + ended.err }, { code, text }, line);
  }
  t.equal(formatXml(daemon.cib).match(/"Stopped"/g)?.length, 2);
  t.match((await crm(daemon, ['--complete', 'resource move kub'])).out, /^kubernetes\t/m);
  t.notMatch((await crm(daemon, ['--complete', 'configure group g kub'])).out, /^kubernetes\t/m);
  daemon.cib = loadConfiguration(daemon.cib, 'primitive kubernetes Dummy');
  const { out } = await crm(daemon, ['resource', 'status', 'kubernetes']);
  t.equal(out, 'resource kubernetes is NOT running\n', 'an ID keeps its meaning');
});
