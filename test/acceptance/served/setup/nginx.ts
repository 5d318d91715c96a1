/** nginx behind an address, configured without a recipe or as a hot standby. */
import {
  ADDRESS,
  type Application,
  ERRORING_FILE,
  SERVICE_URL,
  SETUP_SERVICE,
  unitCommands,
} from './application.ts';

const CHECKED = `meta service-check=${SERVICE_URL}/health op monitor interval=10s`;

/** The pages are local. The orders are on storage that both hosts share, as they would be on NFS. */
const NGINX_SITE = `server {
  listen 8080;
  root /var/www;
  if (-e ${ERRORING_FILE}) { return 500; }
  location /orders/ {
    root /srv/share;
    dav_methods PUT;
  }
}
`;

export const NGINX: Application = {
  key: 'nginx',
  name: 'nginx',
  packages: ['nginx'],
  hasEngines: false,
  storage: { kind: 'disk', directory: '/var/www' },
  ...unitCommands('nginx'),
  install: async (host) => {
    await host.write('/etc/nginx/sites-available/default', NGINX_SITE);
    await host.write('/var/www/health', host.name);
    await host.write('/etc/tmpfiles.d/orders.conf', 'd /srv/share/orders 755 www-data www-data\n');
    await host.must('systemd-tmpfiles --create orders.conf; systemctl disable --now nginx');
  },
  configure: (host) =>
    host.must(
      'crm --wait configure',
      `primitive address ocf:holdfast:address params ip=${ADDRESS} op monitor interval=10s
primitive web systemd:nginx ${CHECKED}
group site address web
commit
`,
    ),
};

export const HOT_NAME = 'site';

export const HOT_NGINX: Application = {
  ...NGINX,
  key: 'hot-nginx',
  configure: (host) =>
    host.must(
      `${SETUP_SERVICE} --hot-standby --name ${HOT_NAME} --address ${ADDRESS} --service nginx.service`,
    ),
};
