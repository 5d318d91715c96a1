// Entry point of `npm run search`.
import { runLongRun } from './long-run.mjs';

await runLongRun({
  script: 'search',
  summary: 'Search for bugs with new seeds, for a limited time.',
  parts: ['search'],
});
