/** `crm_report`: translates its options to those of `crm report`. */
import { ask } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, PACEMAKER_VERSION, toolFailure, toolSuccess } from '../tool.ts';

const LOGS = "the report always contains Holdfast's logs and the journal, without analysis";
const SSH = "the other nodes are reached with the cluster's own SSH settings";
const CTS = "Holdfast does not use Pacemaker's test suite";

const OPTIONS = {
  from: {
    spelled: '-f --from',
    value: 'TIME',
    help: 'start of the logs; default: 12 hours before the end',
  },
  to: { spelled: '-t --to', value: 'TIME', help: 'end of the logs; default: now' },
  nodes: { spelled: '-n --nodes', value: 'NODES', help: 'collect from this node and these others' },
  single: { spelled: '-S --single-node', help: 'collect from this node only' },
  sos: { spelled: '--sos-mode', help: 'same as --single-node' },
  directory: { spelled: '-d --as-directory', help: 'write the directory DEST, not DEST.tar.gz' },
  dest: { spelled: '--dest', value: 'DEST', help: 'the name of the report' },
  mask: { spelled: '-p', value: 'PATTERN', help: 'only passw.*, which is always masked' },
  cluster: { spelled: '-c --cluster', value: 'TYPE', help: 'only corosync' },
  corosync: { spelled: '-C --corosync', help: 'the cluster type is always corosync' },
  features: { spelled: '--features', help: 'show the version and the features' },
  version: { spelled: '-v --version', help: 'show the version' },
  noLogs: { spelled: '-M', refusal: LOGS },
  logfile: { spelled: '-l --logfile', value: 'FILE', refusal: LOGS },
  analyze: { spelled: '-L', value: 'PATTERN', refusal: LOGS },
  depth: { spelled: '-D --max-depth', value: 'DEPTH', refusal: LOGS },
  user: { spelled: '-u --user', value: 'USER', refusal: SSH },
  rsh: { spelled: '-e --rsh', value: 'COMMAND', refusal: SSH },
  cts: { spelled: '-T --cts', value: 'TEST', refusal: CTS },
  ctsLog: { spelled: '--cts-log', value: 'FILE', refusal: CTS },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

export const crmReport = defineTool({
  summary: 'collect the logs, configuration and state of all nodes, without secrets',
  operands: '[DEST]',
  options: OPTIONS,
  isLocal: () => true,
  *run(call, options) {
    if (options.has('features')) return toolSuccess(`${PACEMAKER_VERSION}: cibsecrets systemd\n`);
    const pattern = valuesOf(options, 'mask').find((each) => each !== 'passw.*');
    if (pattern !== undefined) {
      const message = `-p ${pattern} is not supported: passwords and keys are always masked; to mask another parameter, store it with cibsecret`;
      return toolFailure(call, CRM_EXIT.unsupported, message);
    }
    const type = options.text('cluster') ?? 'corosync';
    if (type !== 'corosync')
      return toolFailure(call, CRM_EXIT.usage, `--cluster must be corosync, not ${type}`);
    const [dest, extra] = [...valuesOf(options, 'dest'), ...options.words];
    if (extra !== undefined) {
      const message = `"${dest ?? ''}" and "${extra}" are both destinations; quote a time that contains a space`;
      return toolFailure(call, CRM_EXIT.usage, message);
    }
    return yield* ask('shell.run', { words: ['report', ...reportArguments(options, dest)] });
  },
});

function valuesOf({ given }: Options, option: keyof typeof OPTIONS): readonly string[] {
  return given.flatMap(({ name, value = '' }) => (name === option ? [value] : []));
}

function reportArguments(options: Options, dest: string | undefined): readonly string[] {
  const words: string[] = [];
  for (const name of ['from', 'to'] as const) {
    const time = options.text(name);
    if (time !== undefined) words.push(`--${name}`, shellTime(time));
  }
  if (options.has('nodes')) words.push('--nodes', valuesOf(options, 'nodes').join(' '));
  if (options.has('single') || options.has('sos')) words.push('--single-node');
  if (options.has('directory')) words.push('--directory');
  if (dest === undefined) return words;
  const path = dest.startsWith('-') ? `./${dest}` : dest;
  const isDirectory = options.has('directory') || /(^|\/)\.{0,2}$/.test(path);
  return [...words, isDirectory ? path : path.replace(/(\.tar\.gz)?$/, '.tar.gz')];
}

/** The original accepts `now`, and fields without leading zeros, as in `2026-1-5 9:3:0`. */
function shellTime(time: string): string {
  return time === 'now' ? '0s' : time.replace(/(?<=[-:])\d\b|(?<![\d.])\d(?=:)/g, '0$&');
}
