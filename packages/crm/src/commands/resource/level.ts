/** The `resource` level: starts, stops, moves and cleans up resources, and shows where they run. */
import { maskSecretValue, parseCheck, type Result } from '@holdfast/base';
import { parseBoolean, type XmlElement } from '@holdfast/cib';
import { nvpairValue } from '@holdfast/crm-language';
import { changeCib, fetchCib } from '../../core/cib/change.ts';
import {
  SHELL_EXIT_OK,
  type ShellExitCode,
  reportShellError,
  reportShellDaemonFault,
  type CrmShell,
} from '../../core/shell.ts';
import {
  defineFreeShellCommand,
  defineShellCommand,
  JSON_OPTION,
  PAIR_ARGUMENTS,
  type ShellCommand,
  type ShellLevel,
} from '../../core/level.ts';
import { confirmDraftEffects } from '../../core/draft/simulate.ts';
import { requireResource, setMeta, setResourcePair } from '../../core/cib/resource-edits.ts';
import { RESOURCE_MOVE_COMMANDS } from './move.ts';
import { runCleanupCommand, runFailcountCommand, runRefreshCommand } from './failures.ts';
import { PREFLIGHT_COMMANDS } from './preflight/commands.ts';
import { runRestartCommand } from './restart.ts';
import { showResourceStatus } from './status.ts';
import { resolveResourceIds } from '../../core/cib/resource-names.ts';
import { RESOURCE_VIEW_COMMANDS } from './views.ts';
import { traceResource, untraceResource } from './trace.ts';
import { fetchPrivateNames } from '../../core/cib/private-parameters.ts';
import { IS_ACTIVE_COMMAND } from './is-active.ts';

const RESOURCE = { name: 'RESOURCE', kind: 'resource' } as const;
const RESOURCE_OR_TAG = {
  name: 'RESOURCE',
  kind: 'service',
  help: 'a service, a resource or a tag',
} as const;
const RESOURCES = [{ ...RESOURCE_OR_TAG, isRepeated: true }] as const;
const NODE = { name: 'NODE', kind: 'node', isOptional: true } as const;
const FORCE = {
  name: '--force',
  word: 'force',
  help: 'accepted for compatibility with crmsh',
} as const;

const CLEANUP_WORDS = {
  arguments: [
    {
      ...RESOURCE_OR_TAG,
      isOptional: true,
      help: 'a service, a resource or a tag; default: all resources',
    },
    NODE,
  ],
  options: [FORCE],
} as const;

