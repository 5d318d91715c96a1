/**
 * Sample output of the DRBD 8.4.11 kernel module, and of drbd-utils 9.22 for both DRBD versions. Samples marked MODEL
 * were not captured but written from the manuals and the user's guide, because the DRBD 9 module was not available in
 * the test environment.
 */
import assert from 'node:assert/strict';
import type { DrbdResource, DrbdStatus } from '@holdfast/drbd';
import { parseProcDrbd } from '#src/proc-status.js';

export const RESOURCE: DrbdResource = {
  name: 'r0',
  hosts: ['haone', 'hatwo'],
  host: 'haone',
  volumes: [{ volume: 0, minor: 0, disk: '/dev/lodrbd' }],
  isGuarded: true,
};

/** Returns the /proc/drbd of DRBD 8.4 for the given states, in the form `CONNECTION ROLES DISKS`. */
export function procDrbd(states: string, outOfSyncKib = 0): string {
  const [connection = '', roles = '', disks = ''] = states.split(' ');
  return `version: 8.4.11 (api:1/proto:86-101)
srcversion: 211FB288A383ED945B83420 
 0: cs:${connection} ro:${roles} ds:${disks} C r-----
    ns:1068 nr:0 dw:1068 dr:2545 al:14 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:${outOfSyncKib}
`;
}

export function statusOf(states: string): DrbdStatus {
  const status = parseProcDrbd(procDrbd(states), RESOURCE);
  assert(status !== undefined);
  return status;
}

/** A resync in progress. The additional minors are MODEL: unused minors are omitted or shown as Unconfigured. */
export const PROC_RESYNC = `version: 8.4.11 (api:1/proto:86-101)
srcversion: 38031647EEF756E2E7AF5CF 
 0: cs:SyncTarget ro:Secondary/Primary ds:Inconsistent/UpToDate C r-----
    ns:0 nr:18300 dw:18300 dr:0 al:0 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:18568
	[=====>..............] sync'ed: 33.4% (18568/20480)K
	finish: 0:00:09 speed: 1,912 (1,912) want: 1,760 K/sec

 3: cs:Unconfigured
10: cs:WFConnection ro:Secondary/Unknown ds:UpToDate/DUnknown C r-----
    ns:0 nr:0 dw:0 dr:0 al:0 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:76
`;

/** MODEL: DRBD 9 with three copies. One peer is StandAlone, and one is intentionally diskless. */
export const SETUP_STATUS = `[
{
  "name": "r0",
  "node-id": 0,
  "role": "Primary",
  "suspended": false,
  "write-ordering": "flush",
  "devices": [
    {
      "volume": 0,
      "minor": 0,
      "disk-state": "UpToDate",
      "client": false,
      "quorum": true,
      "size": 65496,
      "read": 0,
      "written": 0,
      "al-writes": 0,
      "bm-writes": 0,
      "upper-pending": 0,
      "lower-pending": 0
    } ],
  "connections": [
    {
      "peer-node-id": 1,
      "name": "hatwo",
      "connection-state": "StandAlone",
      "congested": false,
      "peer-role": "Unknown",
      "ap-in-flight": 0,
      "rs-in-flight": 0,
      "peer_devices": [
        {
          "volume": 0,
          "replication-state": "Off",
          "peer-disk-state": "DUnknown",
          "peer-client": false,
          "resync-suspended": "no",
          "received": 0,
          "sent": 0,
          "out-of-sync": 512,
          "pending": 0,
          "unacked": 0,
          "has-sync-details": false,
          "has-online-verify-details": false,
          "percent-in-sync": 99.22
        } ]
    },
    {
      "peer-node-id": 2,
      "name": "hathree",
      "connection-state": "Connected",
      "congested": false,
      "peer-role": "Secondary",
      "ap-in-flight": 0,
      "rs-in-flight": 0,
      "peer_devices": [
        {
          "volume": 0,
          "replication-state": "Established",
          "peer-disk-state": "Diskless",
          "peer-client": true,
          "resync-suspended": "no",
          "received": 0,
          "sent": 0,
          "out-of-sync": 0,
          "pending": 0,
          "unacked": 0,
          "has-sync-details": false,
          "has-online-verify-details": false,
          "percent-in-sync": 100.00
        } ]
    } ]
}
]
`;

/** MODEL: `drbdadm dump` with one resource in DRBD 9 format, and one whose device is declared once for both hosts. */
export const DUMP = `# /etc/drbd.conf
global {
    usage-count yes;
}

common {
    disk {
        fencing          resource-and-stonith;
    }
}

# resource r0 on haone: not ignored, not stacked
# defined at /etc/drbd.d/r0.res:1
resource r0 {
    on haone {
        node-id 0;
        volume 0 {
            disk {
                resync-rate      10M;
            }
            device       /dev/drbd0 minor 0;
            disk         /dev/lodrbd;
            meta-disk    internal;
        }
        volume 1 {
            device       minor 12;
            disk         /dev/vg/logs;
            meta-disk    internal;
        }
        address          ipv4 10.0.0.1:7788;
    }
    on hatwo {
        node-id 1;
        volume 0 {
            device       /dev/drbd0 minor 0;
            disk         /dev/sdb1;
            meta-disk    internal;
        }
        address          ipv4 10.0.0.2:7788;
    }
    handlers {
        fence-peer       "/usr/lib/drbd/crm-fence-peer.9.sh --timeout 30; true {";
    }
}

# resource shared on haone: not ignored, not stacked
resource shared {
    device               /dev/drbd1 minor 1;
    meta-disk            internal;
    on haone {
        disk             /dev/sdc;
        address          ipv4 10.0.0.1:7789;
    }
    on hathree {
        disk             /dev/sdd;
        address          ipv4 10.0.0.3:7789;
    }
    disk {
        fencing          resource-only;
    }
}
`;

/** Output of `drbdadm dump` for DRBD 9 with two copies and a third host that only counts toward quorum. */
export const DUMP_TIEBREAKER = `# resource r0 on haone: not ignored, not stacked
# defined at /host/nine.res:2
resource r0 {
    volume 0 {
        device           /dev/drbd0 minor 0;
        disk             /dev/lodrbd;
        meta-disk        internal;
    }
    volume 1 {
        device           minor 12;
        disk             /dev/vg/logs;
        meta-disk        /dev/meta [0];
    }
    on haone {
        node-id 0;
        address          ipv4 10.77.0.1:7788;
    }
    on hatwo {
        node-id 1;
        address          ipv4 10.77.0.2:7788;
    }
    on hathree {
        node-id 2;
        volume 0 {
            disk         none;
        }
        volume 1 {
            disk         none;
        }
        address          ipv4 10.77.0.3:7788;
    }
    connection-mesh {
        hosts haone hatwo hathree;
    }
    options {
        quorum           majority;
        on-no-quorum     io-error;
    }
}

`;
