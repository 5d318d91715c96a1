/** Recognizes systemd units and commands that start containers. */

const COMPOSE = /(?:^|[/=])[-@+!:]*(?:docker|podman)-compose$|^\$\{?(?:\w+_)?COMPOSE\}?$/;
const ENGINE = /(?:^|[/=])[-@+!:]*(?:docker|podman)$|^\$\{?(?:DOCKER|PODMAN)\}?$/;
const OPTION_WITH_VALUE =
  /^(?:-[fpHcl]|--(?:file|project-name|project-directory|env-file|profile|ansi|progress|parallel|host|context|config|log-level|url|connection|in-pod))$/;
const QUADLET_SOURCE = /\.(?:container|pod|kube|volume|network|image|build)$/;

/** Returns true if a command line, or any line of a shell script, starts the containers of a Compose project. */
export function runsCompose(commandOrScript: string): boolean {
  return commandOrScript
    .replaceAll('\\\n', ' ')
    .replace(/(?:^|\s)#.*/g, '')
    .replace(/\$\([^()\n]*\)/g, '_')
    .split(/[\n;&|()]/)
    .map((command) => command.replace(/["']/g, '').trim().split(/\s+/))
    .filter(([program = '']) => !/^(?:echo|printf|logger)$/.test(program))
    .some((words) => words.some((_, index) => startsProject(words, index)));
}

export function runsContainerEngine(words: readonly string[]): boolean {
  return words.some((word) => ENGINE.test(word) || COMPOSE.test(word));
}

/**
 * Returns how to keep a unit from starting at boot if Quadlet generated it from `sourcePath`, or undefined for any
 * other unit. `systemctl disable` succeeds for such a unit, but has no effect.
 */
export function quadletAdvice(sourcePath: string): string | undefined {
  if (!QUADLET_SOURCE.test(sourcePath)) return undefined;
  return `remove the [Install] section from ${sourcePath}, and run: systemctl daemon-reload`;
}

function startsProject(words: readonly string[], index: number): boolean {
  const program = words[index] ?? '';
  if (!ENGINE.test(program) && !COMPOSE.test(program)) return false;
  const operands = words
    .slice(index + 1)
    .filter((word, at) => !/^[-$]/.test(word) && !OPTION_WITH_VALUE.test(words[index + at] ?? ''));
  const [tool, action = ''] = ENGINE.test(program) ? operands : ['compose', ...operands];
  return tool === 'compose' && /^(?:up|start|restart)$/.test(action);
}
