/**
 * Troubleshooting information that a node provides to the other members: its warnings, failed alerts and resource
 * logs.
 */
import {
  fail,
  type Instant,
  instantAfter,
  milliseconds,
  type NodeName,
  ok,
  ownValue,
  type Result,
  monotonicNow,
  wallClockNow,
} from '@holdfast/base';
import { cibSecretValues } from '@holdfast/cib';
import type { ChangeRecords } from '@holdfast/crm-status';
import type { DrbdGenerationsByResource } from '@holdfast/drbd';
import type { Methods, RpcFault } from '@holdfast/ipc';
import type { NodeInput, NodeMachine } from '@holdfast/node';
import {
  type PortProbeRequest,
  type PortProbeResult,
  probePorts,
  type Runners,
  type UnitWarning,
} from '@holdfast/runners';
import { readLocalDrbdGenerations } from '../api/status/drbd-facts.ts';
import type { AlertCaller, RelayedIncident } from '../node/alert-caller.ts';
import type { DaemonLog } from '../process/log.ts';
import { type PreflightDriver, PreflightWatch } from '../preflight/watch.ts';
import type { RehearsalCall } from '../rehearsal/context.ts';
import type { WatchdogCall } from '../watchdog/service.ts';
import { StandbyLog } from './standby-log.ts';
import { PatchLink, type PatchLinkParts } from '../patch/link.ts';
import { ChangeReports } from './change-reports.ts';
import { MemberCalls } from './calls.ts';
import { type MissingFilePublisher, openMissingFilePublisher } from './missing-files.ts';
import { openPowerReportPublisher } from './power-reports.ts';
import { listReport, updateMemberReport } from './reports.ts';
import {
  openResourceWarningPublisher,
  type ResourceWarningPublisher,
} from './resource-warnings.ts';
import { openVolumes, type Volumes } from './open-volumes.ts';
import { UnitReports } from './unit-reports.ts';
import { UnlistedDaemons } from './unlisted-daemons.ts';
import { ClockSkew } from './clock-skew.ts';
import { CertificateReports } from './certificate-reports.ts';
import { dcWaitAt } from '@holdfast/controller';
import { MemberCommands } from './commands.ts';

type Driver = PreflightDriver & {
  readonly parts: {
    readonly root: string;
    readonly node: NodeMachine;
    readonly log: DaemonLog;
    readonly runners: Pick<
      Runners,
      | 'readLog'
      | 'runDirectly'
      | 'isAgentMissing'
      | 'isSecretMissing'
      | 'surveyUnits'
      | 'liftGuards'
      | 'queryHost'
    >;
    readonly alerts: AlertCaller;
  } & PatchLinkParts;
  readonly nodeInput: (input: NodeInput) => void;
  readonly rehearsal: {
    readonly serve: (call: RehearsalCall) => Promise<unknown>;
    readonly current: () => { readonly leader: string | null };
  };
  readonly watchdogs: { readonly serve: (call: WatchdogCall) => Promise<unknown> };
  readonly now: () => Instant;
};

export type MemberChanges = Methods['change.status']['result'];

const PATCH_RESPONSE_MS = 10_000;

type Request =
  | {
      readonly method: 'resource.preflight';
      readonly params: Methods['resource.preflight']['params'];
      /** 0.6.0 needs this field. Remove in 0.8.0. */
      readonly knowsBasis: true;
    }
  | { readonly method: 'resource.files'; readonly params: Methods['resource.files']['params'] }
  | { readonly method: 'port.probe'; readonly params: PortProbeRequest }
  | { readonly method: 'node.command'; readonly params: Methods['node.command']['params'] }
  | { readonly method: 'rehearsal'; readonly params: RehearsalCall }
  | { readonly method: 'patch'; readonly params: ChangeRecords | null }
  | { readonly method: 'watchdog'; readonly params: WatchdogCall }
  | { readonly method: 'agent.units'; readonly params: object }
  | { readonly method: 'change.status'; readonly params: object }
  | { readonly method: 'dc.wait'; readonly params: object }
  | { readonly method: 'clock.read'; readonly params: object }
  | {
      readonly method: 'resource.log';
      readonly params: Methods['resource.log']['params'];
      readonly privateNames: readonly string[];
    }
  | { readonly method: 'alert.relay'; readonly params: RelayedIncident }
  | { readonly method: 'alert.test'; readonly params: Methods['alert.test']['params'] }
  | {
      readonly method: 'drbd.generations';
      readonly params: { readonly resources: readonly string[] };
    };

