import { formatXml } from '@holdfast/cib';
import t from 'tap';
import { readCibText } from '#src/commands/analyze/cib-text.js';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';

void t.test('a file that is not a configuration causes a short report', async (t) => {
  const text = `${'x'.repeat(5000)}\n${'Jan 2 kernel: link up\n'.repeat(199)}`;
  const read = readCibText(text, []);
  const shell = await shellFor(await fakeDaemon(t));
  t.teardown(() => shell.place.shell.client?.close());
  shell.files.set('syslog', text);
  t.equal(await shell.run('configure load update syslog'), 1);
  for (const report of [read.ok ? '' : read.fault.join('\n'), shell.said.err]) {
    t.match(report, /line 10: .*\n.*190 more errors/);
    t.ok(report.length < 1500);
  }
});

void t.test('the lines of a design may begin with crm configure', (t) => {
  for (const prefix of ['crm configure', ' sudo /usr/sbin/crm -F --wait conf', 'configure']) {
    const text = `${prefix}\r\n${prefix} \\\n primitive a Dummy params fake="x\ncrm configure y"\n${prefix} commit\n`;
    const read = readCibText(text, []);
    t.match(read.ok && formatXml(read.value), /<primitive id="a".*crm configure y/s, prefix);
    t.match(readCibText(`${text}crm resource stop a`, []), { fault: [/^line 6: /] });
  }
  t.end();
});
