import type ipaddr from 'ipaddr.js';

declare function load(): typeof ipaddr;
export = load;
