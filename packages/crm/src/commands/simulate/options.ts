/** Parses the arguments of `crm simulate`: the input CIB, the time, the injected events and the output format. */
import { fail, ok, type Result } from '@holdfast/base';
import { parseBoolean } from '@holdfast/cib';
import {
  describeWhatIfSimulationFault,
  type WhatIfInjection,
  type WhatIfOperationResult,
  parseWhatIfOperationResult,
} from '@holdfast/scheduler';

const FORMATS = ['summary', 'dot', 'scores', 'graph', 'json'] as const;
type Format = (typeof FORMATS)[number];

export type ShellSimulateOptions = {
  /** Input file: `-` for standard input, or undefined for the live cluster. */
  readonly file: string | undefined;
  readonly date: string | undefined;
  readonly format: Format;
  readonly injections: readonly WhatIfInjection[];
  readonly failing: readonly WhatIfOperationResult[];
  readonly explain: string | undefined;
  /** Whether the explanation includes every score and action. */
  readonly explainsAll: boolean;
  readonly saveInput: string | undefined;
  readonly saveOutput: string | undefined;
  readonly saveDot: string | undefined;
};

type Draft = { -readonly [Key in keyof ShellSimulateOptions]: ShellSimulateOptions[Key] } & {
  injections: WhatIfInjection[];
  failing: WhatIfOperationResult[];
};

type Take = (draft: Draft, value: string) => string | undefined;

const node =
  (to: 'up' | 'down' | 'fail'): Take =>
  (draft, value) => {
    draft.injections.push({ kind: 'node', node: value, to });
    return undefined;
  };

const ticket =
  (to: 'grant' | 'revoke' | 'standby' | 'activate'): Take =>
  (draft, value) => {
    draft.injections.push({ kind: 'ticket', ticket: value, to });
    return undefined;
  };

const text =
  (key: 'file' | 'date' | 'explain' | 'saveInput' | 'saveOutput' | 'saveDot'): Take =>
  (draft, value) => {
    draft[key] = value;
    return undefined;
  };

const operation =
  (take: (draft: Draft, spec: WhatIfOperationResult) => void): Take =>
  (draft, value) => {
    const spec = parseWhatIfOperationResult(value);
    if (!spec.ok) return describeWhatIfSimulationFault(spec.fault);
    take(draft, spec.value);
    return undefined;
  };

const TAKES: ReadonlyMap<string, Take> = new Map<string, Take>([
  ['--xml-file', text('file')],
  ['--date', text('date')],
  ['--explain', text('explain')],
  [
    '--explain-all',
    (draft, value) => {
      draft.explain = value;
      draft.explainsAll = true;
      return undefined;
    },
  ],
  ['--save-input', text('saveInput')],
  ['--save-output', text('saveOutput')],
  ['--save-dot', text('saveDot')],
  ['--format', takeFormat],
  ['--quorum', takeQuorum],
  ['--node-up', node('up')],
  ['--node-down', node('down')],
  ['--node-fail', node('fail')],
  ['--ticket-grant', ticket('grant')],
  ['--ticket-revoke', ticket('revoke')],
  ['--ticket-standby', ticket('standby')],
  ['--ticket-activate', ticket('activate')],
  ['--op-inject', operation((draft, op) => draft.injections.push({ kind: 'op', op }))],
  ['--op-fail', operation((draft, spec) => draft.failing.push(spec))],
]);

function takeFormat(draft: Draft, value: string): string | undefined {
  const found = FORMATS.find((format) => format === value);
  if (found === undefined) return `--format must be one of ${FORMATS.join(', ')}, not "${value}"`;
  draft.format = found;
  return undefined;
}

function takeQuorum(draft: Draft, value: string): string | undefined {
  const isQuorate = parseBoolean(value);
  if (isQuorate === undefined) return `--quorum must be yes or no, not "${value}"`;
  draft.injections.push({ kind: 'quorum', isQuorate, text: value });
  return undefined;
}

/** Accepts both `--option value` and `--option=value`. An error is returned as a one-sentence message. */
export function parseShellSimulateOptions(
  words: readonly string[],
): Result<ShellSimulateOptions, string> {
  const draft: Draft = {
    file: undefined,
    date: undefined,
    format: 'summary',
    injections: [],
    failing: [],
    explain: undefined,
    explainsAll: false,
    saveInput: undefined,
    saveOutput: undefined,
    saveDot: undefined,
  };
  const left = words.flatMap((word) => {
    const [, name, value] = /^(--[a-z-]+)=(.*)$/s.exec(word) ?? [];
    return name === undefined ? [word] : [name, value ?? ''];
  });
  for (let index = 0; index < left.length; index += 2) {
    const [name = '', value] = left.slice(index, index + 2);
    const take = TAKES.get(name);
    if (take === undefined) {
      return fail(
        `unknown simulate option "${name}"; valid options: ${[...TAKES.keys()].join(' ')}`,
      );
    }
    if (value === undefined) return fail(`${name} needs a value`);
    const fault = take(draft, value);
    if (fault !== undefined) return fail(fault);
  }
  return ok(draft);
}
