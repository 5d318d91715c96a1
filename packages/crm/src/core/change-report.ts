/** The result of a repeatable command: whether it changed anything, and which settings differed. */
import { errorMessage, maskSecretsInMessage } from '@holdfast/base';
import {
  type CrmShell,
  SHELL_EXIT_OK,
  type ShellExitCode,
  type ShellIo,
  reportShellError,
  SHELL_EXIT_USAGE,
} from './shell.ts';

/** A setting whose current value is not the requested one. Null means that it is not set. */
export type Difference = {
  /** The option, without its leading dashes. */
  readonly setting: string;
  readonly current: string | null;
  readonly requested: string | null;
  /** The node, if the setting is stored on each node separately. */
  readonly node?: string;
};

export type ChangeReport = {
  /** Records that the command has changed something or, in a dry run, that it would. */
  readonly changed: () => void;
  /** Adds the fields of a plan to the JSON result. */
  readonly planned: (fields: Readonly<Record<string, unknown>>) => void;
  /** Records the differences, and prints one line for each. */
  readonly differs: (differences: readonly Difference[]) => void;
};

/** Replaces a secret in a `Difference`. */
export const HIDDEN_SETTING = '(hidden)';

/** The values of settings, by option name. */
export type SettingValues = Readonly<Record<string, string | undefined>>;

export const DRY_RUN_OPTION = { name: '--dry-run', help: 'only show what would be done' } as const;

/**
 * Runs a repeatable command. With `json`, the command gets a shell that never prompts and prints only to standard
 * error, and standard output receives exactly one object, even if the command fails or throws.
 */
export async function withChangeReport(
  shell: CrmShell,
  { json, dryRun }: { readonly json: boolean; readonly dryRun: boolean },
  run: (shell: CrmShell, report: ChangeReport) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const differences: Difference[] = [];
  const errors: string[] = [];
  const result = { changed: false, dryRun, differences, errors };
  const { io, options, isDialogue } = shell;
  const report: ChangeReport = {
    changed: () => {
      result.changed = true;
    },
    planned: (fields) => {
      Object.assign(result, fields);
    },
    differs: (found) => {
      const shown = found.map(maskDifference);
      differences.push(...shown);
      for (const each of shown) (json ? io.err : io.out)(differenceLine(each));
    },
  };
  if (!json) return run(shell, report);
  const inner: CrmShell = {
    ...shell,
    io: unattendedIo(io, errors),
    options: { ...options, isJson: false },
    isDialogue: false,
  };
  try {
    const code = await run(inner, report);
    if (code !== SHELL_EXIT_OK && errors.length === 0)
      errors.push(`the command failed with exit code ${String(code)}; see its standard error`);
    return code;
  } catch (cause) {
    errors.push(maskSecretsInMessage(errorMessage(cause)));
    throw cause;
  } finally {
    // The session takes over the state that the command has left, such as its connection to the daemon.
    Object.assign(shell, inner, { io, options, isDialogue });
    io.out(`${JSON.stringify(result, undefined, 2)}\n`);
  }
}

/** Reports a problem with the options that the parser cannot detect. */
export function reportUsageError(
  shell: CrmShell,
  options: { readonly json: boolean; readonly dryRun: boolean },
  text: string,
): Promise<ShellExitCode> {
  return withChangeReport(shell, options, (inner) =>
    Promise.resolve(reportShellError(inner, text, SHELL_EXIT_USAGE)),
  );
}

/** Releases up to 0.4.0 accepted `crm --json cluster init`, so only the command's own `--json` may change its behavior. */
export function withoutGlobalJson<Input extends { readonly json: boolean }>(
  { options }: CrmShell,
  input: Input,
): Input {
  return options.isJson ? { ...input, json: false } : input;
}

export function settingDifferences(
  current: SettingValues,
  requested: SettingValues,
): readonly Difference[] {
  return Object.keys({ ...current, ...requested })
    .filter((setting) => current[setting] !== requested[setting])
    .map((setting) => ({
      setting,
      current: current[setting] ?? null,
      requested: requested[setting] ?? null,
    }));
}

function maskDifference(difference: Difference): Difference {
  const { current, requested } = difference;
  return {
    ...difference,
    current: current && maskSecretsInMessage(current),
    requested: requested && maskSecretsInMessage(requested),
  };
}

function differenceLine({ setting, current, requested, node }: Difference): string {
  const place = node === undefined ? setting : `${node}: ${setting}`;
  return `${place}: ${current ?? '(not set)'} -> ${requested ?? '(not set)'}\n`;
}

function unattendedIo(io: ShellIo, errors: string[]): ShellIo {
  const unattended = {
    ...io,
    out: io.err,
    outBytes: (bytes: Uint8Array): void => {
      io.err(new TextDecoder().decode(bytes));
    },
    onError: (text: string): void => {
      errors.push(text);
    },
    confirm: undefined,
  };
  delete unattended.ask;
  delete unattended.edit;
  delete unattended.size;
  delete unattended.openScreen;
  return unattended;
}
