/** A server outside the cluster that subscribes to the table on whichever machine is the primary. */
import { OutsideServer, type PostgresSite } from './outside-server.ts';

const FAILOVER_SLOTS_VERSION = 170_000;

export class Subscriber extends OutsideServer {
  /** Whether the version can synchronize the slot to the standby. */
  hasFailoverSlot = false;
  /** How often the subscription has been created. */
  subscriptions = 0;

  constructor(site: PostgresSite) {
    super(site, 'subscriber');
  }

  async setUp(): Promise<void> {
    await this.run('initdb', '--no-sync', '--no-locale', '--auth=peer', '-D', this.data);
    await this.start([
      'shared_buffers=16MB',
      'wal_receiver_timeout=5s',
      'wal_receiver_status_interval=1s',
      'wal_retrieve_retry_interval=1s',
    ]);
    const version = await this.sql('create table numbers (n bigint)', 'show server_version_num');
    this.hasFailoverSlot = Number(version) >= FAILOVER_SLOTS_VERSION;
  }

  /** Creates the slot and copies the table, as an operator does after a slot has been lost. */
  async subscribe(connection: string): Promise<void> {
    if ((await this.sql('select count(*) from pg_subscription')) !== '0')
      await this.sql(
        'alter subscription numbers disable',
        'alter subscription numbers set (slot_name = none)',
        'drop subscription numbers',
        'truncate numbers',
      );
    const options = this.hasFailoverSlot ? 'with (failover = true)' : '';
    await this.sql(
      `create subscription numbers connection '${connection} target_session_attrs=primary tcp_user_timeout=5000' publication numbers ${options}`,
    );
    this.subscriptions += 1;
    await this.until("select srsubstate = 'r' from pg_subscription_rel");
  }
}
