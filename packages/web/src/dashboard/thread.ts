/** Entry point of a worker thread of the dashboard. An exception ends the thread and fails its job. */
import { parentPort, workerData } from 'node:worker_threads';
import { connectToDaemon } from '../daemon/connection.ts';
import type { Job } from './jobs.ts';
import { runJob } from './run-job.ts';

const root = workerData as string;
const daemon = connectToDaemon(root);

parentPort?.on('message', (job: Job) => {
  void runJob(daemon, root, job).then((result) => parentPort?.postMessage(result));
});
