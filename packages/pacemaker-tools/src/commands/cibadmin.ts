/** `cibadmin`: queries and changes the CIB as XML (C8.3). */
import {
  cibDigest,
  cibFileDigest,
  type CibOperation,
  type CibScope,
  emptyCib,
  formatXml,
  queryCib,
  queryCibPaths,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { runCibadminOperation, cibadminFailure, upgradeCibSchema } from '../cib/operations.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { isCibMember } from '../nodes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';
import { readXmlInput, XML_INPUT_OPTIONS } from '../cib/xml-input.ts';

const AS_USER = 'run cibadmin as the user whose ACLs should apply';

const OPTIONS = {
  query: { spelled: '-Q --query', help: 'show the CIB, or a part of it' },
  create: { spelled: '-C --create', help: 'add an object that does not exist yet' },
  modify: { spelled: '-M --modify', help: 'modify or extend an existing object' },
  replace: { spelled: '-R --replace', help: 'replace the object that has the same ID' },
  delete: { spelled: '-D --delete', help: 'remove the first object that matches the XML' },
  deleteAll: { spelled: '-d --delete-all', help: 'with --xpath: remove all matches' },
  patch: { spelled: '-P --patch', help: 'apply a patch created by crm_diff' },
  erase: { spelled: '-E --erase', help: 'remove the whole configuration' },
  bump: { spelled: '-B --bump', help: 'increment the epoch' },
  upgrade: { spelled: '-u --upgrade', help: 'raise validate-with to the current schema' },
  empty: { spelled: '-a --empty', value: '[SCHEMA]', help: 'show an empty CIB' },
  digest: { spelled: '-5 --md5-sum', help: 'calculate the on-disk digest of the XML' },
  versionedDigest: {
    spelled: '-6 --md5-sum-versioned',
    help: 'calculate the on-the-wire digest of the XML',
  },
  ...XML_INPUT_OPTIONS,
  scope: { spelled: '-o --scope', value: 'SECTION', help: 'limit the operation to this section' },
  xpath: {
    spelled: '-A --xpath',
    value: 'XPATH',
    help: 'limit the operation to the XPath matches',
  },
  nodePath: {
    spelled: '-e --node-path',
    help: 'with --query --xpath: show the paths of the matches',
  },
  bare: { spelled: '-n --no-children', help: 'omit child elements' },
  mayCreate: {
    spelled: '-c --allow-create',
    help: 'with --modify: create the object if it does not exist',
  },
  force: { spelled: '-f --force', help: 'confirm an irreversible operation' },
  user: { spelled: '-U --user', value: 'USER', refusal: AS_USER },
  access: { spelled: '-S --show-access', value: '[HOW]', refusal: AS_USER },
  timeout: { spelled: '-t --timeout', value: 'SECONDS', help: 'stop waiting after this time' },
  local: { spelled: '-l --local', help: "a query always reads this node's copy" },
  sync: { spelled: '-s --sync-call', help: 'a change always waits until it is committed' },
  node: {
    spelled: '-N --node',
    value: 'NODE',
    help: 'fail unless this node is a member; all members have the same CIB',
  },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

const CHANGES = ['create', 'modify', 'replace', 'delete', 'deleteAll', 'patch'] as const;
const OTHERS = ['query', 'erase', 'bump', 'upgrade', 'empty', 'digest', 'versionedDigest'] as const;

/** Commands that require XML input or a scope. */
type Change = (typeof CHANGES)[number];
type Command = Change | (typeof OTHERS)[number];

function isChange(command: Command): command is Change {
  return CHANGES.some((each) => each === command);
}

/** Agents read the node states and the version in this way. It takes at most one pass over the CIB. */
function listsByName(options: Options): boolean {
  const isQuery = options.last(...CHANGES, ...OTHERS) === 'query';
  return isQuery && options.has('bare') && /^\/\/?\w+$/.test(options.text('xpath') ?? '');
}

/** A patch of this length has at most about 100 changes, and its paths are not XPath expressions. */
const SHORT_PATCH_LENGTH_MAX = 4096;

/** A promotion changes its data record in this way, and must not wait for the start of a thread. */
function hasShortInput(options: Options): boolean {
  const text = options.last('text', 'file', 'pipe') === 'text' ? options.text('text') : undefined;
  return text !== undefined && text !== '-' && text.length <= SHORT_PATCH_LENGTH_MAX;
}

export const cibadmin = defineTool({
  summary: "query and change the cluster's configuration in XML",
  options: OPTIONS,
  isLong: (options) =>
    (options.has('patch') && !hasShortInput(options)) ||
    (options.has('xpath') && !listsByName(options)),
  timeLimit: (options) => options.text('timeout'),
  *run(call, options) {
    const [word] = options.words;
    if (word !== undefined)
      return toolFailure(call, CRM_EXIT.usage, `unexpected argument "${word}"`);
    const absent = yield* absentNodeFailure(call, options.text('node'));
    if (absent !== undefined) return absent;
    const command = options.last(...CHANGES, ...OTHERS);
    if (command === undefined) {
      return toolFailure(call, CRM_EXIT.usage, 'specify a command, such as cibadmin --query');
    }
    return yield* runCommand(call, options, command);
  },
});

function* absentNodeFailure(
  call: ToolCall,
  name: string | undefined,
): ToolSteps<ToolResult | undefined> {
  if (name === undefined) return undefined;
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  if (isCibMember(read.value.cib, name)) return undefined;
  return toolFailure(call, CRM_EXIT.noHost, `${name} is not a member of the cluster`);
}

const DANGEROUS: ReadonlySet<Command> = new Set(['erase', 'deleteAll', 'upgrade']);

function* runCommand(call: ToolCall, options: Options, command: Command): ToolSteps<ToolResult> {
  if (DANGEROUS.has(command) && !options.has('force')) {
    const words = `--${OPTIONS[command].spelled.split('--')[1] ?? ''} makes extensive changes: repeat the command with --force`;
    return toolFailure(call, CRM_EXIT.unsafe, words);
  }
  if (isChange(command))
    return yield* change({ ...call, isForced: options.has('force') }, options, command);
  switch (command) {
    case 'query':
      return yield* query(call, options);
    case 'empty':
      return toolSuccess(formatXml(emptyOf(options.text('empty'))));
    case 'upgrade':
      return yield* upgradeCibSchema(call);
    case 'digest':
    case 'versionedDigest':
      return yield* digest(call, options, command);
    case 'erase':
    case 'bump':
      return yield* runCibadminOperation(call, { kind: command });
  }
}

function emptyOf(schema: string | undefined): XmlElement {
  const attributes = schema === undefined ? {} : { 'validate-with': schema };
  return withAttributes(emptyCib(), { epoch: '1', ...attributes });
}

function scopeOf(options: Options): CibScope {
  if (options.last('xpath', 'scope') === 'xpath')
    return { kind: 'xpath', expression: options.text('xpath') ?? '' };
  return { kind: 'section', name: options.text('scope') ?? 'cib' };
}

function* query(call: ToolCall, options: Options): ToolSteps<ToolResult> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  const { root } = read.value;
  const scope = scopeOf(options);
  if (options.has('nodePath') && scope.kind === 'xpath') {
    const paths = queryCibPaths(root, scope.expression);
    if (!paths.ok) return cibadminFailure({ kind: 'query' }, paths.fault);
    return toolSuccess(paths.value.map((path) => `${path}\n`).join(''));
  }
  const found = queryCib(root, scope, { isBare: options.has('bare') });
  if (!found.ok) return cibadminFailure({ kind: 'query' }, found.fault);
  return toolSuccess(formatXml(found.value));
}

/** Prints a digest. The label goes to standard error, so that standard output contains only the digest. */
function* digest(
  call: ToolCall,
  options: Options,
  command: 'digest' | 'versionedDigest',
): ToolSteps<ToolResult> {
  const data = yield* readXmlInput(options);
  if (data === undefined) {
    return toolFailure(
      call,
      CRM_EXIT.usage,
      'specify the XML with --xml-text, --xml-file or --xml-pipe',
    );
  }
  if (!data.ok) return data.fault;
  if (command === 'digest') {
    return { code: 0, stdout: `${cibFileDigest(data.value)}\n`, stderr: 'Digest: ' };
  }
  const version = data.value.attributes['crm_feature_set'] ?? 'none';
  const stderr = `Versioned (${version}) digest: `;
  return { code: 0, stdout: `${cibDigest(data.value)}\n`, stderr };
}

function* change(call: ToolCall, options: Options, command: Change): ToolSteps<ToolResult> {
  const data = yield* readXmlInput(options);
  if (data?.ok === false) return data.fault;
  const operation = operationOf(command, options, data?.value);
  if (operation === undefined) {
    return cibadminFailure({ kind: 'modify' }, { kind: 'no-data', operation: `--${command}` });
  }
  return yield* runCibadminOperation(call, operation);
}

/** Returns the operation for a command, or undefined if it requires XML and none was given. */
function operationOf(
  command: Change,
  options: Options,
  data: XmlElement | undefined,
): CibOperation | undefined {
  const scope = scopeOf(options);
  if (command === 'delete') return { kind: 'delete', scope, data };
  if (command === 'deleteAll') return { kind: 'delete-all', scope, data };
  if (data === undefined) return undefined;
  switch (command) {
    case 'modify':
      return { kind: 'modify', scope, data, mayCreate: options.has('mayCreate') };
    case 'patch':
      return { kind: 'patch', diff: data };
    case 'create':
    case 'replace':
      return { kind: command, scope, data };
  }
}
