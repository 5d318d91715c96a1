/**
 * Loaded into each Node.js thread of the soak test with `--import`. It records the size of the heap after every full
 * garbage collection. It forces none, because that would also reduce the resident memory that is being measured.
 */
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics } from 'node:v8';

const file = join(
  process.env['SOAK_HEAPS'] ?? '',
  `${process.pid} ${basename(process.argv[1] ?? '')}`,
);

new PerformanceObserver((list) => {
  const details = list
    .getEntries()
    .map((entry) => Reflect.get(entry, 'detail') as { kind: number });
  if (details.some(({ kind }) => kind === constants.NODE_PERFORMANCE_GC_MAJOR))
    writeFileSync(file, String(getHeapStatistics().used_heap_size));
}).observe({ entryTypes: ['gc'] });
