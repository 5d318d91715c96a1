import t from 'tap';
import { CRM_EXIT, TOOL_NAMES } from '#src/index.js';
import { callTool } from './call.js';

void t.test('every command shows the version of Pacemaker that it emulates', (t) => {
  for (const name of TOOL_NAMES)
    t.match(callTool([name, '--version']).stdout, /^Pacemaker 3\.\d+\.\d+\n/, name);
  t.end();
});

void t.test('an unknown command name is reported as unsupported', (t) => {
  t.equal(callTool('crm_report').code, CRM_EXIT.unsupported);
  t.end();
});
