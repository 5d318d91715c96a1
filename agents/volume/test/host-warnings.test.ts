/** Tests the warnings about the replication link and the next kernel. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { recordedAnswers } from '@holdfast/drbd/test/recordings.js';
import { agent } from '@holdfast/volume';
import t from 'tap';

const LINK = 'cram-hmac-alg sha1; shared-secret s3cr3t; verify-alg md5; ping-int 3;';
const RATES = 'disk { c-min-rate 5M; c-fill-target 1M; }';

async function monitor(
  nextModule: string,
  edit: (output: string) => string,
): Promise<{ readonly warnings: unknown; readonly written: string }> {
  const answers = recordedAnswers('n2', '01-in-sync');
  const host = createAgentTestHost({
    node: 'n2',
    run: (words) => {
      if (words[2]?.includes('vmlinuz') === true)
        return 'version: 9.2.12\nkernel: 6.1.0-30-amd64\n';
      if (words[0] === 'modinfo') return nextModule;
      const answer = answers.get(words.join(' '));
      return answer && { code: answer.code, stdout: edit(answer.output) };
    },
  });
  let written = '';
  const write = (path: string, text: string): Promise<void> => {
    written += text;
    return host.files.write(path, text);
  };
  const asked = { task: 'monitor', resource: 'disk', parameters: { drbd_resource: 'shop' } };
  const { warnings = [] } = await agent.perform(asked, {
    ...host,
    files: { ...host.files, write },
  });
  return { warnings, written };
}

void t.test('an open link and a kernel without DRBD 9 do not prevent a failover', async (t) => {
  const { warnings } = await monitor('8.4.11', (output) => output);
  t.matchOnly(warnings, [
    { code: 'kernel-module', harmless: true, message: /6.1.0-30-amd64, has DRBD 8.4.11/ },
    { code: 'volume-link', harmless: true, message: /volume secure shop; .*setup update shop$/ },
  ]);
});

void t.test(
  'settings in the resource or in common count, and the secret is not cached',
  async (t) => {
    for (const [section, text] of [
      ['net {', `${LINK} } ${RATES} net {`],
      ['common {', `net { ${LINK} } ${RATES}`],
    ] as const) {
      const { warnings, written } = await monitor('9.2.13', (output) =>
        output.replace(section, `$& ${text}`),
      );
      t.same(warnings, []);
      t.match(written, /definition/);
      t.notMatch(written, /s3cr3t/);
    }
  },
);
