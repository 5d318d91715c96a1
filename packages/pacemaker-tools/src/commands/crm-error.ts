/** `crm_error`: describes result codes. */
import { newXmlElement } from '@holdfast/cib';
import type { ToolCall, ToolResult } from '../call.ts';
import { CRM_EXIT, EXIT_CODE_TEXTS, type ResultCodeText } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { OUTPUT_OPTIONS } from '../output.ts';
import { xmlResult } from '../pacemaker-result.ts';
import { LEGACY_CODE_TEXTS, RETURN_CODE_TEXTS } from '../return-codes.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const OPTIONS = {
  name: { spelled: '-n --name', help: 'also show the symbolic name' },
  list: { spelled: '-l --list', help: 'list all codes; the default without a code' },
  exit: { spelled: '-X --exit', help: 'describe exit codes instead of legacy return codes' },
  rc: { spelled: '-r --rc', help: 'describe standard return codes instead of legacy ones' },
  ...OUTPUT_OPTIONS,
} as const;

const TABLES = { exit: EXIT_CODE_TEXTS, rc: RETURN_CODE_TEXTS, legacy: LEGACY_CODE_TEXTS };

export const crmError = defineTool({
  summary: 'describe the result codes of Pacemaker',
  operands: '[--] [CODE…]',
  options: OPTIONS,
  *run(call, options) {
    // This command makes no requests.
    yield* [];
    return describeCodes(call, options);
  },
});

function describeCodes(call: ToolCall, options: ToolOptions<keyof typeof OPTIONS>): ToolResult {
  const invalid = options.words.find((word) => !/^[+-]?\d{1,9}$/.test(word));
  if (invalid !== undefined)
    return toolFailure(call, CRM_EXIT.usage, `"${invalid}" is not a valid code; use an integer`);
  const kind = options.last('exit', 'rc') ?? 'legacy';
  const isList = options.has('list') || options.words.length === 0;
  const hasNames = options.has('name');
  const rows = isList ? TABLES[kind] : options.words.map((word) => lookUp(kind, Number(word)));
  if (options.text('output') === 'xml')
    return xmlResult(
      call,
      rows.map(([code, name, description]) =>
        newXmlElement('result-code', { code: `${code}`, ...(hasNames && { name }), description }),
      ),
    );
  const lines = rows.map(([code, name, description]) =>
    isList
      ? `${String(code).padStart(5)}: ${hasNames ? `${name.padEnd(26)}  ` : ''}${description}\n`
      : `${hasNames ? `${name} - ` : ''}${description}\n`,
  );
  return toolSuccess(lines.join(''));
}

function lookUp(kind: keyof typeof TABLES, code: number): ResultCodeText {
  const key = kind === 'legacy' ? Math.abs(code) : code;
  const found = TABLES[kind].find(([each]) => each === key);
  if (found !== undefined) return [code, found[1], found[2]];
  if (kind === 'exit') return [code, 'CRM_EX_UNKNOWN', 'Unknown exit status'];
  return [code, 'Unknown', key < 0 ? 'Error' : `Unknown error ${key}`];
}
