/** Counts the verdicts and reports the incorrect lines by kind. */
import type { JudgedAnswer } from './check.ts';
import type { Verdict } from './verdict.ts';

/** Maximum number of lines that can be read at a glance. */
const SHORT = 6;
const LONGEST = 12;
/**
 * Maximum percentage of qualified lines among those that name an element. A qualified line admits that its causes are
 * incomplete or that a score changes by a different amount. Incorrectly recorded causes would show up as such lines,
 * so only a few are allowed.
 */
const QUALIFIED_MAX = 10;

type Kind = { readonly example: string; readonly seeds: Set<number>; count: number };

export class Report {
  /** Number of resources that were explained. */
  asked = 0;
  #nodes = 0;
  #short = 0;
  #longest = 0;
  readonly #counts = new Map<Verdict, number>();
  readonly #wrong = new Map<string, Kind>();

  add({ seed, subject, isOfNode, texts, lines }: JudgedAnswer): void {
    const { length } = texts[0].trimEnd().split('\n');
    if (isOfNode) this.#nodes += 1;
    else this.asked += 1;
    if (length <= SHORT) this.#short += 1;
    this.#longest = Math.max(this.#longest, length);
    for (const { line, verdict } of lines) {
      this.#counts.set(verdict, this.#count(verdict) + 1);
      if (verdict.startsWith('true')) continue;
      const key = `${verdict}: ${formOf(line)}`;
      const example = `seed ${seed}, ${subject}: ${line.trim()}`;
      const kind = this.#wrong.get(key) ?? { example, seeds: new Set(), count: 0 };
      this.#wrong.set(key, { ...kind, seeds: kind.seeds.add(seed), count: kind.count + 1 });
    }
  }

  get isGood(): boolean {
    const qualified = this.#count('true, and open-ended') + this.#count('true, as tried');
    return (
      this.#wrong.size === 0 &&
      qualified * 100 <= (qualified + this.#count('true')) * QUALIFIED_MAX &&
      this.#longest <= LONGEST &&
      this.#short * 10 >= (this.asked + this.#nodes) * 9
    );
  }

  text(): string {
    const kinds = [...this.#wrong].sort(([, a], [, b]) => b.count - a.count);
    const wrong = kinds.reduce((sum, [, { count }]) => sum + count, 0);
    const all = [...this.#counts.values()].reduce((sum, count) => sum + count, 0);
    const column = (count: number): string => String(count).padStart(7);
    return [
      ...kinds.map(
        ([key, { count, example, seeds }]) =>
          `${column(count)}  ${key.split(':', 1).join()} (seeds ${[...seeds].slice(0, 5).join(', ')})\n${' '.repeat(9)}${example}`,
      ),
      ...[...this.#counts].sort().map(([verdict, count]) => `${column(count)}  ${verdict}`),
      `${this.asked} resources and ${this.#nodes} nodes asked about, ${this.#short} answers have at most six lines, the longest ${this.#longest}; ${wrong} of ${all} statements are wrong, ${this.#count('not understood')} of them not understood`,
      '',
    ].join('\n');
  }

  #count(verdict: Verdict): number {
    return this.#counts.get(verdict) ?? 0;
  }
}

const TELLING =
  /\b(?:not|promoted|cannot|nothing|stopped|way|have|lower|below|good|nowhere|fenced|constraint|colocation|order|group|failed|fail-count|utilization|health|quorum|offline|standby|leaving|needs|after|held|tried|INFINITY|[a-z-]+(?==))\b/gi;

/** Returns a key that is the same for lines that differ only in names and numbers. */
function formOf(line: string): string {
  return [...new Set(line.match(TELLING))].join(' ');
}
