/**
 * The service that the agent runs. `server.js DIRECTORY PORT` stores lines of text: POST appends one, and GET returns
 * all of them.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const [, , directory = '.', port = '8080'] = process.argv;
const file = join(directory, 'notes.txt');
mkdirSync(directory, { recursive: true });
writeFileSync(file, '', { flag: 'a' });

const server = createServer((request, response) => {
  void text(request).then((line) => {
    // Flush before responding, so that an acknowledged line survives a power failure.
    if (request.method === 'POST') writeFileSync(file, `${line}\n`, { flag: 'a', flush: true });
    response.end(request.method === 'GET' ? readFileSync(file) : '');
  });
});
server.listen(Number(port));
