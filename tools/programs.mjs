// The programs that `npm run GROUP -- NAME` starts. Each entry is a path and a description for the list.
export const PROGRAM_GROUPS = {
  accept: {
    summary: 'Run an acceptance test. Most of them need root.',
    programs: {
      agents: [
        'test/dist-test/acceptance/agents/accept-main.js',
        "Debian's resource agents on two simulated machines",
      ],
      analyze: [
        'test/dist-test/acceptance/analyze/accept-main.js',
        'ten predictions of `crm analyze`, compared with real daemons',
      ],
      ansible: [
        'test/dist-test/acceptance/install/ansible-main.js',
        'cluster setup on two fresh hosts with the Ansible role',
      ],
      arbiter: [
        'test/dist-test/acceptance/arbiter/accept-main.js',
        'two nodes and a quorum device, with every combination of link failures',
      ],
      arm64: [
        'test/dist-test/acceptance/packages/arm64-main.js',
        'a node on the arm64 runtime, under qemu-user',
      ],
      deb: [
        'test/dist-test/acceptance/packages/deb-accept-main.js',
        'the Debian packages on a fresh Debian system',
      ],
      'debian-services': [
        'test/dist-test/acceptance/debian-services/accept-main.js',
        'eight Debian services through an overload, a move, a freeze and a power cut, judged by their clients',
      ],
      'hot-standby': [
        'test/dist-test/acceptance/served/hot-main.js',
        'a hot standby under a lasting load, with packet loss, and its idle CPU time',
      ],
      rpm: [
        'test/dist-test/acceptance/packages/rpm-accept-main.js',
        'the RPMs with rpm, dnf, zypper and rpmlint',
      ],
      drbd: [
        'test/dist-test/acceptance/volumes/recorder-main.js',
        'records real DRBD, as the reference for the simulated DRBD',
      ],
      'drbd-handlers': [
        'test/dist-test/acceptance/volumes/handler-recorder-main.js',
        "records LINBIT's handlers on real DRBD, as the reference for their model",
      ],
      'drbd-guide': [
        'test/dist-test/acceptance/volumes/guide-main.js',
        "the cluster from a DRBD guide, with LINBIT's agent on real DRBD",
      ],
      explain: [
        'test/dist-test/acceptance/explain/accept-main.js',
        'the fixes that `crm explain` suggests for five failures',
      ],
      fencing: [
        'test/dist-test/acceptance/fencing/accept-main.js',
        "fencing scenarios, including those of Pacemaker's regression suite",
      ],
      guide: [
        'test/dist-test/acceptance/guide/accept-main.js',
        'the commands of the guide, compared with the output that it shows',
      ],
      'previous-guide': [
        'test/dist-test/acceptance/guide/previous-main.js',
        "the commands of the latest release's guide as a script, with and without a terminal",
      ],
      install: [
        'test/dist-test/acceptance/install/accept-main.js',
        'cluster setup on two fresh hosts, as a new user performs it',
      ],
      estimates: [
        'test/dist-test/acceptance/estimates-main.js',
        'the failover estimates after a rehearsal, against measured times',
      ],
      kubernetes: [
        'test/dist-test/acceptance/kubernetes/accept-main.js',
        'real Kubernetes from `crm setup kubernetes`, under 20 faults',
      ],
      npm: [
        'test/dist-test/acceptance/packages/npm-accept-main.js',
        'installation of the npm package from a Git URL',
      ],
      patch: [
        'test/dist-test/acceptance/patch/accept-main.js',
        'crm cluster patch with real apt on a whole shop under writing clients, on real DRBD',
      ],
      postgres: [
        'test/dist-test/acceptance/postgres/faults-main.js',
        'PostgreSQL under random faults, with a check of every acknowledged commit',
      ],
      record: [
        'test/dist-test/acceptance/served/record-main.js',
        'compares the record of outages with a client during 20 events',
      ],
      served: [
        'test/dist-test/acceptance/served/accept-main.js',
        'one fault at a time on a rehearsed pair, with a client as the judge',
      ],
      sites: [
        'test/dist-test/acceptance/sites/accept-main.js',
        'a pair for each common kind of fencing hardware, from setup to the power loss of each node',
      ],
      blackouts: [
        'test/dist-test/acceptance/postgres/blackouts-main.js',
        'blackouts of a site with PostgreSQL and no operator',
      ],
      'power-cuts': [
        'tools/demo/dist/power-cuts/main.js',
        "100 power cuts under the demonstration's till, with a check of every receipt",
      ],
      'ra-test': [
        'test/dist-test/acceptance/ra-test/accept-main.js',
        'the reports of `crm ra test` for correct and faulty agents',
      ],
      repository: [
        'test/dist-test/acceptance/packages/repository-main.js',
        'the output of `npm run release`: an installation with apt, and an upgrade on real DRBD',
      ],
      ring: [
        'test/dist-test/acceptance/ring/accept-main.js',
        "the ring's ordering guarantees under partitions, freezes, crashes and floods",
      ],
      rollout: [
        'test/dist-test/acceptance/install/rollout-main.js',
        'a site that is built with Ansible, moved to another subnet, renumbered and patched',
      ],
      runtime: [
        'test/dist-test/acceptance/runtime/accept-main.js',
        'the scenarios of the runtime specification',
      ],
      services: [
        'test/dist-test/acceptance/services/accept-main.js',
        "Debian's units of five services through a reboot, a power cut and a reinstallation",
      ],
      migration: [
        'test/dist-test/acceptance/volumes/migration-main.js',
        'live migration on real DRBD through link failures and power cuts',
      ],
      'setup-etcd': [
        'test/dist-test/acceptance/volumes/etcd-main.js',
        'the etcd of `crm setup kubernetes` through three power cuts, on real DRBD',
      ],
      'setup-rebuild': [
        'test/dist-test/acceptance/volumes/rebuild-main.js',
        'a pair with a database, an application and a share is lost and rebuilt, on real DRBD',
      ],
      'setup-postgres': [
        'test/dist-test/acceptance/recipes/postgres-main.js',
        '`crm setup postgres` for a new and an existing database, on two hosts with systemd',
      ],
      'setup-service': [
        'test/dist-test/acceptance/volumes/recipe-main.js',
        '`crm setup service` on used and blank disks, its rollback and its removal, on real DRBD',
      ],
      'setup-vm': [
        'test/dist-test/acceptance/volumes/guest-main.js',
        '`crm setup vm`, `crm vm edit`, `crm vm grow` and the removal of a guest, on real DRBD',
      ],
      soak: [
        'test/dist-test/acceptance/soak/accept-main.js',
        '90 minutes of constant change, with limits on memory, descriptors and disk space',
      ],
      'switch-reboots': [
        'test/dist-test/acceptance/switch-reboots/accept-main.js',
        '30 outages of a switch that carries both the ring and the PDU',
      ],
      upgrade: [
        'test/dist-test/acceptance/packages/upgrade-main.js',
        'an upgrade from the package of the previous release, with services running',
      ],
      vm: [
        'test/dist-test/acceptance/vm/accept-main.js',
        'a frozen daemon on a virtual machine with a hardware watchdog',
      ],
      volume: [
        'test/dist-test/acceptance/volumes/volume-main.js',
        'failures and maintenance of a volume under a service, on real DRBD',
      ],
      wiring: [
        'test/dist-test/acceptance/wiring/accept-main.js',
        'each cable and switch of three wirings fails under a volume and PostgreSQL, on real DRBD',
      ],
    },
  },
  bench: {
    summary:
      'Run a benchmark. With --check, it fails on a safety violation or a repeated regression.',
    programs: {
      all: [
        'tools/bench/report.mjs',
        'every benchmark whose prerequisites are present, with a summary',
      ],
      arbiter: [
        'tools/bench/dist/arbiter/main.js',
        'memory and latency of a quorum device, compared with corosync-qnetd',
      ],
      cib: [
        'tools/bench/dist/cib/main.js',
        'large and concurrent configuration changes, compared with Pacemaker',
      ],
      commands: [
        'tools/bench/dist/commands/main.js',
        'the CPU time of `crm` commands with 2 and with 100 services',
      ],
      failover: [
        'tools/bench/dist/failover/main.js',
        "a client's outage after each kind of failure, compared with Corosync and Pacemaker",
      ],
      files: [
        'test/dist-test/acceptance/files/bench-main.js',
        'the CPU time and memory of `crm resource sync-files`, compared with tar',
      ],
      forecast: [
        'tools/bench/dist/scheduler/forecast-main.js',
        'the failover forecast for a large cluster, compared with one scheduler run',
      ],
      idle: [
        'tools/bench/dist/idle/main.js',
        'the CPU time and the writes of an idle PostgreSQL pair, compared with PAF under Pacemaker',
      ],
      keepalived: [
        'test/dist-test/acceptance/served/bench-main.js',
        'the outage of nginx behind an address, compared with keepalived',
      ],
      kubernetes: [
        'test/dist-test/acceptance/kubernetes/bench-main.js',
        'the failover of a Pod, compared with the same cluster without the agent',
      ],
      migration: [
        'test/dist-test/acceptance/served/migration-bench-main.js',
        'the pause of a virtual machine in a move, compared with virsh migrate',
      ],
      patroni: [
        'test/dist-test/acceptance/patroni/bench-main.js',
        'the outage of a PostgreSQL client, compared with Patroni and with one server',
      ],
      postgres: [
        'tools/bench/dist/postgres/main.js',
        'the outage of a PostgreSQL client, compared with PAF under Pacemaker',
      ],
      replication: [
        'test/dist-test/acceptance/replication/bench-main.js',
        "the copy rate and the pauses of a DRBD volume, compared with 0.5.0's settings",
      ],
      ring: [
        'tools/bench/dist/ring/main.js',
        'throughput, latency and failure detection, compared with Corosync',
      ],
      runtime: [
        'tools/bench/dist/runtime/main.js',
        'a two-node cluster, compared with Corosync, Pacemaker and crmsh',
      ],
      scheduler: [
        'tools/bench/dist/scheduler/main.js',
        'time and memory of the scheduler, compared with crm_simulate',
      ],
      start: ['tools/bench/start.mjs', 'startup time, and the CPU time of `crm status`'],
    },
  },
  fuzz: {
    summary: 'Test a component with random input.',
    programs: {
      accepted: [
        'test/dist-test/fuzz/accepted-main.js',
        'a simulated pair, with any input that it accepts',
      ],
      explain: [
        'test/dist-test/scheduler/explain/main.js',
        'explanations for mutated CIBs, by changing each reported cause',
      ],
      ring: ['test/dist-test/fuzz/ring-main.js', "the ring's decoders, with malformed datagrams"],
      scheduler: ['test/dist-test/scheduler/fuzz-main.js', 'the scheduler, with mutated CIBs'],
      shell: [
        'test/dist-test/fuzz/shell-main.js',
        "the shell's parsers, with corrupted lines and files",
      ],
    },
  },
  score: {
    summary: 'Count the recorded cases in which Holdfast matches the original program.',
    programs: {
      scheduler: [
        'test/dist-test/scheduler/score-main.js',
        "the cases of Pacemaker's scheduler test suite",
      ],
      shell: ['packages/crm/dist-test/score-main.js', 'recorded crmsh sessions'],
    },
  },
};
