/** Five services from Debian, with unchanged units. Their data is local to each node. */
export type Service = {
  /** The name of the unit and of the resource. */
  readonly unit: string;
  readonly packages: string;
  readonly clientPackage: string;
  readonly address: string;
  /** Opens the running service to the network, and stores the node's name in it. */
  readonly setup: string;
  /** Prints the stored name from the service at `$address`. All clients but curl also write. */
  readonly query: string;
};

export const SERVICES: readonly Service[] = [
  {
    unit: 'nginx',
    packages: 'nginx nginx-common',
    clientPackage: 'curl',
    address: '10.78.0.101',
    setup: 'hostname >/var/www/html/index.html',
    query: 'curl -fsS http://$address/',
  },
  {
    unit: 'mariadb',
    packages: 'mariadb-server',
    clientPackage: 'mariadb-client-core',
    address: '10.78.0.102',
    setup: `printf '[mysqld]\\nbind-address = 0.0.0.0\\n' >/etc/mysql/mariadb.conf.d/90-listen.cnf
      mariadb -e "create database shop; create table shop.node select @@hostname name, 0 visits;
        grant all on shop.* to shop identified by 'secret'"
      systemctl disable --now mariadb.socket`,
    query: `mariadb -h $address -u shop -psecret -Ne 'update node set visits = visits + 1; select name from node' shop`,
  },
  {
    unit: 'redis-server',
    packages: 'redis-server',
    clientPackage: 'redis-tools',
    address: '10.78.0.103',
    setup: `printf 'bind 0.0.0.0\\nprotected-mode no\\n' >>/etc/redis/redis.conf
      redis-cli set node $HOSTNAME`,
    query: 'redis-cli -e -h $address incr visits && redis-cli -h $address get node',
  },
  {
    unit: 'smbd',
    packages: 'samba',
    clientPackage: 'smbclient',
    address: '10.78.0.104',
    setup: `install -d -o nobody /srv/files; hostname >/srv/files/node
      printf '[files]\\npath = /srv/files\\nguest ok = yes\\nread only = no\\n' >>/etc/samba/smb.conf`,
    query: `smbclient -N //$address/files -c 'put /etc/hostname visitor' && smbclient -N //$address/files -c 'get node -'`,
  },
  {
    unit: 'mosquitto',
    packages: 'mosquitto mosquitto-clients',
    clientPackage: 'mosquitto-clients',
    address: '10.78.0.105',
    setup: `printf 'listener 1883\\nallow_anonymous true\\n' >/etc/mosquitto/conf.d/listen.conf
      mosquitto_pub -q 1 --retain -t node -m $HOSTNAME`,
    query:
      'mosquitto_pub -h $address -q 1 -t visits -m 1 && mosquitto_sub -h $address -t node -C 1',
  },
];
