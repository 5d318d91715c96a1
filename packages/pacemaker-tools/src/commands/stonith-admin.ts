/** `stonith_admin`: fence devices, manual fencing and the fencing history (C5.8.8). */
import { fail, ok, type Result } from '@holdfast/base';
import { stonithAdminValidate } from '../agent-validation.ts';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { fenceTimeLimit, stonithAdminConfirm, stonithAdminFence } from '../fence/commands.ts';
import {
  stonithAdminCleanup,
  stonithAdminHistory,
  stonithAdminHosts,
  stonithAdminLastFenced,
} from '../fence/history.ts';
import {
  stonithAdminMetadata,
  stonithAdminQueryDevice,
  stonithAdminListTargets,
  stonithAdminListDevices,
  stonithAdminListInstalled,
} from '../fence/devices.ts';
import type { ToolOptions } from '../options.ts';
import { OUTPUT_OPTIONS } from '../output.ts';
import { defineTool, toolFailure } from '../tool.ts';

const IN_CONFIGURATION =
  'fence devices and levels are defined in the cluster configuration; use crm configure primitive … stonith:… or crm configure fencing_topology';

const NO_HTML = 'this command has no HTML format';

const OPTIONS = {
  list: { spelled: '-l --list', value: 'NODE', help: 'list the devices that can fence this node' },
  registered: { spelled: '-L --list-registered', help: 'list all fence devices' },
  installed: {
    spelled: '-I --list-installed',
    help: 'list the fence agents installed on this node',
  },
  targets: {
    spelled: '-s --list-targets',
    value: 'DEVICE',
    help: 'list the nodes that this device can fence',
  },
  metadata: { spelled: '-M --metadata', help: "show an agent's metadata; requires --agent" },
  query: { spelled: '-Q --query', value: 'DEVICE', help: 'check whether this device responds' },
  history: {
    spelled: '-H --history',
    value: 'NODE',
    help: "show the fencing history of a node, or of all nodes ('*')",
  },
  last: { spelled: '-h --last', value: 'NODE', help: 'show when this node was last fenced' },
  hosts: {
    spelled: '--stopped-hosts',
    help: 'show as JSON which hosts fencing has stopped (Holdfast only)',
  },
  fence: { spelled: '-F --fence', value: 'NODE', help: 'power a node off' },
  reboot: { spelled: '-B --reboot', value: 'NODE', help: 'power-cycle a node' },
  unfence: { spelled: '-U --unfence', value: 'NODE', help: 'power a node on' },
  confirm: {
    spelled: '-C --confirm',
    value: 'NODE',
    help: 'confirm that you have verified that a node is off',
  },
  tolerance: {
    spelled: '--tolerance',
    value: 'TIME',
    help: 'do nothing if the same action succeeded within this time',
  },
  agent: {
    spelled: '-a --agent',
    value: 'AGENT',
    help: 'fence agent for --metadata or --validate',
  },
  quiet: { spelled: '-q --quiet', help: 'with --history: print only the timestamps' },
  verbose: {
    spelled: '-V --verbose',
    help: 'with --history: include failed and pending operations',
  },
  timeout: {
    spelled: '-t --timeout',
    value: 'SECONDS',
    help: 'stop waiting after this time; fencing continues',
  },
  delay: { spelled: '-y --delay', value: 'SECONDS', help: 'wait before requesting the fencing' },
  tag: { spelled: '-T --tag', value: 'TEXT', help: 'identify the requester in the history' },
  byId: { spelled: '-n --as-node-id', help: 'the node is given by its ID' },
  cleanup: { spelled: '-c --cleanup', help: 'with --history: clear the finished operations' },
  broadcast: { spelled: '-b --broadcast', help: 'all members always share one history' },
  validate: { spelled: '-K --validate', help: 'validate parameters; requires --agent' },
  option: { spelled: '-o --option', value: 'NAME=VALUE', help: 'a parameter for --validate' },
  envOption: {
    spelled: '-e --env-option',
    value: 'NAME',
    help: 'a parameter for --validate, from the variable OCF_RESKEY_NAME',
  },
  ...OUTPUT_OPTIONS,
  cgi: { spelled: '--html-cgi', refusal: NO_HTML },
  stylesheet: { spelled: '--html-stylesheet', value: 'URL', refusal: NO_HTML },
  title: { spelled: '--html-title', value: 'TITLE', refusal: NO_HTML },
  register: { spelled: '-R --register', value: 'DEVICE', refusal: IN_CONFIGURATION },
  deregister: { spelled: '-D --deregister', value: 'DEVICE', refusal: IN_CONFIGURATION },
  registerLevel: { spelled: '-r --register-level', value: 'TARGET', refusal: IN_CONFIGURATION },
  deregisterLevel: { spelled: '-d --deregister-level', value: 'TARGET', refusal: IN_CONFIGURATION },
  device: { spelled: '-v --device', value: 'DEVICE', qualifies: '--register-level' },
  index: { spelled: '-i --index', value: 'LEVEL', qualifies: '--register-level' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

/** A command. `subject` is the argument of the command's own option. */
type Command = (call: ToolCall, options: Options, subject: string) => ToolSteps<ToolResult>;

const isXml = (options: Options): boolean => options.text('output') === 'xml';

const fenceCommand =
  (action: 'off' | 'reboot' | 'on'): Command =>
  (call, options, node) =>
    stonithAdminFence(call, {
      ...{ node, action, tag: options.text('tag') },
      ...{ tolerance: options.text('tolerance'), delay: options.text('delay') },
    });

const COMMANDS = {
  fence: fenceCommand('off'),
  reboot: fenceCommand('reboot'),
  unfence: fenceCommand('on'),
  confirm: (call, _options, node) => stonithAdminConfirm(call, node),
  list: (call, options, node) => stonithAdminListDevices(call, node, isXml(options)),
  registered: (call, options) => stonithAdminListDevices(call, undefined, isXml(options)),
  installed: (call, options) => stonithAdminListInstalled(call, isXml(options)),
  targets: (call, options, device) => stonithAdminListTargets(call, device, isXml(options)),
  metadata: (call, options) => stonithAdminMetadata(call, options.text('agent'), isXml(options)),
  query: (call, _options, device) => stonithAdminQueryDevice(call, device),
  last: (call, options, node) => stonithAdminLastFenced(call, node, isXml(options)),
  hosts: (call) => stonithAdminHosts(call),
  validate: (call, options) => stonithAdminValidate(call, options),
  history: (call, options, node) =>
    options.has('cleanup')
      ? stonithAdminCleanup(call, node)
      : stonithAdminHistory(call, {
          ...{ node, isXml: isXml(options) },
          ...{ isEvery: options.has('verbose'), isQuiet: options.has('quiet') },
        }),
} as const satisfies Partial<Record<keyof typeof OPTIONS, Command>>;

const commandNames = Object.keys(COMMANDS) as (keyof typeof COMMANDS)[];

export const stonithAdmin = defineTool({
  summary: 'query fence devices, and fence nodes',
  options: OPTIONS,
  isLocal: (options) => options.last(...commandNames) === 'validate',
  timeLimit: (options) => fenceTimeLimit(options.text('timeout'), options.text('delay')),
  *run(call, options) {
    const name = options.last(...commandNames);
    if (name === undefined)
      return toolFailure(
        call,
        CRM_EXIT.usage,
        'specify a command, such as stonith_admin --list-registered',
      );
    // With another command, --cleanup has no effect in Pacemaker either.
    const isUnused = options.has('cleanup') && name !== 'history';
    const given = options.text(name) ?? '';
    const subject = options.has('byId') ? yield* nodeNameOfId(call, given) : ok(given);
    const command: Command = COMMANDS[name];
    const result = subject.ok ? yield* command(call, options, subject.value) : subject.fault;
    const warning = isUnused
      ? `${call.program}: warning: --cleanup applies only to --history\n`
      : '';
    return { ...result, stderr: warning + result.stderr };
  },
});

function* nodeNameOfId(call: ToolCall, id: string): ToolSteps<Result<string, ToolResult>> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read;
  const node = read.value.cib.configuration.nodes.find((each) => each.id === id);
  return node
    ? ok(node.name)
    : fail(toolFailure(call, CRM_EXIT.noSuch, `no node has the ID ${id}`));
}
