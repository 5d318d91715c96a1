/** Prometheus's text format. */

export type Labels = Readonly<Record<string, string | number | boolean>>;
export type Sample = readonly [labels: Labels, value: number | boolean];

export type Metric = {
  readonly name: string;
  readonly help: string;
  readonly type: 'gauge' | 'counter';
  readonly samples: readonly Sample[];
};

/** A single value stands for one sample without labels. */
export function gauge(name: string, help: string, given: Metric['samples'] | Sample[1]): Metric {
  return { name, help, type: 'gauge', samples: typeof given === 'object' ? given : [[{}, given]] };
}

export function counter(...args: Parameters<typeof gauge>): Metric {
  return { ...gauge(...args), type: 'counter' };
}

export function formatExposition(metrics: readonly Metric[]): string {
  return metrics.map(formatMetric).join('');
}

/** A duplicate series is an error in a scrape, so samples with the same labels are merged into the highest. */
function formatMetric({ name, help, type, samples }: Metric): string {
  if (samples.length === 0) return '';
  const series = new Map<string, number>();
  for (const [labels, value] of samples) {
    const key = formatLabels(labels);
    series.set(key, Math.max(Number(value), series.get(key) ?? -Infinity));
  }
  const lines = [...series].map(
    ([labels, value]) => `${name}${labels} ${String(value).replace(/^(-?)Infinity$/, infinity)}\n`,
  );
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}

function infinity(_: string, sign: string): string {
  return `${sign || '+'}Inf`;
}

function formatLabels(labels: Labels): string {
  const pairs = Object.keys(labels)
    .sort()
    .map((name) => {
      const value = String(labels[name]).replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n');
      return `${name}="${value}"`;
    });
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}
