/**
 * A mock `systemctl` for the PATH that stores unit states in files. Its output and exit codes are those that systemd
 * 252 produced on a real machine in each of these states.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { script } from './support.ts';

const SYSTEMCTL = `
task=$1; shift
printf '%s' "$task" >> "$FAKE_SYSTEMD/log"
for word in "$@"; do printf ' %s' "$word" >> "$FAKE_SYSTEMD/log"; done
printf '\\n' >> "$FAKE_SYSTEMD/log"
case "$task $*" in start*holdfast-handover*) exit 0;; esac
if [ -s "$FAKE_SYSTEMD/reexec-$task" ]; then
  read -r left < "$FAKE_SYSTEMD/reexec-$task"
  if [ "$left" -gt 0 ]; then
    echo $((left - 1)) > "$FAKE_SYSTEMD/reexec-$task"
    [ "$task" = show ] || printf '%s' inactive > "$FAKE_SYSTEMD/$2/active"
    echo 'Failed to get properties: Transport endpoint is not connected' >&2
    exit 1
  fi
fi
properties="$*"
while [ $# -gt 0 ] && [ "$1" != -- ]; do shift; done
[ $# -eq 0 ] || shift
state() { if [ -e "$FAKE_SYSTEMD/$1/$2" ]; then cat "$FAKE_SYSTEMD/$1/$2"; else printf '%s' "$3"; fi; }
if [ "$task" = list-unit-files ]; then
  for unit in "$FAKE_SYSTEMD"/*.*/; do [ -e "$unit/load" ] && echo "$(basename "$unit") enabled enabled"; done
  exit 0
fi
isFirst=1
for unit in "$@"; do
  unit=$(state "$unit" alias "$unit")
  load=$(state "$unit" load not-found)
  case $task in
    show)
      [ $isFirst = 1 ] || echo
      isFirst=0
      echo "Id=$unit"
      printf 'LoadState=%s\\nActiveState=%s\\n' "$load" "$(state "$unit" active inactive)"
      case $properties in *MainPID*) printf 'MainPID=%s\\n' "$(state "$unit" pid 0)";; esac
      [ ! -e "$FAKE_SYSTEMD/$unit/command" ] || echo "ExecStart={ argv[]=$(state "$unit" command) ; ignore_errors=no }"
      state "$unit" more ''
      case $properties in *Description*) printf 'Description=The unit %s\\n' "$unit";; esac
      if [ -e "$FAKE_SYSTEMD/$unit/next" ]; then mv "$FAKE_SYSTEMD/$unit/next" "$FAKE_SYSTEMD/$unit/active"; fi;;
    start)
      case $load in
        not-found) echo "Failed to start $unit: Unit $unit not found." >&2; exit 5;;
      esac
      printf active > "$FAKE_SYSTEMD/$unit/active";;
    stop)
      if [ ! -e "$FAKE_SYSTEMD/$unit" ]; then echo "Failed to stop $unit: Unit $unit not loaded." >&2; exit 5; fi
      printf inactive > "$FAKE_SYSTEMD/$unit/active";;
  esac
done`;

const JOURNALCTL = `
for word in "$@"; do
  case $word in UNIT=*) cat "$FAKE_SYSTEMD/\${word#UNIT=}/stop-job" 2>/dev/null;; esac
done`;

export type FakeSystemd = {
  readonly unitFolder: string;
  /** Sets the state of a unit. If `next` is given, the unit changes to that state after the next query. */
  readonly set: (unit: string, load: string, active: string, next?: string) => void;
  /** An alias that points to itself counts as removed. */
  readonly setAlias: (alias: string, unit: string) => void;
  readonly setMainPid: (unit: string, pid: number) => void;
  readonly setCommand: (unit: string, command: string) => void;
  /** Sets further properties of a unit. */
  readonly setProperties: (unit: string, values: Readonly<Record<string, string | number>>) => void;
  /** Sets the monotonic time, in microseconds, of the last stop job in the journal. */
  readonly logStopJob: (unit: string, atUs: number) => void;
  readonly active: (unit: string) => string;
  /** Makes the next `commands` calls of this kind fail without a response, although they take effect. */
  readonly reexec: (task: string, commands: number) => void;
  /** Returns the commands that were run since the last call. */
  readonly calls: () => readonly string[];
  readonly close: () => void;
};

export function fakeSystemd(): FakeSystemd {
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-systemd-'));
  const path = process.env['PATH'];
  script(join(directory, 'bin/systemctl'), SYSTEMCTL);
  script(join(directory, 'bin/journalctl'), JOURNALCTL);
  process.env['PATH'] = `${directory}/bin:${path ?? ''}`;
  process.env['FAKE_SYSTEMD'] = directory;
  const log = join(directory, 'log');
  return {
    unitFolder: join(directory, 'run'),
    set: (unit, load, active, next) => {
      mkdirSync(join(directory, unit), { recursive: true });
      writeFileSync(join(directory, unit, 'load'), load);
      writeFileSync(join(directory, unit, 'active'), active);
      if (next !== undefined) writeFileSync(join(directory, unit, 'next'), next);
    },
    setAlias: (alias, unit) => {
      mkdirSync(join(directory, alias), { recursive: true });
      writeFileSync(join(directory, alias, 'alias'), unit);
    },
    setMainPid: (unit, pid) => {
      writeFileSync(join(directory, unit, 'pid'), String(pid));
    },
    setCommand: (unit, command) => {
      writeFileSync(join(directory, unit, 'command'), command);
    },
    setProperties: (unit, values) => {
      const lines = Object.entries(values).map(([name, value]) => `${name}=${value}\n`);
      writeFileSync(join(directory, unit, 'more'), lines.join(''));
    },
    logStopJob: (unit, atUs) => {
      writeFileSync(join(directory, unit, 'stop-job'), `__MONOTONIC_TIMESTAMP=${atUs}\n`);
    },
    active: (unit) => readFileSync(join(directory, unit, 'active'), 'utf8'),
    reexec: (task, commands) => {
      writeFileSync(join(directory, `reexec-${task}`), `${commands}\n`);
    },
    calls: () => {
      const lines = existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : [];
      rmSync(log, { force: true });
      return lines;
    },
    close: () => {
      process.env['PATH'] = path;
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
