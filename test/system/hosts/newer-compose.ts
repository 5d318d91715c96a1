/** A Compose project whose configuration Compose 5 prints differently. */
export const PROJECT = `services:
  web:
    image: localhost/shop:1
    restart: always
    network_mode: host
    volumes: [./pages:/pages:ro, ./data:/data]
`;
/** Prints the configuration as Compose 5 does. */
export const NEWER_COMPOSE = `#!/bin/bash
real=/usr/libexec/docker/cli-plugins/docker-compose
[[ " $* " = *' config '*json* ]] || exec $real "$@"
$real "$@" | jq 'del(.services[].volumes[]?.bind.create_host_path)'
`;
export const PLUGIN_PATH = '/usr/local/lib/docker/cli-plugins/docker-compose';
