/** Entry point of `npm run example:own-agent`. */
import { runExample } from './example-program.ts';
import { OWN_AGENT } from './own-agent.ts';

await runExample(OWN_AGENT);
