/** Tests querying the arbitrator's host over SSH. The remote commands are stubs in a local directory. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, ok } from '@holdfast/base';
import type { ShellIo } from '#src/core/shell.js';
import t from 'tap';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

const CONF = `totem {
  version: 2
  cluster_name: ha
}
quorum {
  provider: corosync_votequorum
  device {
    model: net
    net {
      host: arbiter.example
    }
  }
}
`;

void t.test('crm corosync status qnetd queries the arbitrator over SSH', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'hf-qnetd-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const tool = '#!/bin/sh\necho "asked with $*"\n';
  writeFileSync(join(directory, 'corosync-qnetd-tool'), tool, { mode: 0o755 });
  let isReachable = true;
  const connect: ShellIo['connect'] = (host) =>
    Promise.resolve(
      isReachable
        ? ok({
            target: { host, port: 22, user: 'root' },
            run: ([file = '', ...words]) => {
              const env = { PATH: `${directory}:/usr/bin:/bin` };
              const { status, stdout, stderr } = spawnSync(file, words, { env });
              return Promise.resolve(ok({ code: status ?? -1, stdout, stderr: stderr.toString() }));
            },
            readFile: () => Promise.resolve(ok(undefined)),
            writeFile: () => Promise.resolve(ok(undefined)),
            end: () => undefined,
          })
        : fail('no route'),
    );
  const shell = await shellFor(await fakeDaemon(t), false, directory, { connect });
  const path = join(directory, 'etc/corosync/corosync.conf');
  shell.files.set(path, CONF);
  t.equal(await shell.runCommand('corosync', 'status', 'qnetd'), 0, shell.said.err);
  t.equal(shell.said.out, 'asked with -l -v -c ha\n');

  isReachable = false;
  t.equal(await shell.runCommand('corosync', 'status', 'qnetd'), 1);
  t.match(shell.said.err, /no route.*run "holdfast arbiter status ha" on arbiter.example/);

  shell.files.set(path, CONF.replace('host: arbiter.example', ''));
  t.equal(await shell.runCommand('corosync', 'status', 'qnetd'), 1);
  t.match(shell.said.err, 'quorum.device.net.host is not set');
});
