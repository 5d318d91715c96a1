/** Searches text with a compiled pattern. No step is tried twice at the same position in the text. */
import type { PosixRegex } from './posix-regex.ts';
import { spendSteps, withinBudget, type WorkBudget } from '../work-budget.ts';

/** Group boundaries as a linked list, newest first. */
type Mark = { readonly slot: number; readonly at: number; readonly older: Mark | undefined };
type Try = { readonly step: number; readonly at: number; readonly marks: Mark };
type Search = { readonly seen: Uint8Array; readonly budget: WorkBudget };

/** The maximum number of steps for matching the patterns of one request or configuration against all names. */
export const PATTERN_STEPS_MAX = 10_000_000;
/** Allocating this many bytes of `seen` counts as one step. */
const BYTES_PER_STEP = 16;

/**
 * Returns the leftmost match followed by its groups, or undefined if there is no match. A group that did not
 * participate is an empty string.
 */
export function searchPattern(pattern: PosixRegex, text: string): readonly string[] | undefined {
  const last = firstMatch(pattern, text, { stepsLeft: Infinity });
  if (last === undefined) return undefined;
  const marks: (number | undefined)[] = [];
  for (let mark: Mark | undefined = last; mark !== undefined; mark = mark.older)
    marks[mark.slot] ??= mark.at;
  return Array.from({ length: pattern.groups + 1 }, (_, group) => {
    const [start = -1, end = -1] = [marks[group * 2], marks[group * 2 + 1]];
    return start < 0 || end < start ? '' : text.slice(start, end);
  });
}

/** Returns the names that match, or undefined if the search exceeds the budget. */
export function namesMatchingPattern(
  pattern: PosixRegex,
  names: readonly string[],
  budget: WorkBudget = { stepsLeft: PATTERN_STEPS_MAX },
): readonly string[] | undefined {
  return withinBudget(() => names.filter((name) => firstMatch(pattern, name, budget)));
}

function firstMatch(pattern: PosixRegex, text: string, budget: WorkBudget): Mark | undefined {
  const size = pattern.program.length * (text.length + 1);
  spendSteps(budget, size / BYTES_PER_STEP);
  const search = { seen: new Uint8Array(size), budget };
  for (let from = 0; from <= text.length; from += 1) {
    const marks = matchFrom(pattern, text, from, search);
    if (marks !== undefined) return marks;
  }
  return undefined;
}

/**
 * Tries to match at `from`. `seen` is shared across the whole search, because a state that failed from an earlier
 * start position also fails from this one.
 */
function matchFrom(
  { program }: PosixRegex,
  text: string,
  from: number,
  { seen, budget }: Search,
): Mark | undefined {
  const tries: Try[] = [{ step: 0, at: from, marks: { slot: 0, at: from, older: undefined } }];
  for (let next = tries.pop(); next !== undefined; next = tries.pop()) {
    spendSteps(budget, 1);
    const { step: index, at, marks } = next;
    const place = index * (text.length + 1) + at;
    const step = program[index];
    if (step === undefined || seen[place] === 1) continue;
    seen[place] = 1;
    switch (step.kind) {
      case 'found':
        return { slot: 1, at, older: marks };
      case 'character':
        if (at < text.length && step.test(text.charCodeAt(at))) {
          tries.push({ step: index + 1, at: at + 1, marks });
        }
        break;
      case 'edge':
        if (at === (step.edge === 'start' ? 0 : text.length)) {
          tries.push({ step: index + 1, at, marks });
        }
        break;
      case 'mark':
        tries.push({ step: index + 1, at, marks: { slot: step.slot, at, older: marks } });
        break;
      case 'fork':
        tries.push({ step: step.second, at, marks }, { step: step.first, at, marks });
        break;
    }
  }
  return undefined;
}
