/** Compares the service check with curl, against a real nginx. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import { wallClockNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { makeCertificate } from '@holdfast/certificates';
import t from 'tap';
import { listen, verdict } from './support/checked-servers.ts';

const SITE = `
  location /folded { add_header Policy "a;\n  b"; return 200; }
  location /long { ${`add_header Long ${'x'.repeat(3500)};`.repeat(5)} return 200; }
  location /spaced { add_header "Frame Options" deny; return 200; }
  location /maintenance { add_header Retry-After 600 always; return 503; }
  location /named { return 301 http://localhost:$server_port/; }
  location / { return 200; }`;

async function curl(url: string): Promise<string> {
  const args = ['--noproxy', '*', '-skL', '-o', '/dev/null', '-w', '%{http_code}', url];
  return (await promisify(execFile)('curl', args)).stdout;
}

void t.test(
  'the check agrees with curl',
  { skip: missing({ packages: ['curl', 'nginx'] }) },
  async (t) => {
    const directory = t.testdir(makeCertificate({ commonName: 'shop', days: 90 }, wallClockNow()));
    const holders = [createServer(), createServer(), createServer()];
    const [plain = '', old = '', current = ''] = await Promise.all(
      holders.map(async (each) => new URL(await listen(t, each)).host),
    );
    const guarded = (host: string, version: string): string =>
      `server { listen ${host} ssl; ssl_protocols ${version}; ssl_verify_client on; return 200; }`;
    const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
      (each) => `${each}_temp_path tmp;`,
    );
    await writeFile(
      `${directory}/nginx.conf`,
      `daemon off; master_process off; pid pid; events {}
    http {
      access_log off; ${temporary.join(' ')}
      ssl_certificate cert; ssl_certificate_key key; ssl_client_certificate cert;
      server { listen ${plain}; ${SITE} }
      server { listen ${plain}; server_name localhost; return 504; }
      ${guarded(old, 'TLSv1.2')} ${guarded(current, 'TLSv1.3')}
    }`,
    );
    await Promise.all(holders.map((each) => once(each.close(), 'close')));
    const nginx = spawn('/usr/sbin/nginx', ['-p', directory, '-c', 'nginx.conf', '-e', 'stderr'], {
      stdio: 'inherit',
    });
    t.teardown(() => void nginx.kill());
    await eventually(
      'nginx responds',
      async () => (await verdict(`http://${plain}/`)) === 'passes',
    );
    for (const [url, status, expected] of [
      [`http://${plain}/folded`, '200', /^passes$/],
      [`http://${plain}/long`, '200', /^passes$/],
      [`http://${plain}/spaced`, '200', /^passes$/],
      [`http://${plain}/maintenance`, '503', /^failed: HTTP status 503 with Retry-After$/],
      [`http://${plain}/named`, '504', /^failed: HTTP status 504 at/],
      [`https://${old}/`, '400', /^check-refused: .*client certificate$/],
      [`https://${current}/`, '400', /^check-refused: .*client certificate$/],
    ] as const) {
      t.equal(await curl(url), status, url);
      t.match(await verdict(url), expected, url);
    }
  },
);
