/** Examines the systemd units and the guests of the configured resources on this node, and publishes the warnings about them. */
import { existsSync } from 'node:fs';
import {
  type Instant,
  instantAfter,
  isGuestAgent,
  milliseconds,
  type NodeId,
  wallClockNow,
} from '@holdfast/base';
import { type Configuration, everyResource } from '@holdfast/cib';
import { cibSnapshot } from '@holdfast/controller';
import type { Runners, UnitWarning } from '@holdfast/runners';
import { readClusterStatus } from '@holdfast/status';
import type { DaemonConfiguration } from '../config/node-configuration.ts';
import { CablingSurvey } from '../services/cabling-survey.ts';
import { GuestSurvey } from '../services/guest-survey.ts';
import {
  listReport,
  type MemberReportPublisher,
  readMemberReport,
  updateMemberReport,
} from './reports.ts';
import type { DaemonLog } from '../process/log.ts';
import { SharedTimerLedger } from '../timers/ledger.ts';

type Driver = MemberReportPublisher & {
  readonly parts: {
    readonly root: string;
    readonly log: DaemonLog;
    readonly confFile: { readonly configured: DaemonConfiguration };
    readonly runners: Pick<Runners, 'surveyUnits' | 'liftGuards' | 'queryHost'>;
  };
};

const SURVEY_EVERY = milliseconds(15_000);
/** The shortest interval between surveys while the configuration keeps changing. */
const PAUSE_MIN = milliseconds(1000);
const ENTRIES_MAX = 100;

export class UnitReports {
  readonly guests: GuestSurvey;
  readonly cabling: CablingSurvey;
  readonly timers: SharedTimerLedger;
  readonly #driver: Driver;
  #last: { readonly at: Instant; readonly configuration: Configuration } | undefined;
  #seen: Configuration | undefined;
  #running: Promise<readonly UnitWarning[]> = Promise.resolve([]);
  #next: Promise<readonly UnitWarning[]> | undefined;

  constructor(driver: Driver) {
    this.#driver = driver;
    this.timers = new SharedTimerLedger(driver);
    this.guests = openGuestSurvey(driver);
    this.cabling = openCablingSurvey(driver, this.guests);
  }

  /** Starts a survey if one is due. Call this after each input to the node. */
  update(now: Instant): void {
    this.timers.update();
    const { configuration } = this.#driver.parts.node.controller.store;
    if (this.#seen !== configuration) this.#driver.parts.runners.liftGuards();
    this.#seen = configuration;
    const pause = this.#last?.configuration === configuration ? SURVEY_EVERY : PAUSE_MIN;
    if (this.#last !== undefined && now < instantAfter(this.#last.at, pause)) return;
    this.#last = { at: now, configuration };
    void this.survey();
  }

  /** Returns the result of a survey that begins after this call. Concurrent callers share one. */
  survey(): Promise<readonly UnitWarning[]> {
    this.#next ??= this.#running.then((earlier) => {
      this.#next = undefined;
      this.#running = this.#surveyAndPublish(earlier);
      return this.#running;
    });
    return this.#next;
  }

  async #surveyAndPublish(earlier: readonly UnitWarning[]): Promise<readonly UnitWarning[]> {
    const { node, runners } = this.#driver.parts;
    const { safeMode } = node.controller;
    const units = safeMode.own === undefined ? await runners.surveyUnits() : undefined;
    if (units === undefined) return earlier;
    // Every member reads the same configuration, so an error must not end the daemon.
    const warnings = [...units, ...(await this.guests.survey().catch(() => []))];
    await this.cabling.survey().catch(() => undefined);
    const published = readMemberReport(node, 'units')?.entries ?? [];
    const entries = warnings
      .filter(({ isAdvice }) => !isAdvice)
      .slice(0, ENTRIES_MAX)
      .map(({ resource, code, message, isHarmless }) => {
        const known = published.find((old) => old.resource === resource && old.code === code);
        return {
          resource,
          code,
          message,
          sinceMs: known?.sinceMs ?? wallClockNow(),
          ...(isHarmless && { isHarmless }),
        };
      });
    await updateMemberReport(this.#driver, 'units', listReport(entries));
    return warnings.slice(0, ENTRIES_MAX);
  }
}

/** A node with its own root directory does not own the host's guests. */
function openGuestSurvey({ parts }: Driver): GuestSurvey {
  const { controller } = parts.node;
  const hasGuests = (): boolean =>
    [...everyResource(controller.store.configuration.resources)].some(
      (each) => each.kind === 'primitive' && isGuestAgent(each.agent),
    );
  return new GuestSurvey({
    run: (words) => parts.runners.queryHost(words),
    hasLibvirt: () => parts.root === '/' && existsSync('/etc/libvirt'),
    self: () => controller.config.names.get(controller.config.self) ?? '',
    status: () =>
      parts.root === '/' && hasGuests()
        ? readClusterStatus(cibSnapshot(controller), wallClockNow())
        : undefined,
  });
}

function openCablingSurvey({ parts }: Driver, guests: GuestSurvey): CablingSurvey {
  const { controller } = parts.node;
  const nameOf = (id: NodeId): string => controller.config.names.get(id) ?? '';
  return new CablingSurvey({
    run: (words) => parts.runners.queryHost(words),
    self: () => nameOf(controller.config.self),
    guestNics: (resource) => guests.nicsOf(resource),
    links: () =>
      parts.confFile.configured.addresses.map(({ link, bind, peers }) => ({
        number: link,
        addresses: new Map(
          [[controller.config.self, bind] as const, ...peers].map(([id, { address }]) => [
            nameOf(id),
            address,
          ]),
        ),
      })),
    status: () =>
      parts.root === '/' && controller.config.names.size === 2
        ? readClusterStatus(cibSnapshot(controller), wallClockNow())
        : undefined,
  });
}