export const resourceLevel: ShellLevel = {
  name: 'resource',
  commands: [
    defineShellCommand({
      names: 'status show list locate',
      help: 'Shows where resources are running.',
      arguments: [{ ...RESOURCE_OR_TAG, isRepeated: true, isOptional: true }],
      options: [JSON_OPTION],
      run: (shell, { resource, json }) => showResourceStatus(shell, resource, json),
    }),
    IS_ACTIVE_COMMAND,
    metaCommand('start', 'target-role', 'Started', 'Starts resources.'),
    metaCommand('stop', 'target-role', 'Stopped', 'Stops resources.'),
    metaCommand('promote', 'target-role', 'Promoted', 'Promotes a promotable clone.'),
    metaCommand(
      'demote',
      'target-role',
      'Unpromoted',
      'Demotes a promotable clone and keeps it unpromoted.',
    ),
    metaCommand('manage', 'is-managed', 'true', 'Lets the cluster start and stop resources again.'),
    metaCommand(
      'unmanage',
      'is-managed',
      'false',
      'Prevents the cluster from starting and stopping resources.',
    ),
    defineShellCommand({
      names: 'restart',
      help: 'Restarts resources. They will be started again even if the command is interrupted.',
      arguments: RESOURCES,
      run: (shell, { resource }) => runRestartCommand(shell, resource),
    }),
    defineFreeShellCommand({
      names: 'maintenance',
      help: 'Sets maintenance mode, in which a resource is neither monitored nor stopped.',
      arguments: [RESOURCE_OR_TAG, { name: 'STATE', kind: ['on', 'off'], isOptional: true }],
      least: 1,
      most: 2,
      run: maintenance,
    }),
    ...RESOURCE_MOVE_COMMANDS,
    ...RESOURCE_VIEW_COMMANDS,
    ...PREFLIGHT_COMMANDS,
    defineShellCommand({
      names: 'log',
      help: "Shows the output of a resource's agent and service, with secrets masked.",
      arguments: [RESOURCE_OR_TAG],
      options: [
        { name: '--node', value: { name: 'NODE', kind: 'node' }, help: 'default: all nodes' },
        {
          name: '--lines',
          short: '-n',
          value: { name: 'COUNT', kind: 'number' },
          help: 'number of lines to show from the end of each log; default: 50',
        },
        { name: '--follow', short: '-f', help: 'keep printing new lines until interrupted' },
      ],
      run: async (shell, input) => (await import('./log.ts')).showResourceLog(shell, input),
    }),
    defineShellCommand({
      names: 'cleanup',
      help: 'Clears failures, and probes the resource again on the nodes where it has failed.',
      ...CLEANUP_WORDS,
      run: runCleanupCommand,
    }),
    defineShellCommand({
      names: 'refresh reprobe',
      help: 'Clears the whole operation history, and probes the resource again on all nodes.',
      ...CLEANUP_WORDS,
      run: runRefreshCommand,
    }),
    defineShellCommand({
      names: 'failcount',
      help: 'Shows or changes the fail count of a resource on a node.',
      arguments: [
        RESOURCE,
        { name: 'ACTION', kind: ['show', 'delete', 'set'] },
        { name: 'NODE', kind: 'node' },
        { name: 'COUNT', kind: 'text', isOptional: true, help: 'for set: a number or INFINITY' },
        { name: 'OPERATION', kind: 'operation', isOptional: true, help: 'default: monitor' },
        { name: 'INTERVAL', kind: 'text', isOptional: true, help: 'interval of the operation' },
      ],
      run: runFailcountCommand,
    }),
    pairCommand(
      'param',
      'parameter',
      'instance_attributes',
      'Shows, sets or deletes a resource parameter.',
    ),
    defineShellCommand({
      names: 'secret',
      help: 'Stores a parameter in files on the nodes instead of in the configuration.',
      details: `"stash" moves the value into the files, and "unstash" moves it back. "set" stores a new value, and prompts for it if none is given. "check" contacts all nodes over SSH and compares their values. "sync" copies this node's value to the other nodes. "show" prints the file path, never the value. Values are sent over the encrypted ring, or over SSH to nodes that are not currently members.`,
      arguments: [
        RESOURCE,
        { name: 'ACTION', kind: ['set', 'stash', 'unstash', 'delete', 'show', 'check', 'sync'] },
        { name: 'PARAMETER', kind: 'parameter' },
        { name: 'VALUE', kind: 'text', isOptional: true, help: 'for set' },
      ],
      run: async (shell, input) => (await import('./secret.ts')).runSecretCommand(shell, input),
    }),
    pairCommand(
      'meta',
      'meta-attribute',
      'meta_attributes',
      'Shows, sets or deletes a resource meta-attribute.',
    ),
    pairCommand(
      'utilization',
      'text',
      'utilization',
      'Shows, sets or deletes a resource utilization attribute.',
    ),
    defineFreeShellCommand({
      names: 'trace',
      help: 'Enables tracing of a resource agent.',
      arguments: [
        RESOURCE,
        { name: 'OPERATION', kind: 'operation', isOptional: true, help: 'default: all' },
        { name: 'INTERVAL', kind: 'text', isOptional: true },
        { name: 'DIRECTORY', kind: 'directory', isOptional: true, help: 'an absolute path' },
      ],
      least: 1,
      most: 4,
      run: traceResource,
    }),
    defineFreeShellCommand({
      names: 'untrace',
      help: 'Stop tracing a resource.',
      arguments: [
        RESOURCE,
        { name: 'OPERATION', kind: 'operation', isOptional: true },
        { name: 'INTERVAL', kind: 'text', isOptional: true },
      ],
      least: 1,
      most: 3,
      run: untraceResource,
    }),
  ],
};

