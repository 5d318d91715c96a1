import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readReload } from '#src/ocf/reloadable-parameters.js';
import t from 'tap';
import { harness } from './support.ts';

function metadata(version: string, action: string): string {
  const parameters = [
    '<parameter name="ip" unique="1"/>',
    '<parameter name="color" reloadable="1"/>',
    '<parameter name="mode"/>',
  ];
  return `<?xml version="1.0"?><!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd"><resource-agent name="x" version="7"><version>${version}</version><parameters>${parameters.join('')}</parameters><actions><action name="start"/><action name="${action}"/></actions></resource-agent>`;
}

void t.test(
  "the parameters that need a restart follow from the agent's metadata and OCF version",
  (t) => {
    const table = [
      [
        metadata('1.1', 'reload-agent'),
        { task: 'reload-agent', restartParameters: ['ip', 'mode'] },
      ],
      [metadata('1.0', 'reload'), { task: 'reload', restartParameters: ['ip'] }],
      // Since OCF 1.1, `reload` reloads the service's own configuration files.
      [metadata('1.1', 'reload'), undefined],
      [metadata('1.0', 'reload-agent'), undefined],
      ['<resource-agent><oops', undefined],
    ] as const;
    for (const [xml, wanted] of table) t.strictSame(readReload(xml), wanted);
    t.end();
  },
);

void t.test(
  'results include the restart parameters, and an OCF 1.0 agent is called with "reload"',
  async (t) => {
    const says = (xml: string): string =>
      `case $1 in meta-data) echo asked >> "$HOLDFAST_ROOT/asked"; echo '${xml}';; reload) exit 0;; reload-agent) exit 9;; esac`;
    const h = harness({ ocf: { 'test/old': says(metadata('1.0', 'reload')) } });
    const run = (task: string): ReturnType<typeof h.run> => h.run(h.op('ocf:test:old', task));
    t.strictSame((await run('start')).restartParameters, ['ip']);
    t.strictSame((await run('monitor')).restartParameters, ['ip']);
    t.match(await run('reload-agent'), { rc: 0, restartParameters: ['ip'] });
    t.equal((await run('stop')).restartParameters, undefined);
    const path = join(h.root, 'ocf/test/old');
    writeFileSync(path, `#!/bin/sh\n${says(metadata('1.1', 'reload-agent'))}\n# changed\n`);
    chmodSync(path, 0o755);
    t.strictSame(
      (await run('start')).restartParameters,
      ['ip', 'mode'],
      'the metadata of a changed agent is read again',
    );
    await h.close();
  },
);

void t.test('the value of a private parameter is removed from the exit reason', async (t) => {
  const xml = metadata('1.1', 'stop').replace('name="mode"', 'name="mode" private="1"');
  const script = `case $1 in meta-data) echo '${xml}';; *) echo "ocf-exit-reason:$OCF_RESKEY_mode on $OCF_RESKEY_ip" >&2; exit 1;; esac`;
  const h = harness({ ocf: { 'test/shop': script } });
  const parameters = { mode: 'ZehPin', ip: '10.0.0.1' };
  const result = await h.run({ ...h.op('ocf:test:shop', 'stop'), parameters });
  t.equal(result.reason, '****** on 10.0.0.1');
  t.notMatch(result.output, /Zeh/);
  await h.close();
});
