/** Entry point of `npm run example:nfs`. */
import { runExample } from './example-program.ts';
import { NFS } from './nfs.ts';

await runExample(NFS);
