/** The figures of an idle pair with PostgreSQL. */
import type { PairFigure } from '../runtime/figures.ts';

const measure = 'idle';

export const IDLE_FIGURES = {
  cpu: { measure, what: 'CPU of an idle pair', unit: '%' },
  memory: { measure, what: 'memory of an idle pair', unit: 'MB' },
  flushes: { measure, what: "flushes of a database's disk", unit: 'per hour' },
  // The server writes the same under both products, so the excess is the agent's write probe, at first 900 MB.
  written: { measure, what: "writes to a database's disk", unit: 'MB per day', excessUnit: 900 },
  isActive: { measure, what: 'CPU time to ask whether a service runs here', unit: 'ms' },
} as const satisfies Readonly<Record<string, PairFigure>>;
