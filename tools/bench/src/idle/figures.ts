/** The figures of an idle pair with PostgreSQL. */
import type { PairFigure } from '../runtime/figures.ts';

const measure = 'idle';

export const IDLE_FIGURES = {
  cpu: { measure, what: 'CPU of an idle pair', unit: '%' },
  flushes: { measure, what: "flushes of a database's disk", unit: 'per hour' },
  written: { measure, what: "writes to a database's disk", unit: 'MB per day', reference: 900 },
  isActive: { measure, what: 'CPU time to ask whether a service runs here', unit: 'ms' },
} as const satisfies Readonly<Record<string, PairFigure>>;