function metaCommand(verb: string, name: string, value: string, help: string): ShellCommand {
  return defineShellCommand({
    names: verb,
    help,
    arguments: RESOURCES,
    run: (shell, { resource }) =>
      changeCib(shell, (cib) => setAll(shell, cib, resource, { name, value })),
  });
}

/** Sets the meta-attribute on all resources or on none: an unknown resource aborts the whole change. */
function setAll(
  shell: CrmShell,
  cib: XmlElement,
  names: readonly string[],
  pair: { readonly name: string; readonly value: string },
): Result<XmlElement, string> {
  const ids = resolveResourceIds(cib, names);
  if (!ids.ok) return ids;
  let next: Result<XmlElement, string> = { ok: true, value: cib };
  for (const id of ids.value) {
    if (!next.ok) return next;
    next = setMeta(next.value, id, { ...pair, managesChildren: shell.managesChildren });
  }
  return next;
}

function maintenance(
  shell: CrmShell,
  [id = '', state = 'on']: readonly string[],
): Promise<ShellExitCode> {
  const isOn = parseBoolean(state);
  if (isOn === undefined) {
    return Promise.resolve(reportShellError(shell, `expected on or off, found "${state}"`));
  }
  const value = String(isOn);
  return changeCib(shell, (cib) => setAll(shell, cib, [id], { name: 'maintenance', value }));
}

function pairCommand(
  names: string,
  kind: 'parameter' | 'meta-attribute' | 'text',
  tag: string,
  help: string,
): ShellCommand {
  const [action, , pairValue] = PAIR_ARGUMENTS;
  return defineShellCommand({
    names,
    help,
    arguments: [RESOURCE, action, { name: 'NAME', kind }, pairValue],
    run: (shell, { resource: id, action: verb, name, value }) => {
      const change = (to: string | null): Promise<ShellExitCode> =>
        changePair(shell, (cib) => setResourcePair(cib, id, tag, { name, value: to }));
      switch (verb) {
        case 'set': {
          if (value === undefined) return reportShellError(shell, 'expected set NAME VALUE');
          // An invalid check would silently leave the service without one.
          const check = kind === 'meta-attribute' && name === 'service-check' && parseCheck(value);
          if (check !== false && !check.ok)
            return reportShellError(shell, `${name}: ${check.fault}`);
          return change(value);
        }
        case 'delete':
          return change(null);
        case 'show':
          return showPair(shell, id, tag, name);
      }
    },
  });
}

/** A meta-attribute such as `allow-migrate` can add operations, so the warnings of a commit apply. */
async function changePair(
  shell: CrmShell,
  edit: Parameters<typeof changeCib>[1],
): Promise<ShellExitCode> {
  const { printResourceWarnings } = await import('../../core/draft/resource-warnings.ts');
  return changeCib(shell, edit, async (_, draft) => {
    await printResourceWarnings(shell, draft.cib, draft.before);
    return confirmDraftEffects(shell, draft);
  });
}

async function showPair(
  shell: CrmShell,
  id: string,
  tag: string,
  name: string,
): Promise<ShellExitCode> {
  const read = await fetchCib(shell);
  if (!read.ok) return reportShellDaemonFault(shell, read.fault);
  const found = requireResource(read.value.cib, id);
  if (!found.ok) return reportShellError(shell, found.fault, 105);
  const shown = nvpairValue(found.value, tag, name);
  if (shown === undefined) return reportShellError(shell, `${name} is not set for ${id}`, 105);
  const isRelevant = (each: string): boolean => each === name;
  const privateNames = await fetchPrivateNames(shell, [read.value.cib], { isRelevant });
  shell.io.out(`${maskSecretValue(name, shown, privateNames)}\n`);
  return SHELL_EXIT_OK;
}
