/** Tests how the agent completes the work of DRBD's handlers, with the product's `cibadmin` on a CIB in memory. */
import { drbdFailedDiskPath } from '@holdfast/drbd';
import { testEachVersion } from '@holdfast/simulated-drbd/test/command-pair.js';
import { ORIGINAL, COPY, constraint, primary } from './primary-node.ts';

testEachVersion('I/O is resumed only if the peer cannot be promoted', async (t, version) => {
  for (const [peer, isResumed] of [
    ['member', true],
    ['fenced', true],
    ['lost', false],
  ] as const) {
    const node = primary(version);
    node.suspend('fencing');
    node.setPeer(peer);
    const { code, warnings } = await node.monitor();
    t.same(
      [code, node.isSuspended(), JSON.stringify(warnings).includes('is suspended')],
      [8, !isResumed, !isResumed],
      peer,
    );
    t.same(node.constraints(), isResumed ? [ORIGINAL] : []);
  }
});

testEachVersion(
  'a demoted copy is neither resumed nor reported as suspended',
  async (t, version) => {
    const node = primary(version);
    // In the model, the suspension outlasts a demotion only if both nodes were primary.
    node.drbd.drbdadm('hatwo', 'net-options --allow-two-primaries=yes', 'primary');
    node.suspend('fencing');
    await node.perform('demote', {});
    t.notMatch(JSON.stringify(await node.monitor()), /suspended/);
    t.same([node.isSuspended(), node.constraints()], [true, []]);
  },
);

testEachVersion(
  'a primary that was forced after an unblock gets its constraint',
  async (t, version) => {
    const node = primary(version);
    node.drbd.cutLink();
    node.setPeer('fenced');
    await node.monitor();
    t.same(node.constraints(), []);
    node.host.nodeAttributes.set('holdfast-started-alone', new Map([[node.host.node, 'true']]));
    await node.monitor();
    t.same(node.constraints(), [ORIGINAL]);
  },
);

testEachVersion(
  'a constraint that a late unfence handler has removed is restored',
  async (t, version) => {
    const node = primary(version);
    node.drbd.cutLink();
    await node.monitor();
    t.same(node.constraints(), [], 'a peer without a score cannot be promoted');
    node.host.nodeAttributes.get('master-disk')?.set('hatwo', '10000');
    await node.monitor();
    t.same(node.constraints(), [ORIGINAL]);
  },
);