type Responses = {
  readonly 'resource.preflight': Methods['resource.preflight']['result']['records'];
  readonly 'resource.files': Methods['resource.files']['result'];
  readonly 'port.probe': readonly PortProbeResult[];
  readonly 'node.command': Methods['node.command']['result'];
  readonly rehearsal: unknown;
  readonly patch: ChangeRecords | null;
  readonly watchdog: unknown;
  readonly 'agent.units': readonly UnitWarning[];
  readonly 'change.status': MemberChanges;
  readonly 'dc.wait': Methods['cluster.waiting']['result']['wait'];
  readonly 'clock.read': number;
  readonly 'resource.log': Methods['resource.log']['result'];
  readonly 'alert.relay': boolean;
  readonly 'alert.test': Methods['alert.test']['result'];
  readonly 'drbd.generations': DrbdGenerationsByResource;
};

type Served = Result<unknown, RpcFault>;
type Server<Asked> = (request: Asked) => Served | Promise<Served>;
type Servers = { readonly [Asked in Request as Asked['method']]: Server<Asked> };

/** A broken alert fails on every event, so its failure count is sent at most once per interval. */
const ALERT_REFRESH_EVERY = milliseconds(10_000);

const RESPONSE_MS_MAX = 5000;

export class NodeDiagnostics {
  readonly clocks = new ClockSkew({
    monotonicNow,
    wallClockNow,
    readClock: async (node) => {
      const read = await this.call({ method: 'clock.read', params: {} }, node, RESPONSE_MS_MAX);
      return read.ok ? read.value : undefined;
    },
  });
  readonly certificates: CertificateReports;
  readonly preflight: PreflightWatch;
  readonly unlisted: UnlistedDaemons;
  readonly volumes: Volumes;
  readonly #driver: Driver;
  readonly #warnings: ResourceWarningPublisher;
  readonly #publishPowerFindings: () => void;
  readonly #missingFiles: MissingFilePublisher;
  readonly #changes: ChangeReports;
  readonly patch: PatchLink;
  readonly units: UnitReports;
  readonly #calls: MemberCalls;
  readonly #commands: MemberCommands;
  readonly #standby = new StandbyLog();
  #alertRevision = 0;
  #alertRefreshAt: Instant | undefined;

