/** The results that pcs commands have on Pacemaker 2.1.5. A command that is not listed must only succeed. */

type PcsEffect = {
  /** Matches the arguments of pcs. */
  readonly command: RegExp;
  readonly code?: number;
  /** Matches the output of the command itself. */
  readonly output?: RegExp;
  /** Matches the output of `SHOW_STATE` once the cluster is idle. */
  readonly state?: RegExp;
};

export const SHOW_STATE =
  'crm_resource --wait --timeout 120 && crm_mon -1rA && cibadmin -Q -o configuration';

const running = (id: string, state: string): RegExp => new RegExp(`\\* ${id}\\t.*\\t ${state}`);
const without = (text: string): RegExp => new RegExp(`^(?![^]*${text})[^]*</configuration>`);

export const PCS_EFFECTS: readonly PcsEffect[] = [
  { command: /^(cluster )?status$/, output: /Online: \[ n1 n2 \]/ },
  { command: /^status nodes/, output: /Online: n1 n2/ },
  // Unlike Pacemaker, Holdfast does not require a fence device while there are no resources.
  { command: /^cluster verify/, code: 0 },
  // Unlike on Pacemaker, there are no checkpoint files for pcs to read.
  { command: /^config checkpoint/, code: 1, output: /unable to list checkpoints/ },
  { command: /^cluster corosync/, output: /ring0_addr: 10\.78\.0\.2/ },
  { command: /^quorum status/, output: /Quorate: +Yes/ },
  { command: /^property config$/, output: /no-quorum-policy: stop/ },
  { command: /^resource list/, output: /ocf:heartbeat:IPaddr2/ },
  { command: /^stonith describe/, output: /status_file[^]*pcmk_host_list/ },
  { command: /^stonith update/, state: /name="pcmk_delay_max" value="3"/ },
  { command: /^stonith level add/, state: /<fencing-level [^>]*devices="f1"/ },
  { command: /^stonith history/, output: /0 events found/ },
  { command: /^resource create vip/, state: running('vip', 'Started') },
  // Several providers have an agent of this name.
  { command: /^resource create app Dummy/, code: 1, output: /Multiple agents match/ },
  { command: /^resource create app ocf/, output: /'app' is running on node/ },
  { command: /^resource create db/, state: /Promoted: \[ n\d \]/ },
  { command: /^resource create ping/, state: /Started: \[ n1 n2 \]/ },
  { command: /^resource create own/, state: running('own', 'Started') },
  { command: /^resource op add/, state: /interval="77s"/ },
  { command: /^constraint location web prefers/, state: /id="location-web-n1-50"/ },
  { command: /^constraint config/, output: /date gt 2020-01-01/ },
  { command: /^constraint delete/, state: without('location-web-n1-50') },
  { command: /^resource move web n2/, state: running('vip', 'Started n2') },
  { command: /^resource move-with/, state: /vip\t.* Started n1[^]*cli-prefer-lifetime-end-web/ },
  { command: /^resource ban/, state: /cli-ban-web-on-n2/ },
  { command: /^resource clear web --expired/, state: /cli-ban-web-on-n2/ },
  { command: /^resource clear web$/, state: without('cli-(ban|prefer)') },
  {
    command: /^resource disable app --simulate/,
    output: /Stop +app/,
    state: running('app', 'Started'),
  },
  { command: /^resource disable app --(wait|safe)/, state: running('app', 'Stopped') },
  { command: /^resource (enable|restart|manage) app/, state: running('app', 'Started n\\d\\n') },
  { command: /^resource unmanage/, state: running('app', 'Started n\\d \\(unmanaged') },
  { command: /^resource debug-monitor/, output: /returned 0/ },
  { command: /^node standby/, state: /Node n2: standby\n/ },
  { command: /^node maintenance/, state: /Node n2: maintenance/ },
  { command: /^node un(standby|maintenance)/, state: /Online: \[ n1 n2 \]/ },
  { command: /^node attribute/, state: /\* rack +\t: 1/ },
  { command: /^property set maintenance-mode/, state: /management is DISABLED/ },
  { command: /^property unset/, state: without('maintenance-mode') },
  { command: /^alert create/, state: /<alert id="a1"/ },
  { command: /^acl role create/, state: /<acl_role id="ro"/ },
  { command: /^tag create/, state: /<tag id="t1"/ },
  { command: /^-f /, state: without('off1') },
  { command: /diff-against/, state: running('off1', 'Started') },
  { command: /^resource delete/, state: without('id="off1"') },
  { command: /^constraint ticket add/, state: running('app', 'Stopped') },
];
