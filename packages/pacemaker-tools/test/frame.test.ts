import t from 'tap';
import { CRM_EXIT, TOOL_NAMES } from '#src/index.js';
import { callTool } from './call.js';

void t.test('a command that is not implemented yet reports this and fails', (t) => {
  for (const name of TOOL_NAMES) {
    const { code, stdout, stderr } = callTool([name, '--version']);
    if (code === CRM_EXIT.ok) t.match(stdout, /^Pacemaker 3\.\d+\.\d+\n/, name);
    else t.same([code, stderr], [CRM_EXIT.unsupported, `${name}: not supported by Holdfast yet\n`]);
  }
  t.end();
});

void t.test('an unknown command name is reported as unsupported', (t) => {
  t.equal(callTool('crm_ticket -L').code, CRM_EXIT.unsupported);
  t.end();
});