  constructor(driver: Driver) {
    this.#driver = driver;
    this.certificates = new CertificateReports(driver);
    this.preflight = new PreflightWatch(driver, (node, params) =>
      this.call({ method: 'port.probe', params }, node, RESPONSE_MS_MAX),
    );
    this.unlisted = new UnlistedDaemons(driver);
    this.volumes = openVolumes(driver);
    this.#warnings = openResourceWarningPublisher(driver, this.volumes.watch);
    this.#publishPowerFindings = openPowerReportPublisher(driver);
    this.#missingFiles = openMissingFilePublisher(driver);
    this.#changes = new ChangeReports(driver, () => this.patch.store.read());
    this.patch = new PatchLink(driver.parts, {
      send: (params, node) => this.call({ method: 'patch', params }, node, PATCH_RESPONSE_MS),
      publish: () => this.#changes.refresh(),
    });
    this.units = new UnitReports(driver);
    this.#commands = new MemberCommands(driver.parts.root);
    this.#calls = new MemberCalls({
      controller: driver.parts.node.controller,
      send: (to, body) => {
        driver.nodeInput({ kind: 'member-message', to, body });
      },
      serve: (request) => this.#serve(request as Request),
    });
  }

  /** Publishes any changes. Call this after each input to the node. */
  update(): void {
    const { view, config, safeMode } = this.#driver.parts.node.controller;
    if (view.kind !== 'agreed' || safeMode.own !== undefined) return;
    void this.clocks.update(view.id, () =>
      view.members.filter((id) => id !== config.self).flatMap((id) => config.names.get(id) ?? []),
    );
    const now = this.#driver.now();
    const { node, log } = this.#driver.parts;
    const { store, replica } = node.controller;
    this.#standby.update(store.configuration, replica.nodes, log.write);
    this.certificates.update(now);
    this.#warnings.update(now);
    this.#publishAlertFailures(now);
    this.#publishPowerFindings();
    this.#missingFiles.update(now);
    this.#changes.update(now);
    this.patch.update();
    this.units.update(now);
    this.preflight.update();
    this.unlisted.publish();
  }

  call<Asked extends Request>(
    request: Asked,
    node: NodeName,
    timeoutMs: number,
  ): Promise<Result<Responses[Asked['method']], RpcFault>> {
    return this.#calls.call(node, request, timeoutMs) as Promise<
      Result<Responses[Asked['method']], RpcFault>
    >;
  }

  receive({ from, body }: { readonly from: NodeName; readonly body: unknown }): void {
    this.#calls.receive(from, body);
  }

  readonly #servers: Servers = {
    'clock.read': () => ok(wallClockNow()),
    'dc.wait': () => ok(dcWaitAt(this.#driver.parts.node.controller, this.#driver.now())),
    rehearsal: async ({ params }) => ok(await this.#driver.rehearsal.serve(params)),
    patch: async ({ params }) => ok(await this.patch.serve(params)),
    watchdog: async ({ params }) => ok(await this.#driver.watchdogs.serve(params)),
    'change.status': async () => ok(await this.#changeStatus()),
    'agent.units': async () => ok(await this.units.survey()),
    'resource.preflight': async ({ params }) => {
      await this.#missingFiles.refresh();
      return ok(await this.preflight.examine(params.resources));
    },
    'resource.files': async ({ params }) => ok(await this.preflight.listFiles(params.resources)),
    'port.probe': async ({ params }) => ok(await probePorts(params)),
    'node.command': async ({ params }) => {
      if (params.program !== undefined) await this.patch.requireEncryption();
      return this.#commands.serve(params);
    },
    'drbd.generations': async ({ params }) => ok(await readLocalDrbdGenerations(params.resources)),
    // Secrets are masked here because only this node has access to its secret files.
    'resource.log': async ({ params, privateNames }) => {
      const { node, runners } = this.#driver.parts;
      const secrets = cibSecretValues(node.controller.store.root, privateNames);
      return ok({ parts: await runners.readLog(params, { secrets, privateNames }) });
    },
    'alert.relay': async ({ params }) => ok(await this.#driver.parts.alerts.relayIncident(params)),
    'alert.test': ({ params }) => this.#testAlert(params),
  };

  async #serve(request: Request): Promise<Served> {
    const serve = ownValue(this.#servers, request.method) as Server<Request> | undefined;
    return serve?.(request) ?? fail({ code: 'unsupported', message: 'that node is too old' });
  }

  async #changeStatus(): Promise<MemberChanges> {
    this.patch.onChange?.();
    const running = await this.#changes.refresh();
    return { running, isRehearsing: this.#driver.rehearsal.current().leader !== null };
  }

  async #testAlert(params: Methods['alert.test']['params']): Promise<Result<unknown, RpcFault>> {
    const { node, alerts } = this.#driver.parts;
    const { config, store } = node.controller;
    const alert = store.configuration.alerts.find(({ id }) => id === params.alert);
    if (alert === undefined)
      return fail({ code: 'invalid', message: `there is no alert ${params.alert}` });
    return ok({ results: await alerts.test(alert, params.node, config.self) });
  }

  #publishAlertFailures(now: Instant): void {
    const { node, alerts } = this.#driver.parts;
    alerts.configure(node.controller.store.configuration.alerts);
    const isDue = this.#alertRefreshAt === undefined || this.#alertRefreshAt <= now;
    if (!isDue && alerts.revision === this.#alertRevision) return;
    this.#alertRevision = alerts.revision;
    this.#alertRefreshAt = instantAfter(now, ALERT_REFRESH_EVERY);
    void updateMemberReport(this.#driver, 'alerts', listReport(alerts.failures));
  }
}
