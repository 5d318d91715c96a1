/**
 * A fake fence agent that only creates and removes a file, with the options that the acceptance list needs. Each call
 * appends a line with the action, device, target and plug to `journal`, such as `off a n3 2`.
 */

/** The variants differ in the actions that their metadata advertises, and reject unsupported actions. */
export type Variant = 'dummy' | 'dummy_no_reboot' | 'dummy_no_on' | 'dummy_auto_unfence';

const ACTIONS: Readonly<Record<Variant, readonly string[]>> = {
  dummy: ['on', 'off', 'reboot'],
  dummy_no_reboot: ['on', 'off'],
  dummy_no_on: ['off', 'reboot'],
  dummy_auto_unfence: ['on" automatic="1', 'off', 'reboot'],
};

function metadata(variant: Variant): string {
  const own = [...ACTIONS[variant], 'status', 'monitor', 'list', 'metadata', 'validate-all'];
  return [
    '<?xml version="1.0"?>',
    `<resource-agent name="fence_${variant}" shortdesc="Fence agent that switches a file">`,
    '  <longdesc>For tests.</longdesc>',
    '  <parameters><parameter name="mode"><shortdesc>pass or fail</shortdesc></parameter></parameters>',
    '  <actions>',
    ...own.map((name) => `    <action name="${name}"/>`),
    '  </actions>',
    '</resource-agent>',
  ].join('\n');
}

/**
 * Returns the agent's shell script. Its parameters are:
 * - `id`: the device name in the journal
 * - `mode`, `monitor_mode`: pass or fail
 * - `work`: seconds that a power action takes
 * - `mock_dynamic_hosts`: the output of `list`
 * - `says`: the error message on failure
 */
function script(variant: Variant): string {
  const knows = ACTIONS[variant].map((name) => name.replace(/".*/, '')).join('|');
  return `
mode=pass monitor_mode=pass work=0 mock_dynamic_hosts= id=? plug=- nodename=- says='the device refuses'
while IFS='=' read -r name value; do
  case "$name" in
    action|mode|monitor_mode|work|mock_dynamic_hosts|id|plug|nodename|says) eval "$name=\\$value" ;;
  esac
done
note() { echo "$1 $id $nodename $plug" >> "$HOLDFAST_ROOT/journal"; }
fails() { echo "$says" >&2; exit 1; }
state="$HOLDFAST_ROOT/$id-$plug.off"
case "$action" in
  metadata) echo 'a grumble that is no metadata' >&2; cat <<'END'
${metadata(variant)}
END
  ;;
  validate-all) case "$mode" in pass|fail) ;; *) says="mode=$mode is neither pass nor fail"; fails ;; esac ;;
  monitor) note monitor; [ "$monitor_mode" = pass ] || fails ;;
  list) note list; [ -n "$mock_dynamic_hosts" ] || fails; printf '%s\\n' "$mock_dynamic_hosts" ;;
  status) note status; [ "$monitor_mode" = pass ] || fails; [ ! -e "$state" ] || exit 2 ;;
  ${knows})
    note "$action"; sleep "$work"; [ "$mode" = pass ] || fails
    if [ "$action" = off ]; then : > "$state"; else rm -f "$state"; fi ;;
  *) note "refused-$action"; says="there is no action $action"; fails ;;
esac
exit 0`;
}

export const FAKE_AGENTS: Readonly<Record<string, string>> = Object.fromEntries(
  (Object.keys(ACTIONS) as Variant[]).map((variant) => [`fence_${variant}`, script(variant)]),
);
