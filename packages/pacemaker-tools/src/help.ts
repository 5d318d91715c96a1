/** Generates the --help text from a tool's options. */
import { COMMON_OPTIONS, type Tool } from './tool.ts';
import type { ToolOption } from './options.ts';

export function toolHelp(program: string, { summary, operands, options }: Tool): string {
  const taken = new Set(Object.values(options).flatMap(({ spelled }) => spelled.split(' ')));
  const common = Object.values(COMMON_OPTIONS).filter(
    ({ spelled }) => !taken.has(spelled.split(' ')[0] ?? ''),
  );
  const rows = [...Object.values(options), ...common]
    .filter(({ help }) => help !== undefined)
    .map((option) => [spelling(option), option.help ?? ''] as const);
  const width = Math.max(...rows.map(([left]) => left.length));
  const lines = rows.map(([left, right]) => `  ${left.padEnd(width)}  ${right}`);
  return `${program}: ${summary}\n\nUsage: ${program} [OPTION…]${operands ? ` ${operands}` : ''}\n\n${lines.join('\n')}\n`;
}

/** Returns the first short and first long spelling of an option. The others are legacy spellings. */
function spelling({ spelled, value }: ToolOption): string {
  const words = spelled.split(' ');
  const long = words.find((word) => word.startsWith('--'));
  const short = words.find((word) => !word.startsWith('--'));
  const names = [short, long].filter((word) => word !== undefined).join(', ');
  if (value === undefined) return names;
  if (long === undefined) return `${names} ${value}`;
  return value.startsWith('[') ? `${names}[=${value.slice(1)}` : `${names}=${value}`;
}
