/** Runs on a host. Requests a URL every 20 ms, and prints the time and the text of each response. */
import { get } from 'node:http';

const [url = ''] = process.argv.slice(2);

setInterval(() => {
  get(url, { agent: false, signal: AbortSignal.timeout(500) }, (response) => {
    response.on('error', () => undefined);
    response.on('data', (name: Buffer) => {
      if (response.statusCode === 200) console.log(`${Date.now()} ${name.toString().trim()}`);
    });
  }).on('error', () => undefined);
}, 20);
