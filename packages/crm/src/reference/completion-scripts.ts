/**
 * Completion scripts for bash and zsh. The script for `crm` calls `crm --complete`, which knows IDs, nodes and
 * agents.
 */
import { quoteShellWord } from '@holdfast/base';
import type { ProgramHelp } from '@holdfast/base';

/** Bash treats `:` and `=` as word breaks, so the prefix up to the last of them is stripped from each candidate. */
const BASH_CRM = `# Completion for crm, which supplies the candidates.
_crm() {
  local line="\${COMP_LINE:0:COMP_POINT}" word found
  word="\${line##*[[:space:]]}"
  found="$("$1" --complete "\${line#*[[:space:]]}" 2>/dev/null)" || return
  COMPREPLY=()
  local candidate before=
  case "$word" in *[:=]*) before="\${word%"\${word##*[:=]}"}" ;; esac
  while IFS=$'\\t' read -r candidate _; do
    [ -n "$candidate" ] && COMPREPLY+=("\${candidate#"$before"}")
  done <<<"$found"
  case "\${COMPREPLY[0]}" in *[=:/]) compopt -o nospace ;; esac
}
complete -o default -F _crm crm holdfast-crm
`;

const ZSH_CRM = `#compdef crm holdfast-crm
# Completion for crm, which supplies the candidates.
local -a whole open
local word help
while IFS=$'\\t' read -r word help; do
  case "$word" in
    '') ;;
    *[=:/]) open+=("\${word//:/\\\\:}\${help:+:$help}") ;;
    *) whole+=("\${word//:/\\\\:}\${help:+:$help}") ;;
  esac
done < <("$words[1]" --complete "\${\${LBUFFER#*[[:space:]]}}" 2>/dev/null)
if (( \${#whole} + \${#open} )); then
  _describe -V 'crm' whole -- open -S ''
else
  _files
fi
`;

type CompletionScript = { readonly path: string; readonly text: string };

/** Returns the scripts with their installation paths, relative to /usr/share. */
export function crmCompletionScripts(): readonly CompletionScript[] {
  return [
    { path: 'bash-completion/completions/crm', text: BASH_CRM },
    { path: 'bash-completion/completions/holdfast-crm', text: BASH_CRM },
    { path: 'zsh/vendor-completions/_crm', text: ZSH_CRM },
  ];
}

/**
 * Returns scripts for a program with few commands and options. The scripts suggest every command and option,
 * regardless of position.
 */
export function programCompletionScripts({ name, rows }: ProgramHelp): readonly CompletionScript[] {
  const words = rows.flatMap(([entry, help]) =>
    entry
      .split(', ')
      .map((each) => ({ word: each.split(' ')[0] ?? '', help }))
      .filter(({ word }) => word.length > 2),
  );
  const known = [...new Map(words.map((each) => [each.word, each])).values()];
  const bash = `# Completion for ${name}.
complete -o default -W '${known.map(({ word }) => word).join(' ')}' ${name}
`;
  const described = known.map(({ word, help }) => `  ${quoteShellWord(`${word}:${help}`)}`);
  const zsh = `#compdef ${name}
# Completion for ${name}.
local -a known
known=(
${described.join('\n')}
)
_describe '${name}' known || _files
`;
  return [
    { path: `bash-completion/completions/${name}`, text: bash },
    { path: `zsh/vendor-completions/_${name}`, text: zsh },
  ];
}
