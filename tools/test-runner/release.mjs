// Entry point of `npm run test:release`.
import { runLongRun } from './long-run.mjs';

await runLongRun({
  script: 'test:release',
  summary: 'Run the checks that a release must pass.',
  parts: ['release'],
});
