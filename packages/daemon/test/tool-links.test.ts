/** Tests that all commands for agents are installed, and that linking them does not overwrite other files. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { installedFolder } from '@holdfast/base/installation';
import { TOOL_NAMES } from '@holdfast/pacemaker-tools';
import t from 'tap';
import { linkTools, unlinkTools } from '#src/tools/links.js';

void t.test('every command has an executable', (t) => {
  const files = readdirSync(installedFolder('libexec'));
  const others = [
    'tool-client',
    'tool-client-local',
    'holdfast-exec',
    'agent-launcher.py',
    'crm-status',
    'neighbor-probe',
    'process-watcher',
  ];
  t.same(files.filter((name) => !others.includes(name)).sort(), [...TOOL_NAMES].sort());
  t.end();
});

void t.test('links never replace existing files, and only links are removed', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-links-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  writeFileSync(join(directory, 'crm_mon'), 'of somebody else');
  const rest = TOOL_NAMES.filter((name) => name !== 'crm_mon');
  t.same(linkTools(directory), { changed: rest, others: ['crm_mon'] });
  t.same(linkTools(directory), { changed: [], others: ['crm_mon'] });
  t.match(readFileSync(join(directory, 'crm_node'), 'utf8'), /^#!/);
  t.same(unlinkTools(directory), { changed: rest, others: ['crm_mon'] });
  t.same(readdirSync(directory), ['crm_mon']);
  t.end();
});
