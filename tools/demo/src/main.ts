/** Entry point of `npm start`. On a busy machine, even loading the modules takes several seconds. */
import { startProgress } from '../../build/progress.mjs';

const progress = startProgress('loading the demonstration');
const { runDemoCommand } = await import('./command.ts');
await progress.stop();
await runDemoCommand();
