// Usage: node runtime-path.mjs
// Prints the directory that contains the Node.js of holdfast-runtime. Downloads it if necessary.
import { resolve } from 'node:path';
import { fetchRuntime } from './runtime.mjs';

const { folder } = fetchRuntime(process.arch === 'x64' ? 'amd64' : process.arch);
process.stdout.write(`${resolve(folder, 'bin')}\n`);
