/** `crm_diff`: creates or applies a patch between two CIBs (C5.8.10, C8.4). */
import { fail, ok, type Result } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import {
  applyCibDiff,
  describeCibOperationFault,
  describeCibReadFault,
  formatXml,
  parseXml,
  writeCibDiff,
  type XmlElement,
} from '@holdfast/cib';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';
import { readInputFile } from '../cib/xml-input.ts';

const OPTIONS = {
  original: { spelled: '-o --original', value: 'FILE', help: 'the old CIB' },
  originalText: {
    spelled: '-O --original-string',
    value: 'XML',
    help: 'the old CIB, as a string',
  },
  new: { spelled: '-n --new', value: 'FILE', help: 'the new CIB' },
  newText: { spelled: '-N --new-string', value: 'XML', help: 'the new CIB, as a string' },
  patch: { spelled: '-p --patch', value: 'FILE', help: 'apply this patch to the old CIB' },
  cib: {
    spelled: '-c --cib',
    help: 'include the versions in the patch (default), unless -u is given',
  },
  stdin: { spelled: '-s --stdin', help: 'read unspecified input from standard input' },
  noVersion: { spelled: '-u --no-version', help: 'create a patch that applies to any version' },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

export const crmDiff = defineTool({
  summary: 'compare two configurations, or apply a patch',
  options: OPTIONS,
  isLong: () => true,
  *run(call, options) {
    const before = yield* readPart(call, options, ['original', 'originalText']);
    if (!before.ok) return before.fault;
    const after = yield* readPart(call, options, ['new', 'newText', 'patch']);
    if (!after.ok) return after.fault;
    if (options.last('new', 'newText', 'patch') === 'patch')
      return patched(call, before.value, after.value);
    if (before.value.name !== after.value.name) {
      const words = `<${before.value.name}> and <${after.value.name}> cannot be compared`;
      return toolFailure(call, CRM_EXIT.dataError, words);
    }
    const withVersion = !options.has('noVersion');
    const diff = writeCibDiff(before.value, after.value, { withVersion });
    if (diff === undefined) return toolSuccess('');
    return { code: CRM_EXIT.error, stdout: formatXml(diff), stderr: '' };
  },
});

function patched(call: ToolCall, cib: XmlElement, diff: XmlElement): ToolResult {
  const applied = applyCibDiff(cib, diff);
  if (applied.ok) return toolSuccess(formatXml(applied.value));
  const { fault } = applied;
  const code = fault.kind === 'older-version' ? CRM_EXIT.old : CRM_EXIT.error;
  return toolFailure(call, code, describeCibOperationFault(fault));
}

function* readPartText(
  options: Options,
  names: readonly (keyof typeof OPTIONS)[],
): ToolSteps<Result<string, string>> {
  const name = options.last(...names);
  const given = name === undefined ? undefined : options.text(name);
  if (given === undefined || name === undefined) {
    if (!options.has('stdin')) return fail(`no input given; specify it with --${names[0] ?? ''}`);
    return decodeTextFile(yield* ask('input.read', {}));
  }
  if (name.endsWith('Text')) return ok(given);
  const file = yield* readInputFile(given);
  return file.ok ? decodeTextFile(file.value) : fail(`could not read ${given}: ${file.fault}`);
}

function* readPart(
  call: ToolCall,
  options: Options,
  names: readonly (keyof typeof OPTIONS)[],
): ToolSteps<Result<XmlElement, ToolResult>> {
  const which = names[0] === 'original' ? 'first' : 'second';
  const refused = (why: string): Result<never, ToolResult> => {
    const stderr = `Could not parse the ${which} XML fragment\n${call.program}: ${why}\n`;
    return fail({ code: CRM_EXIT.dataError, stdout: '', stderr });
  };
  const text = yield* readPartText(options, names);
  if (!text.ok) return refused(text.fault);
  const parsed = parseXml(text.value);
  if (parsed.ok) return ok(parsed.value);
  return refused(describeCibReadFault({ kind: 'not-xml', ...parsed.fault }));
}
