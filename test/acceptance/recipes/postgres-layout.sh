# Rearranges Debian's PostgreSQL as the RPMs of $layout install it: redhat, pgdg or suse. The unit is enabled.
# With $state=running, the database is also initialized and started. Otherwise, the data directory is empty.
set -eu
version=$(ls /usr/lib/postgresql)
data=/var/lib/pgsql/data unit=postgresql like='rhel fedora'
case $layout in
  redhat) bin=/usr/bin ;;
  pgdg) bin=/usr/pgsql-$version/bin data=/var/lib/pgsql/$version/data unit=postgresql-$version ;;
  suse) bin=/usr/lib/postgresql$version/bin like=suse ;;
esac

systemctl disable postgresql
systemctl stop postgresql 'postgresql@*'
dpkg -L postgresql-common postgresql-client-common | grep -E '^/usr/bin/.|systemd/system.*/(postgresql|pg_)' | xargs rm
rm -rf /etc/postgresql /etc/init.d/postgresql /var/log/postgresql /var/lib/postgresql /etc/debian_version
mkdir -p "$bin" /etc/sysconfig
mv "/usr/lib/postgresql/$version/bin/"* "$bin"
rmdir "/usr/lib/postgresql/$version/bin"
# The programs find their libraries relative to their own directory.
ln -s "/usr/lib/postgresql/$version/lib/"* "$(mkdir -p "$bin/../lib" && echo "$bin/../lib")"
[ "$layout" != pgdg ] || ln -s "$bin/psql" /usr/bin
[ "$layout" != suse ] || ln -s "$bin"/* /usr/bin
printf 'ID=test\nID_LIKE="%s"\n' "$like" >/etc/os-release
install -d -m 700 -o postgres -g postgres /var/lib/pgsql "${data%/*}" "$data"
# The installation of the package ran su, and the user's systemd instance outlives that login by 10 s.
systemctl stop "user@$(id -u postgres).service"
usermod --home /var/lib/pgsql postgres

setting=Environment=PGDATA=$data/
if [ "$layout" = suse ]; then
  setting=EnvironmentFile=/etc/sysconfig/postgresql
  echo 'POSTGRES_DATADIR="~postgres/data"' >/etc/sysconfig/postgresql
fi
cat >"/usr/lib/systemd/system/$unit.service" <<END
[Service]
Type=notify
User=postgres
$setting
ExecStart=$bin/postgres -D $data
KillMode=mixed
KillSignal=SIGINT
[Install]
WantedBy=multi-user.target
END
systemctl daemon-reload
systemctl enable "$unit"

[ "$state" = running ] || exit 0
runuser -u postgres -- "$bin/initdb" --no-sync --auth=ident "$data"
echo 'logging_collector = on' >>"$data/postgresql.conf"
echo 'host all all samenet scram-sha-256' >>"$data/pg_hba.conf"
systemctl start "$unit"
