/** Runs one maintenance job, and writes its result to a file for the monitor. */
import { writeFile } from 'node:fs/promises';
import { errorMessage, wallClockNow } from '@holdfast/base';
import { readEtcdConfiguration } from './client.ts';
import { reclaimEtcdSpace } from './reclaim.ts';
import { maintainEtcdSnapshots } from './snapshots.ts';

const REQUEST_MS = 15 * 60_000;

const [job, resultFile = '', configuration = '', directory = '', count] = process.argv.slice(2);
const result = await readEtcdConfiguration(configuration, REQUEST_MS)
  .then((etcd) =>
    job === 'snapshot'
      ? maintainEtcdSnapshots(etcd, { directory, count: Number(count) }, wallClockNow())
      : reclaimEtcdSpace(etcd),
  )
  .then(
    (note) => ({ note }),
    (cause: unknown) => ({ error: errorMessage(cause) }),
  );
await writeFile(resultFile, JSON.stringify(result));
