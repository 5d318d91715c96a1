// Entry point of `npm run test:nightly`.
import { runLongRun } from './long-run.mjs';

await runLongRun({
  script: 'test:nightly',
  summary: 'Run the release check, and then a search.',
  parts: ['release', 'search'],
});
