/** Entry point of `npm run example:kine`. */
import { runExample } from './example-program.ts';
import { KINE } from './kine.ts';

await runExample(KINE);
