/** `crm_verify`: reports all problems in a configuration (C5.8.10). */
import { fail, ok, type Result } from '@holdfast/base';
import { type CibFault, describeCibFault, formatXml, type XmlElement } from '@holdfast/cib';
import { cibFaultsWithArbitrator, verifyCibWithFencing } from '@holdfast/fencing';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import { xmlResult } from '../pacemaker-result.ts';
import { OUTPUT_OPTIONS } from '../output.ts';
import { defineTool, toolFailure } from '../tool.ts';
import { readXmlInput, XML_INPUT_OPTIONS } from '../cib/xml-input.ts';

const OPTIONS = {
  live: { spelled: '-L --live-check', help: 'check the live configuration' },
  ...XML_INPUT_OPTIONS,
  save: { spelled: '-S --save-xml', value: 'FILE', help: 'save the checked XML to a file' },
  verbose: { spelled: '-V --verbose', help: 'also show warnings' },
  quiet: { spelled: '-q --quiet', help: 'print nothing; only set the exit code' },
  ...OUTPUT_OPTIONS,
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;

export const crmVerify = defineTool({
  summary: 'check a configuration',
  options: OPTIONS,
  isLong: () => true,
  *run(call, options) {
    const cib = yield* readChecked(call, options);
    if (!cib.ok) return cib.fault;
    const path = options.text('save');
    if (path !== undefined) {
      const written = yield* ask('file.write', { path, content: formatXml(cib.value) });
      if (!written.ok) return toolFailure(call, CRM_EXIT.ioError, `${path}: ${written.fault}`);
    }
    const status = isLive(options) ? yield* ask('cluster.status', {}) : undefined;
    const hasArbitrator = status?.ok === true && status.value.quorum.device !== null;
    return report(
      call,
      options,
      cibFaultsWithArbitrator(verifyCibWithFencing(cib.value), hasArbitrator),
    );
  },
});

function isLive(options: Options): boolean {
  return options.last('live', 'text', 'file', 'pipe') === 'live';
}

function* readChecked(call: ToolCall, options: Options): ToolSteps<Result<XmlElement, ToolResult>> {
  if (isLive(options)) {
    const read = yield* readToolCib(call);
    return read.ok ? ok(read.value.root) : read;
  }
  const data = yield* readXmlInput(options);
  if (data === undefined) {
    return fail(
      toolFailure(call, CRM_EXIT.error, 'specify what to check, such as crm_verify --live-check'),
    );
  }
  if (!data.ok) return fail({ ...data.fault, code: CRM_EXIT.error });
  if (data.value.name === 'cib') return data;
  const words = `only complete configurations can be checked: the root element is <${data.value.name}>, expected <cib>`;
  return fail(toolFailure(call, CRM_EXIT.protocol, words));
}

/** Reports the problems. Only errors cause a failure, because a configuration with warnings may be intentional. */
function report(call: ToolCall, options: Options, faults: readonly CibFault[]): ToolResult {
  const errors = faults.filter(({ severity }) => severity === 'error');
  const code = errors.length === 0 ? CRM_EXIT.ok : CRM_EXIT.configuration;
  if (options.has('quiet')) return { code, stdout: '', stderr: '' };
  const shown = options.has('verbose') ? faults : errors;
  const lines = shown.map((fault) => `${fault.severity}: ${describeCibFault(fault)}`);
  if (options.text('output') === 'xml') return xmlResult(call, [], { code, errors: lines });
  const end =
    errors.length === 0 ? [] : ['crm_verify: Errors found during check: config not valid'];
  return { code, stdout: '', stderr: [...lines, ...end].map((line) => `${line}\n`).join('') };
}
