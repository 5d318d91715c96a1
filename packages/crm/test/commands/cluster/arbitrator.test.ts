/** Tests that `cluster init qdevice` installs corosync.conf and the certificate on all nodes. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import t from 'tap';
import { makeCertificate } from '@holdfast/certificates';
import { CONF, NAMES, nodesBench } from '../../support/several-nodes.js';
import { changeReportOf } from '../../support/change-report.js';

async function listen(server: Server): Promise<number> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

void t.test('either all nodes get the arbitrator and its certificate, or none does', async (t) => {
  const { shell, daemon, at, path } = await nodesBench(t);
  const pem = join(dirname(path), 'qdevice/cluster.pem');
  for (const node of NAMES) mkdirSync(dirname(at(node, pem)), { recursive: true });
  const programs = mkdtempSync(join(tmpdir(), 'holdfast-programs-'));
  const { PATH = '' } = process.env;
  const server = createServer();
  const port = await listen(server);
  const closed = createServer();
  const closedPort = await listen(closed);
  closed.close();
  t.teardown(() => {
    process.env['PATH'] = PATH;
    server.close();
    rmSync(programs, { recursive: true });
  });
  const init = (number: number): Promise<number> =>
    shell.runCommand(
      ...['cluster', 'init', 'qdevice', '--qnetd-hostname=127.0.0.1', `--qdevice-port=${number}`],
    );
  t.equal(await init(port), 1);
  t.match(shell.said.err, 'start hathree first');
  daemon.status = { ...daemon.status, ring: { ...daemon.status.ring, members: NAMES } };
  t.equal(await init(closedPort), 1);
  t.match(shell.said.err, `hatwo: cannot connect to 127.0.0.1, port ${closedPort}`);
  t.equal(await init(port), 1, 'the holdfast command is missing');
  t.match(shell.said.err, 'could not get a certificate from');
  t.equal(readFileSync(at('hatwo', path), 'utf8'), CONF);
  writeFileSync(join(programs, 'holdfast'), '#!/bin/sh\necho "$@"\n', { mode: 0o755 });
  process.env['PATH'] = `${programs}:${PATH}`;
  t.equal(await init(port), 1);
  t.match(
    shell.said.err,
    /could not get a certificate from \S+ \(the response is not a valid certificate\)/,
  );
  const taken = `#!/bin/sh\necho "  Node 1"; echo "    Address:   192.0.2.7 port 4711"\n`;
  writeFileSync(join(programs, 'holdfast'), taken);
  t.equal(await init(port), 1, 'the cluster name is in use');
  t.match(
    shell.said.err,
    'another cluster named "ha" uses the arbitrator 127.0.0.1 (from 192.0.2.7)',
  );
  t.equal(readFileSync(at('hatwo', path), 'utf8'), CONF);
  const { key, cert } = makeCertificate(
    { commonName: 'ha', days: 3650 },
    shell.place.shell.io.now(),
  );
  const maker = `#!/bin/sh\n[ "$*" = "arbiter certificate ha" ] && printf %s '${key}${cert}'\n`;
  writeFileSync(join(programs, 'holdfast'), maker);
  t.equal(await init(port), 0, shell.said.err);
  for (const node of NAMES) t.equal(readFileSync(at(node, pem), 'utf8'), `${key}${cert}`, node);
  for (const node of ['hatwo', 'hathree'])
    t.match(readFileSync(at(node, path), 'utf8'), 'host: 127.0.0.1');
  t.match(shell.files.get(path), 'host: 127.0.0.1');
  t.ok(daemon.asked.some(({ method }) => method === 'corosync.reload'));

  const repeat = (...more: readonly string[]): Promise<object> =>
    changeReportOf(shell, 'cluster', 'init', 'qdevice', '--qnetd-hostname=127.0.0.1', ...more);
  t.match(await repeat('--qdevice-tls=off', '--dry-run'), {
    code: 0,
    changed: true,
    differences: [{ setting: 'qdevice-tls', current: 'required', requested: 'off' }],
  });
  t.notMatch(shell.files.get(path), 'tls: off');
  t.match(await repeat(), { code: 0, changed: false });
  t.match(await repeat('--force', '--dry-run'), { code: 0, changed: true });
  rmSync(at('hatwo', pem));
  t.match(await repeat(), { code: 0, changed: true }, 'a lost certificate is replaced');

  // Simulate an interrupted run.
  writeFileSync(at('hathree', path), CONF);
  t.equal(await init(port), 0, `the command can be repeated: ${shell.said.err}`);
  t.match(readFileSync(at('hathree', path), 'utf8'), 'host: 127.0.0.1');
  const again = (...more: readonly string[]): Promise<number> =>
    shell.runCommand('cluster', 'init', 'qdevice', '--qnetd-hostname=127.0.0.1', ...more);
  t.equal(await again('--qdevice-heuristics=/no/such/check'), 1);
  t.match(shell.said.err, 'hatwo: heuristics program /no/such/check is missing or not executable');
  t.equal(
    await again('--qdevice-heuristics=/bin/sh -c true'),
    0,
    'the port is taken from the file',
  );
  t.match(readFileSync(at('hathree', path), 'utf8'), /mode: sync\s+exec_sh0: \/bin\/sh -c true/);
  t.match(await repeat('--qdevice-heuristics=/bin/sh -c true'), { code: 0, changed: false });
});
