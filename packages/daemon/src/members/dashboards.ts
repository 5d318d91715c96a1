/** Reports the address of each member's dashboard, so that a page can offer another one when its node fails. */
import type { ClusterStatus } from '@holdfast/ipc';
import type { NodeMachine } from '@holdfast/node';
import { type MemberReportPublisher, readMemberReports, updateMemberReport } from './reports.ts';

/** Publishes the URL if it has changed. Undefined withdraws it. */
export function reportDashboard(driver: MemberReportPublisher, url: string | undefined): void {
  if (driver.parts.node.controller.view.kind === 'agreed')
    void updateMemberReport(driver, 'web', url === undefined ? null : { url });
}

export function memberDashboards(node: NodeMachine): Pick<ClusterStatus, 'dashboards'> {
  const urls = [...readMemberReports(node, 'web')]
    .map(([name, { url }]) => [name, url] as const)
    .filter(([, url]) => url.startsWith('https://'));
  return urls.length === 0 ? {} : { dashboards: Object.fromEntries(urls) };
}
