import t from 'tap';
import { CRM_EXIT, TOOL_NAMES } from '#src/index.js';
import { callTool } from './call.js';

void t.test('every command shows the version of Pacemaker that it emulates', (t) => {
  for (const name of TOOL_NAMES)
    t.match(callTool([name, '--version']).stdout, /^Pacemaker 3\.\d+\.\d+\n/, name);
  t.end();
});

void t.test('an unknown command name is reported as unsupported', (t) => {
  t.equal(callTool('crm_unknown').code, CRM_EXIT.unsupported);
  t.end();
});

void t.test('crm_error describes codes', (t) => {
  t.equal(callTool('crm_error 0 62').stdout, 'OK\nTimer expired\n');
  t.equal(callTool('crm_error -nX 105').stdout, 'CRM_EX_NOSUCH - No such object\n');
  t.equal(callTool('crm_error abc').code, CRM_EXIT.usage);
  t.end();
});

void t.test('cibsecret and crm_report run the shell only for a valid call', (t) => {
  for (const [line, expected] of [
    ['cibsecret -C set a b --help', '--cibsecret files -- set a b --help'],
    ['cibsecret -C stash a b', CRM_EXIT.usage],
    ['cibsecret set a b', CRM_EXIT.usage],
    ['crm_report -f 2026-1-5 -t now out', 'report --from 2026-01-05 --to 0s out.tar.gz'],
    ['crm_report -f 2026-1-5 9:00 out', CRM_EXIT.usage],
    ['crm_report -f 9:3:0 out/', 'report --from 09:03:00 out/'],
    ['crm_report -f 1.5h .', 'report --from 1.5h .'],
    ['crm_report -p pin', CRM_EXIT.unsupported],
  ] as const) {
    const { code, stdout } = callTool(line, {
      'shell.run': ({ words }) => ({ code: 0, stdout: words.join(' '), stderr: '' }),
    });
    t.equal(stdout || code, expected, line);
  }
  t.end();
});
