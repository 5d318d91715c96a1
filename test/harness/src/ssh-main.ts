/**
 * SSH server for one of the three hosts. The arguments are the address to listen on and the directory that contains
 * the keys.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startSshHost } from '@holdfast/remote/test/ssh-host.js';

const [address = '', folder = ''] = process.argv.slice(2);
const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
await startSshHost({ hostKey: read('host'), authorizedKeys: [read('id.pub')], address, port: 22 });
process.stdout.write('listening\n');
