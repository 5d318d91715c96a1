/** A pair whose services come from the recipes, and a third host that runs the same ones without a cluster. */
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { startEngine } from '@holdfast/harness/engines.js';
import {
  installMockDrbd,
  restoreMockDrbd,
  shutDownWithMockDrbd,
} from '@holdfast/harness/mock-drbd.js';
import { formPair, type SystemdHost, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { Template } from '../../../host-pool.ts';
import { SOURCES } from '../application.ts';
import { importOrdersImage } from '../compose.ts';
import { SCHEMA } from '../databases.ts';
import { installFeedUnit, installServices } from './install.ts';
import { composeOf, SERVICES, UPSTREAM_PORTS } from './services.ts';

export const WEEK: Template = {
  key: 'served-week',
  sources: SOURCES,
  options: { count: 3, hasClientNetwork: true, hasEngines: true },
  prepare: async (hosts) => {
    startUpstreams(hosts);
    await hosts.each(installServices);
    await startEngine(hosts, 'docker');
    await Promise.all([setUpPair(hosts.pair), setUpControl(hosts.three)]);
  },
  restore: async (hosts, snapshot) => {
    startUpstreams(hosts);
    await restoreMockDrbd(hosts.pair, snapshot, 2);
  },
};

/** The servers end when the hosts are closed. */
function startUpstreams({ client }: SystemdHosts): void {
  for (const port of Object.values(UPSTREAM_PORTS)) {
    const command = shellLine('/usr/bin/python3', join(SOURCES, 'shop.py'), 'memory', String(port));
    client.start(`exec ${command}`).stderr.resume();
  }
}

async function createImageAndDatabase(host: SystemdHost): Promise<void> {
  await importOrdersImage(host);
  await host.must(
    `systemctl start mariadb; mariadb -e 'create database shop; use shop; ${SCHEMA}'`,
  );
}

async function setUpControl(control: SystemdHost): Promise<void> {
  await createImageAndDatabase(control);
  await installFeedUnit(control);
  await control.must(`systemctl enable --now pages nginx api feed mariadb shop ledger
    ${composeOf('cart')} up -d --pull never
    ${composeOf('wiki')} up -d --pull never`);
  await control.shutDown();
}

async function setUpPair(pair: SystemdHosts): Promise<void> {
  await createImageAndDatabase(pair.two);
  await installMockDrbd(pair, 2);
  await formPair(pair);
  for (const { name, address, port, options, check } of Object.values(SERVICES))
    await pair.two.must(`crm setup service --yes --name ${name} --address ${address} ${options} \
      --check ${check ?? `http://${address}:${port}/health`}`);
  await pair.one.must('crm --force cluster stop --all');
  await shutDownWithMockDrbd(pair);
}
