// `kubernetes.mjs FILE`: a stand-in for Kubernetes that stores the data that clients send. POST appends a line to the
// file and responds once the line is flushed to disk. GET returns all lines.
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const [, , file = 'numbers'] = process.argv;
const add = (line) => writeFileSync(file, line, { flag: 'a', flush: true });
add('');
createServer(async (request, response) => {
  const line = await text(request);
  if (request.method === 'POST') add(`${line}\n`);
  response.end(request.method === 'GET' ? readFileSync(file) : '');
}).listen(8080);
