/**
 * A three-node fixture for cluster-wide commands. The other nodes are simulated by directories, and their commands
 * run locally.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ok } from '@holdfast/base';
import { emptyCib, parseXml, type XmlElement } from '@holdfast/cib';
import type { ShellIo } from '#src/core/shell.js';
import type { Test } from 'tap';
import { type InProcess, shellFor } from './crm.js';
import { type FakeDaemon, fakeDaemon } from './fake-daemon.js';

export const NAMES = ['haone', 'hatwo', 'hathree'];
export const CONF = `totem {
  version: 2
  cluster_name: ha
}
nodelist {
${NAMES.map((name, index) => `  node {\n    ring0_addr: 192.0.2.${index + 1}\n    name: ${name}\n    nodeid: ${index + 1}\n  }\n`).join('')}}
quorum {
  provider: corosync_votequorum
}
`;

export type NodesBench = {
  readonly shell: InProcess;
  readonly daemon: FakeDaemon;
  /** Maps a local path to the corresponding path on another node. */
  readonly at: (node: string, path: string) => string;
  readonly path: string;
  readonly ran: string[];
  /** Overrides the exit code of remote commands that contain the given argument. */
  readonly ends: Map<string, number>;
};

const PRIMITIVES = NAMES.map(
  (name) =>
    `<primitive id="off-${name}" class="stonith" type="fence_apc_snmp"><instance_attributes id="a-${name}"><nvpair id="h-${name}" name="pcmk_host_list" value="${name}"/><nvpair id="i-${name}" name="ip" value="192.0.2.9"/><nvpair id="d-${name}" name="pcmk_delay_base" value="${name === 'haone' ? 5 : 0}s"/></instance_attributes></primitive>`,
);

export function nodesCib(fencing: boolean): XmlElement {
  const property = `<cluster_property_set id="cib-bootstrap-options"><nvpair id="s" name="stonith-enabled" value="${String(fencing)}"/></cluster_property_set>`;
  const nodes = NAMES.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join('');
  const location = '<rsc_location id="l" rsc="off-haone" node="hathree" score="5"/>';
  const parsed = parseXml(
    `<cib><configuration><crm_config>${property}</crm_config><nodes>${nodes}</nodes><resources>${PRIMITIVES.join('')}</resources><constraints>${location}</constraints></configuration><status/></cib>`,
  );
  return parsed.ok ? parsed.value : emptyCib();
}

export async function nodesBench(t: Test, isForced = false, fencing = true): Promise<NodesBench> {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-nodes-'));
  t.teardown(() => {
    rmSync(directory, { recursive: true });
  });
  const root = join(directory, 'haone');
  const at = (node: string, path: string): string => path.replace(root, join(directory, node));
  const path = join(root, 'etc/holdfast/corosync.conf');
  for (const name of NAMES) {
    mkdirSync(dirname(at(name, path)), { recursive: true });
    writeFileSync(at(name, path), CONF);
  }
  const ran: string[] = [];
  const ends = new Map<string, number>();
  const connect: ShellIo['connect'] = (host) => {
    const node = NAMES[Number(host.split('.').at(-1)) - 1] ?? '';
    return Promise.resolve(
      ok({
        target: { host, port: 22, user: 'root' },
        run: ([file = '', ...here]) => {
          const words = here.map((word) => at(node, word));
          ran.push(`${node}: ${words.slice(3).join(' ')}`);
          const given = [...ends].find(([word]) => [file, ...words].includes(word))?.[1];
          if (given !== undefined)
            return Promise.resolve(
              ok({ code: given, stdout: Buffer.alloc(0), stderr: 'it went wrong\n' }),
            );
          const isCrm = words.includes('cluster');
          const end = spawnSync(isCrm ? 'true' : file, words, {
            env: { ...process.env, ON_NODE: node },
          });
          return Promise.resolve(
            ok({ code: end.status ?? -1, stdout: end.stdout, stderr: end.stderr.toString() }),
          );
        },
        readFile: (name) =>
          Promise.resolve(
            ok(existsSync(at(node, name)) ? readFileSync(at(node, name)) : undefined),
          ),
        writeFile: (name, content) => {
          writeFileSync(at(node, name), content);
          return Promise.resolve(ok(undefined));
        },
        end: () => undefined,
      }),
    );
  };
  const daemon = await fakeDaemon(t, nodesCib(fencing));
  const shell: InProcess = await shellFor(daemon, isForced, root, {
    connect,
    resolves: () => Promise.resolve(false),
    host: () => Promise.resolve({ hostname: 'haone', addresses: [], resolved: new Map() }),
    readBytes: (name) => Promise.resolve(Buffer.from(shell.files.get(name) ?? readFileSync(name))),
  });
  shell.files.set(path, CONF);
  return { shell, daemon, at, path, ran, ends };
}
