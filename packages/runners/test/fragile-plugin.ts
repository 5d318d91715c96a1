/** A plugin that terminates its process on load, as many times as the counter in its file specifies. */
import { readFileSync, writeFileSync } from 'node:fs';

export { agent } from './test-plugin.js';

const path = process.env['HOLDFAST_TEST_FALLS'] ?? '';
const left = Number(readFileSync(path, 'utf8'));
writeFileSync(path, String(left - 1));
if (left > 0) process.exit(1);
