/** Carries out a suggested `crm` command as a script would, which is without a question. */
import { type CibEdit, putObject } from '../steps/cib-edits.ts';
import { newXmlElement } from '@holdfast/cib';
import type { Site } from './site.ts';

type Command = (site: Site, words: readonly string[]) => void;

function edit(site: Site, edits: readonly CibEdit[]): void {
  const terminal = site.terminal();
  if (terminal === undefined) return;
  site.stage.operator.edit(terminal, 'the pasted command', (cib) =>
    edits.reduce((root, each) => each(root), cib),
  );
  site.run(1000);
}

function remove(id: string): CibEdit {
  return putObject('constraints', id);
}

function location(id: string, rsc: string, node: string, score: string): CibEdit {
  return putObject('constraints', id, newXmlElement('rsc_location', { id, rsc, node, score }));
}

const COMMANDS: ReadonlyMap<string, Command> = new Map<string, Command>([
  [
    'configure delete',
    (site, ids) => {
      edit(site, ids.map(remove));
    },
  ],
  [
    'resource move',
    (site, [id = '', node = '']) => {
      edit(site, [
        remove(`cli-ban-${id}-on-${node}`),
        location(`cli-prefer-${id}`, id, node, 'INFINITY'),
      ]);
    },
  ],
  [
    'resource ban',
    (site, [id = '', node = '']) => {
      edit(site, [
        remove(`cli-prefer-${id}`),
        location(`cli-ban-${id}-on-${node}`, id, node, '-INFINITY'),
      ]);
    },
  ],
  [
    'resource clear',
    (site, [id = '']) => {
      const bans = site.world.hosts.map(({ name }) => `cli-ban-${id}-on-${name}`);
      edit(site, [`cli-prefer-${id}`, ...bans].map(remove));
    },
  ],
  [
    'resource cleanup',
    (site, [resource, node]) => {
      const name = node === undefined ? undefined : site.world.host(node).name;
      site.command(site.terminal(), { kind: 'cleanup', resource, node: name, isOnlyFailed: true });
    },
  ],
  [
    'node online',
    (site, [node = '']) => {
      site.setAttribute(site.world.host(node), 'standby', 'off');
    },
  ],
]);

/** Logs and skips text that is not one of the simulated commands, such as advice in prose. */
export function paste(site: Site, text: string): void {
  const [program, level, name, ...words] = text.split(' ');
  const command = program === 'crm' ? COMMANDS.get(`${level ?? ''} ${name ?? ''}`) : undefined;
  site.world.log('operator', `${command === undefined ? 'reads' : 'pastes'}: ${text}`);
  command?.(site, words);
}
