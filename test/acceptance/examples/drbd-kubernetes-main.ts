/** Entry point of `npm run example:drbd-kubernetes`. */
import { DRBD_KUBERNETES } from './drbd-kubernetes.ts';
import { runExample } from './example-program.ts';

await runExample(DRBD_KUBERNETES);