testEachVersion(
  'a known constraint is restored before the peer has a score, but only on a primary',
  async (t, version) => {
    const node = primary(version, { constraints: constraint(ORIGINAL, 'haone') });
    node.drbd.cutLink();
    await node.monitor();
    node.setConstraints('');
    await node.perform('monitor', {});
    t.same(node.constraints(), [], 'a probe, which also runs in maintenance mode');
    await node.monitor();
    await node.monitor();
    t.same(node.constraints(), [ORIGINAL]);
    const logged = JSON.stringify(node.host.logged).match(/alone[^"]*node standby haone/g);
    t.equal(logged?.length, 1, 'the log gives the reason and the override once');
    node.drbd.drbdadm('haone', 'secondary');
    node.setConstraints('');
    await node.monitor();
    t.same(node.constraints(), []);
  },
);

testEachVersion('a constraint that was removed in sync is forgotten', async (t, version) => {
  const node = primary(version, { constraints: constraint(ORIGINAL, 'haone') });
  await node.monitor();
  await node.monitor();
  node.drbd.drbdadm('hatwo', 'down');
  await node.monitor();
  t.same(node.constraints(), []);
});

testEachVersion("a similar resource's constraint does not count", async (t, version) => {
  const other = 'drbd-fence-by-handler-r0-logs-logs';
  const node = primary(version, { constraints: constraint(other, 'haone') });
  node.host.nodeAttributes.set('master-disk', new Map([['hatwo', '1000']]));
  node.drbd.cutLink();
  await node.monitor();
  t.same(node.constraints(), [other, ORIGINAL]);
});

testEachVersion(
  'a disconnected primary without a disk does not bar its peer',
  async (t, version) => {
    const node = primary(version);
    node.host.nodeAttributes.set('master-disk', new Map([['hatwo', '10000']]));
    node.drbd.setDisk('haone', 'failing');
    node.drbd.cutLink();
    await node.monitor();
    t.match(node.drbd.status('haone'), { role: 'Primary', disk: 'Diskless' });
    t.same(node.constraints(), []);
  },
);

testEachVersion('a notification resumes I/O, but a probe changes nothing', async (t, version) => {
  const node = primary(version);
  node.suspend('fencing');
  await node.perform('monitor', { CRM_meta_interval: '0' });
  t.ok(node.isSuspended());
  await node.perform('notify', { CRM_meta_notify_type: 'post', CRM_meta_notify_operation: 'stop' });
  t.notOk(node.isSuspended());
});

testEachVersion('a running handler gets a few seconds to finish', async (t, version) => {
  for (const [resource, pollsToExit, constraints] of [
    ['r0', 3, []],
    ['r0', Infinity, [ORIGINAL]],
    ['r1', 3, [ORIGINAL]],
  ] as const) {
    const node = primary(version);
    node.suspend('fencing');
    let polls = 0;
    const read = (path: string): string | undefined => {
      if (path === '/proc/7/environ') return `DRBD_RESOURCE=${resource}\0`;
      if (path !== '/proc/7/comm') return undefined;
      if ((polls += 1) < pollsToExit) return 'crm-fence-peer.\n';
      node.drbd.drbdadm('haone', 'resume-io');
      return undefined;
    };
    const list = (path: string) => (path === '/proc' ? ['7', 'self'] : []);
    Object.assign(node.host, { system: { read, list, readLink: () => undefined } });
    await node.monitor();
    t.same([node.isSuspended(), node.constraints()], [false, constraints]);
  }
});

testEachVersion('I/O stays suspended in every other case', async (t, version) => {
  for (const [why, options, causes] of [
    ['the administrator has suspended it', {}, ['user']],
    ['the administrator has also suspended it', {}, ['user', 'fencing']],
    ['the handler works in another way', { handler: 'own-handler' }, ['fencing']],
    ['the peer has written alone', { constraints: constraint(ORIGINAL, 'hatwo') }, ['fencing']],
    ["only the peer's copy is left", { constraints: constraint(COPY, 'hatwo') }, ['fencing']],
  ] as const) {
    const node = primary(version, options);
    node.suspend(...causes);
    t.same([(await node.monitor()).code, node.isSuspended()], [8, true], why);
  }
});

testEachVersion(
  'an existing constraint counts only when every member has stored it',
  async (t, version) => {
    const node = primary(version, { constraints: constraint(ORIGINAL, 'haone') });
    node.suspend('fencing');
    node.beforeCibadmin = (command) => (command.includes('--bump') ? { code: 1 } : undefined);
    t.match(await node.monitor(), { code: 8, warnings: [{ code: 'recovery' }] });
    t.ok(node.isSuspended(), 'the change fails');
    node.beforeCibadmin = (command) => {
      if (command.includes('--bump')) node.setPeer('lost');
      return undefined;
    };
    await node.monitor();
    t.ok(node.isSuspended(), 'the peer is lost meanwhile');
    node.beforeCibadmin = () => undefined;
    node.setPeer('fenced');
    await node.monitor();
    t.notOk(node.isSuspended());
  },
);

testEachVersion(
  'the owner removes its constraint when the copies are in sync',
  async (t, version) => {
    const node = primary(version, { constraints: constraint(ORIGINAL, 'haone') });
    node.drbd.cutLink();
    node.drbd.write('haone', 'alone');
    node.drbd.setDisk('hatwo', 'slow');
    node.drbd.restoreLink();
    t.equal(node.drbd.status('haone')?.connection, 'SyncSource');
    await node.monitor();
    t.same(node.constraints(), [ORIGINAL], 'during the resynchronization');
    node.drbd.cutLink();
    await node.monitor();
    t.same(node.constraints(), [ORIGINAL], 'without a connection');
    node.drbd.setDisk('hatwo', 'healthy');
    node.drbd.restoreLink();
    await node.monitor();
    t.same(node.constraints(), []);
    const other = primary(version, { constraints: constraint(ORIGINAL, 'hatwo') });
    await other.monitor();
    t.same(other.constraints(), [ORIGINAL], 'the peer owns it');
  },
);

testEachVersion(
  'the peer stays excluded if the connection fails during the removal',
  async (t, version) => {
    // The connection fails before the original is deleted, and each later command fails in turn.
    for (let failing = 1; failing <= 12; failing += 1) {
      const node = primary(version, { constraints: constraint(ORIGINAL, 'haone') });
      let count = 0;
      let wasUnprotected = false;
      node.beforeCibadmin = (command) => {
        if (command.includes('--delete')) node.drbd.cutLink();
        wasUnprotected ||= node.constraints().length === 0;
        return ++count === failing ? { code: 1 } : undefined;
      };
      for (let turn = 0; turn < 2; turn += 1) await node.monitor();
      t.same([wasUnprotected, node.constraints()], [false, [ORIGINAL]], `command ${failing} fails`);
      node.beforeCibadmin = () => undefined;
      node.drbd.restoreLink();
      await node.monitor();
      t.same(node.constraints(), []);
    }
  },
);

testEachVersion(
  'the constraint follows the good disk, although DRBD calls no handler',
  async (t, version) => {
    const node = primary(version);
    node.drbd.setDisk('hatwo', 'failing');
    await node.monitor();
    await node.monitor();
    t.same(node.constraints(), [ORIGINAL]);
    node.drbd.setDisk('hatwo', 'healthy');
    node.drbd.drbdadm('hatwo', 'attach');
    node.drbd.setDisk('haone', 'failing');
    await node.monitor();
    t.same(node.constraints(), [], 'a diskless primary does not block the handover');
  },
);

testEachVersion(
  "after a blackout, a copy is promoted if the peer's disk has died, unless the peer wrote alone",
  async (t, version) => {
    for (const owner of [undefined, 'hatwo']) {
      const node = primary(version, {
        constraints: owner === undefined ? '' : constraint(ORIGINAL, owner),
      });
      node.drbd.cutPower('haone', 'hatwo');
      node.drbd.drbdadm('haone', 'up');
      const isForced = async (): Promise<boolean> => {
        await node.perform('promote', { CRM_meta_timeout: '10' });
        return node.host.commands.includes('drbdadm primary --force r0');
      };
      t.notOk(await isForced());
      node.host.nodeAttributes.set('volume-disk-disk', new Map([['hatwo', 'failed']]));
      t.equal(await isForced(), owner === undefined);
    }
  },
);

testEachVersion(
  "a disk that works again is promoted only if the peer's disk is known to have failed first",
  async (t, version) => {
    for (const [condition, superseded, expected] of [
      ['failed', 'true', true],
      ['failed', undefined, false],
      ['stalled', 'true', false],
      [undefined, 'true', false],
    ] as const) {
      const node = primary(version);
      node.drbd.cutPower('haone', 'hatwo');
      node.drbd.drbdadm('haone', 'up');
      node.host.fileTexts.set(drbdFailedDiskPath('r0'), '{"reason":"I/O error"}');
      const values = { 'volume-disk-disk': condition, 'volume-disk-disk-superseded': superseded };
      for (const [name, value] of Object.entries(values))
        if (value !== undefined) node.host.nodeAttributes.set(name, new Map([['hatwo', value]]));
      await node.perform('promote', { CRM_meta_timeout: '10' });
      const isForced = node.host.commands.includes('drbdadm primary --force r0');
      t.equal(isForced, expected, JSON.stringify(values));
    }
  },
);

testEachVersion(
  'a disk that failed while disconnected is retried unless the peer has the constraint',
  async (t, version) => {
    for (const owner of ['haone', 'hatwo']) {
      const node = primary(version, { constraints: constraint(ORIGINAL, owner) });
      node.drbd.cutLink();
      node.drbd.drbdadm('haone', 'secondary');
      node.drbd.setDisk('haone', 'failing');
      await node.monitor();
      t.equal(node.host.commands.includes('drbdadm up r0'), owner === 'haone');
    }
  },
);
