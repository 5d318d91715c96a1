/** An empty npm project into which Holdfast's npm packages are installed, as a user would do. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const CHECKOUT = fileURLToPath(new URL('../../../../', import.meta.url));

/** Runs a build script and returns its output. */
export function runBuildProgram(name: string, args: readonly string[]): string {
  const path = join(CHECKOUT, 'tools/build', name);
  const stdio = ['ignore', 'pipe', 'pipe'] as const;
  return execFileSync(process.execPath, [path, ...args], { encoding: 'utf8', stdio: [...stdio] });
}

export class NpmProject {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-npm-'));

  constructor() {
    this.write('package.json', '{ "name": "empty", "private": true }\n');
  }

  /** Installs packages given as tarballs or as git URLs. */
  install(packages: readonly string[], options: readonly string[] = []): void {
    this.run('npm', ['install', '--no-audit', '--no-fund', ...options, ...packages]);
  }

  /** Runs a command and returns its output. On failure, throws an error with the exit code and the error output. */
  run(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): string {
    const done = spawnSync(command, args, {
      cwd: this.folder,
      encoding: 'utf8',
      env: { ...process.env, ...env },
    });
    if (done.status === 0) return done.stdout;
    throw new Error(`exit code ${done.status}: ${done.stderr || done.stdout}`);
  }

  write(name: string, text: string): string {
    const path = join(this.folder, name);
    mkdirSync(join(path, '..'), { recursive: true });
    writeFileSync(path, text);
    return path;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Returns the example agent from the README of `@holdfast/agent`. */
export function agentOfReadme(): string {
  const readme = readFileSync(join(CHECKOUT, 'packages/agent/README.md'), 'utf8');
  const text = /^```js\n(.*?)^```$/ms.exec(readme)?.[1];
  if (text === undefined) throw new Error('packages/agent/README.md shows no agent');
  return text;
}
