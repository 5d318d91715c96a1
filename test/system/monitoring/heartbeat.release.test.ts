/** Sends the heartbeat of a real pair to a mock receiver. */
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { eventually } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';
import { serveHttp } from './prometheus.ts';
import { startWebPair } from './web-pair.ts';

void t.test('the heartbeat carries the verdict, and keeps its URL secret', async (t) => {
  const [{ node }] = await startWebPair(t, clusterFor(t));
  const receiver = { status: 200, last: '' };
  const address = await serveHttp(t, (request, response) => {
    void text(request).then((body) => {
      receiver.last = [request.method, request.url, request.headers.authorization, body].join(' ');
      if (receiver.status > 0) response.writeHead(receiver.status).end();
    }, String);
  });
  const until = (pattern: RegExp): Promise<void> =>
    eventually(pattern.source, () => pattern.test(receiver.last) || receiver.last);
  const url = `http://a:b@${address}/s3cret`;
  for (const words of [
    'ftp://s3cret',
    `${url} --off`,
    `${url} --interval 2h`,
    `${url} --format pushgateway`,
    '--site x',
  ]) {
    const { code, err } = await node.crm(`web heartbeat ${words}`);
    t.ok(code !== 0 && /heartbeat: /.test(err) && !err.includes('s3cret'), err);
  }
  await node.crm('web enable --without-metrics');
  t.match(await node.crm('web heartbeat - --format healthchecks --interval 1s', `${url}\n`), {
    code: 0,
    out: /accepted/,
  });
  t.equal(statSync(join(node.root, 'etc/holdfast-web/heartbeat.json')).mode & 0o007, 0);
  await until(
    /^POST \/s3cret Basic YTpi .*"ok":true,"verdict":"unproven","stopped":\[\],"health":"healthy","failover":"unproven"/,
  );

  const pid = node.read('run/holdfast/web.pid');
  for (const [words, changed] of [
    [`heartbeat ${url}2 --dry-run`, true],
    ['enable --host shop --dry-run', true],
    [`heartbeat ${url} --format healthchecks --interval 1s`, false],
    ['enable --without-metrics', false],
  ] as const) {
    const { out, err } = await node.crm(`web ${words} --json`);
    t.match(JSON.parse(out), { changed, errors: [] }, words);
    t.notMatch(out + err, 's3cret');
  }
  t.equal(node.read('run/holdfast/web.pid'), pid, 'the process was not restarted');
  writeFileSync(join(node.root, 'etc/holdfast-web/metrics-token'), 'copied');
  await node.crm('web enable');
  t.not(node.read('run/holdfast/web.pid'), pid, 'a copied token is loaded');

  await node.crm(
    '--force configure',
    'location none databases rule role=Promoted -inf: not_defined pingd\ncommit\n',
  );
  await until(/^POST \/s3cret\/fail .*"down":\["db"\],"causes":\["resource-down"/);
  t.match(
    (await node.crm('status')).out,
    /NOT ready: db has no promoted instance[^]*What Is Wrong:\n.*db has no promoted/,
  );
  t.match((await node.crm('cluster health --local')).out, /ERROR: db has no promoted instance/);

  receiver.status = 0;
  t.match(await node.crm('web heartbeat'), { code: 1, err: /no response within 10 s/ });
  receiver.status = 302;
  t.match(await node.crm('web heartbeat'), { code: 1, err: /failed: HTTP 302/ });
  receiver.status = 200;
  const log = (): string => node.read('var/log/holdfast/web.log');
  await eventually('the heartbeat recovers', () => /failed[^]*accepted/.test(log()));
  t.notMatch(log(), 's3cret');

  await node.crm(`web heartbeat ${url}?status=up --format uptime-kuma --interval 1s`);
  await node.stop('SIGKILL');
  await until(/^GET \/s3cret\?status=down&msg=haone.*unreachable/);
  t.match(await node.crm('web heartbeat --off'), { code: 0 });
  t.match(await node.crm('web heartbeat'), { code: 1, err: /no heartbeat is configured/ });
});
