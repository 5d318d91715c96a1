/** `stonith_admin`: fence devices, manual fencing and the fencing history (C5.8.8). */
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { stonithAdminConfirm, stonithAdminFence } from '../fence-commands.ts';
import { stonithAdminHistory, stonithAdminLastFenced } from '../fence-history.ts';
import {
  stonithAdminMetadata,
  stonithAdminQueryDevice,
  stonithAdminListTargets,
  stonithAdminListDevices,
  stonithAdminListInstalled,
} from '../fence-devices.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure } from '../tool.ts';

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
  agent: { spelled: '-a --agent', value: 'AGENT', help: 'fence agent for --metadata' },
  quiet: { spelled: '-q --quiet', help: 'with --history: print only the timestamps' },
  verbose: {
    spelled: '-V --verbose',
    help: 'with --history: include failed and pending operations',
  },
  output: { spelled: '--output-as', value: 'FORMAT', help: 'text or xml' },
  timeout: {
    spelled: '-t --timeout',
    value: 'SECONDS',
    help: "ignored; each device's own timeout applies",
  },
  delay: {
    spelled: '-y --delay',
    value: 'SECONDS',
    help: "ignored; each device's own delay applies",
  },
  tag: { spelled: '-T --tag', value: 'TEXT', help: 'identify the requester in the history' },
  cleanup: { spelled: '-c --cleanup' },
  broadcast: { spelled: '-b --broadcast' },
  register: { spelled: '-R --register', value: 'DEVICE' },
  deregister: { spelled: '-D --deregister', value: 'DEVICE' },
  registerLevel: { spelled: '-r --register-level', value: 'TARGET' },
  deregisterLevel: { spelled: '-d --deregister-level', value: 'TARGET' },
  validate: { spelled: '-K --validate' },
  option: { spelled: '-o --option', value: 'PARAM' },
  envOption: { spelled: '-e --env-option', value: 'PARAM' },
  device: { spelled: '-v --device', value: 'DEVICE' },
  index: { spelled: '-i --index', value: 'LEVEL' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

const FENCES = { fence: 'off', reboot: 'reboot', unfence: 'on' } as const;
const QUESTIONS = [
  'list',
  'registered',
  'installed',
  'targets',
  'metadata',
  'query',
  'history',
  'last',
  'confirm',
] as const;
/** Options that Pacemaker provides for running its fencer without a cluster. */
const DEFINITIONS = [
  'register',
  'deregister',
  'registerLevel',
  'deregisterLevel',
  'validate',
] as const;

export const stonithAdmin = defineTool({
  summary: 'query fence devices, and fence nodes',
  options: OPTIONS,
  *run(call, options) {
    const definition = options.last(...DEFINITIONS);
    if (definition !== undefined) return toolFailure(call, CRM_EXIT.unsupported, ELSEWHERE);
    const fence = options.last('fence', 'reboot', 'unfence');
    if (fence !== undefined) {
      return yield* stonithAdminFence(call, {
        node: options.text(fence) ?? '',
        action: FENCES[fence],
        tolerance: options.text('tolerance'),
        tag: options.text('tag'),
      });
    }
    const command = options.last(...QUESTIONS);
    if (command === undefined) {
      return toolFailure(
        call,
        CRM_EXIT.usage,
        'specify a command, such as stonith_admin --list-registered',
      );
    }
    return yield* answer(call, options, { command, subject: options.text(command) ?? '' });
  },
});

type Question = {
  readonly command: (typeof QUESTIONS)[number];
  readonly subject: string;
};

function* answer(
  call: ToolCall,
  options: Options,
  { command, subject }: Question,
): ToolSteps<ToolResult> {
  const isXml = options.text('output') === 'xml';
  switch (command) {
    case 'list':
      return yield* stonithAdminListDevices(call, subject, isXml);
    case 'registered':
      return yield* stonithAdminListDevices(call, undefined, isXml);
    case 'installed':
      return yield* stonithAdminListInstalled(call, isXml);
    case 'targets':
      return yield* stonithAdminListTargets(call, subject, isXml);
    case 'metadata':
      return yield* stonithAdminMetadata(call, options.text('agent'));
    case 'query':
      return yield* stonithAdminQueryDevice(call, subject);
    case 'history':
      return yield* stonithAdminHistory(call, {
        node: subject,
        isEvery: options.has('verbose'),
        isQuiet: options.has('quiet'),
      });
    case 'last':
      return yield* stonithAdminLastFenced(call, subject);
    case 'confirm':
      return yield* stonithAdminConfirm(call, subject);
  }
}

const ELSEWHERE =
  'fence devices and levels are defined and validated in the cluster configuration; use crm configure primitive … stonith:… or crm configure fencing_topology';
