/** Runs one job with the rights of its session. */
import { ok } from '@holdfast/base';
import { type Client, READING_METHODS, sessionClient } from '@holdfast/ipc';
import type { Job, JobResult } from './jobs.ts';
import { QUERIES } from './views/queries.ts';

export async function runJob(daemon: Client, root: string, job: Job): Promise<JobResult> {
  const { query, parameters, secret, user } = job;
  let { base } = job;
  const client: Client = {
    ...sessionClient(daemon, { secret }),
    call: async (method, params, timeoutMs) => {
      // The daemon checks the version on every request until the command itself has made a change.
      const result = await sessionClient(daemon, { secret, ...(base && { base }) }).call(
        method,
        params,
        timeoutMs,
      );
      if (result.ok && !READING_METHODS.has(method)) base = undefined;
      return result;
    },
  };
  const result = await QUERIES[query]({ client, root, user }, parameters);
  return result.ok ? ok(JSON.stringify(result.value)) : result;
}
