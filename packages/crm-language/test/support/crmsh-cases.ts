/** Reads the cases of crmsh's regression suite, and recordings of crmsh. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { casesPath } from '@holdfast/base/test/third-party.js';

export type CrmshCase = {
  readonly id: string;
  readonly input: readonly string[];
  readonly rc?: number;
  /** Describes how the case was recorded. */
  readonly reference?: string;
  readonly query?: string;
  readonly expected_xml?: string;
  readonly expected_show?: string;
};

function readList(path: string): unknown {
  const list: unknown = JSON.parse(readFileSync(path, 'utf8'));
  if (!Array.isArray(list) || list.length === 0) throw new Error(`${path} contains no cases`);
  return list;
}

export function readCrmshRecording(file: 'elements.json' | 'recorded.json'): unknown {
  return readList(join(casesPath('crmsh-recordings'), file));
}

const TRANSCRIPTS = {
  sessions: { names: ['edit', 'delete'], parse: parseSessionTranscript },
  commands: { names: ['resource'], parse: parseCommandTranscript },
} as const;

/** The regression cases come from the transcripts of a checkout, or from JSON files that were extracted from them. */
export function readCrmshCases(kind: keyof typeof TRANSCRIPTS | 'recorded'): readonly CrmshCase[] {
  if (kind === 'recorded') return readCrmshRecording('recorded.json') as readonly CrmshCase[];
  const directory = casesPath('crmsh');
  const extract = join(directory, `${kind}.json`);
  if (existsSync(extract)) return readList(extract) as readonly CrmshCase[];
  const { names, parse } = TRANSCRIPTS[kind];
  return names.flatMap((name) => {
    const path = join(directory, `${name}.exp`);
    const cases = parse(name, readFileSync(path, 'utf8'));
    if (cases.length === 0) throw new Error(`${path} contains no cases`);
    return cases;
  });
}

type Step = { readonly command: string; readonly output: string };

/** Splits a transcript at the marker that precedes each command, and drops log messages from the output. */
function stepsOf(transcript: string, marker: RegExp): readonly Step[] {
  return transcript
    .split(marker)
    .slice(1)
    .map((text) => {
      const [command = '', ...lines] = text.split('\n');
      const output = lines.filter(
        (line) => !/^\.(EXT|SETENV) |^\S*(INFO|WARNING|ERROR)\S*:/.test(line),
      );
      return { command: command.replace(/\s+/g, ' ').trim(), output: output.join('\n').trim() };
    });
}

const serial = (index: number): string => String(index + 1).padStart(2, '0');

/** Returns one case for each `show` in a `configure` session, with all preceding changes as its input. */
function parseSessionTranscript(name: string, transcript: string): readonly CrmshCase[] {
  const input: string[] = [];
  const cases: CrmshCase[] = [];
  for (const { command, output } of stepsOf(transcript, /^\.INP:/m)) {
    if (/^show\b/.test(command)) {
      const id = `session-${name}-${serial(cases.length)}`;
      cases.push({ id, input: [...input], query: command, expected_show: output });
    } else if (!/^([#_.]|(configure|verify|up|cd|cib)\b|$)/.test(command)) input.push(command);
  }
  return cases;
}

/** Returns one case for each command after which the transcript shows an object. The commands are cumulative. */
function parseCommandTranscript(name: string, transcript: string): readonly CrmshCase[] {
  const steps = stepsOf(transcript, /^\.TRY /m);
  return steps.flatMap(({ output }, index) => {
    const [, query, xml] = /^\.INP: (show xml \S+)\n(<.*<\/cib>)/ms.exec(output) ?? [];
    if (query === undefined || xml?.includes(' id="') !== true) return [];
    const input = steps.slice(0, index + 1).map(({ command }) => command);
    return [{ id: `command-${name}-${serial(index)}`, input, query, expected_xml: xml }];
  });
}
