# Prometheus alert rules for Holdfast. Add this file to rule_files in prometheus.yml.
# With several clusters, give the targets of each one a unique label "site".
groups:
  - name: holdfast
    rules:
      # 1 if a node's series are current, and otherwise 0. A Pushgateway keeps the last series of a dead node, so the
      # other rules ignore nodes that are not reporting. The last line finds sites whose series have disappeared.
      - record: holdfast:node_reporting
        expr: |
          (timestamp(push_time_seconds) - push_time_seconds < bool 3 * holdfast_heartbeat_interval_seconds)
          or 0 * holdfast_up + 1
          or 0 * up{job="holdfast"}
          or (up == 0 and last_over_time(holdfast:node_reporting[1h]))
          or 0 * last_over_time(holdfast_up{site!=""}[1d])
      # A node without quorum does not know what runs elsewhere.
      - record: holdfast:node_quorate
        expr: ha_cluster_corosync_quorate == 1 and on (job, site, instance) holdfast:node_reporting == 1
      # The first matching line applies: 8 dark, 7 down, 6 needs an administrator, 5 not ready, 4 needs attention,
      # 3 unknown, 2 not proven, 1 stopped or nothing to fail over, 0 proven. Nodes with 0.6.0 lack holdfast_verdict.
      - record: holdfast:site_state
        expr: |
          8 * group by (site) (max by (site) (holdfast:node_reporting) == 0)
          or 7 * group by (site) (holdfast:node_reporting unless on (site) holdfast:node_quorate)
          or 7 * group by (site) (holdfast_resource_down == 1 and on (job, site, instance) holdfast:node_quorate)
          or 7 * group by (site) (holdfast_finding{impact="down"} and on (job, site, instance) holdfast:node_quorate)
          or 6 * group by (site) (holdfast_waiting_for_human == 1 and on (job, site, instance) holdfast:node_quorate)
          or 5 * group by (site) (holdfast_failover_ready == 0 and on (job, site, instance) holdfast:node_quorate)
          or 4 * group by (site) (holdfast_rehearsal_success == 0 and on (job, site, instance) holdfast:node_quorate)
          or 4 * group by (site) (holdfast_finding{impact=~"unsafe|no-failover|attention"} and on (job, site, instance) holdfast:node_quorate)
          or 3 * group by (site) (holdfast:node_reporting unless on (job, site, instance) holdfast:node_quorate)
          or 3 * group by (site) (holdfast_verdict{verdict=~"unknown|starting"} == 1 and on (job, site, instance) holdfast:node_quorate)
          or 2 * group by (site) (holdfast_verdict{verdict="unproven"} == 1 and on (job, site, instance) holdfast:node_quorate)
          or 1 * group by (site) (holdfast_verdict{verdict=~"stopped|unconfigured"} == 1 and on (job, site, instance) holdfast:node_quorate)
          or 3 * group by (site) (holdfast_failover_verdict{verdict="unknown"} == 1 and on (job, site, instance) holdfast:node_quorate)
          or 2 * group by (site) (holdfast_failover_verdict{verdict="unproven"} == 1 and on (job, site, instance) holdfast:node_quorate)
          or 1 * group by (site) (holdfast_failover_verdict{verdict="not-applicable"} == 1 and on (job, site, instance) holdfast:node_quorate)
          or 0 * group by (site) (holdfast_failover_verdict{verdict="proven"} == 1 and on (job, site, instance) holdfast:node_quorate)
          or 3 * group by (site) (holdfast:node_reporting)
      - alert: HoldfastSiteDark
        expr: max without (instance) (holdfast:node_reporting) == 0 unless on (site) holdfast:node_reporting == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}No node is reporting'
          description: 'Check the power and the network of the site; then run crm web status and crm explain quorum'
      - alert: HoldfastNodeUnreachable
        expr: holdfast:node_reporting == 0 and on (site) holdfast:node_reporting == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}{{ $labels.instance }} is not reporting'
          description: 'On that node, run crm web status and crm explain quorum'
      - alert: HoldfastDown
        expr: holdfast_up == 0 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}The Holdfast daemon on {{ $labels.instance }} is not responding'
          description: 'On a cluster node, run crm explain quorum'
      - alert: HoldfastNodeOffline
        expr: ha_cluster_pacemaker_nodes{status="online"} == 0 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}Node {{ $labels.node }} is offline'
          description: 'On a cluster node, run crm explain {{ $labels.node }}'
      - alert: HoldfastNoQuorum
        expr: ha_cluster_corosync_quorate == 0 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}{{ $labels.instance }} has no quorum'
          description: 'On a cluster node, run crm explain quorum'
      - alert: HoldfastWaitingForHuman
        expr: holdfast_waiting_for_human == 1 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}The cluster cannot recover without an administrator'
          description: 'On a cluster node, run crm status and crm explain fence'
      - alert: HoldfastFailoverNotReady
        expr: holdfast_failover_ready == 0 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}The cluster could not recover from a failure of {{ $labels.node }}'
          description: 'On a cluster node, run crm explain readiness {{ $labels.node }}'
      - alert: HoldfastFinding
        expr: holdfast_finding{impact=~"down|unsafe|no-failover|attention"} unless on (job, site, instance) holdfast:node_reporting == 0
        for: 5m
        labels:
          severity: '{{ if eq $labels.impact "down" "unsafe" }}critical{{ else }}warning{{ end }}'
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}{{ $labels.code }} {{ $labels.subject }} ({{ $labels.impact }})'
          description: 'On a cluster node, run crm cluster health and crm explain readiness'
      - alert: HoldfastLinkDown
        expr: holdfast_link_up == 0 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}Link {{ $labels.link }} to {{ $labels.peer }} is down'
          description: 'On a cluster node, run crm explain {{ $labels.peer }}'
      - alert: HoldfastResourceDown
        expr: holdfast_resource_down == 1 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}{{ $labels.resource }} should be running but is not'
          description: 'On a cluster node, run crm explain {{ $labels.resource }}'
      - alert: HoldfastSplitBrain
        expr: ha_cluster_drbd_split_brain == 1 unless on (job, site, instance) holdfast:node_reporting == 0
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}Each copy of DRBD resource {{ $labels.resource }} has data that the other lacks'
          description: 'On a cluster node, run crm volume status and crm explain readiness'
      - alert: HoldfastDrbdStandAlone
        expr: holdfast_drbd_standalone == 1 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}DRBD resource {{ $labels.resource }} has given up its connection and is not replicating'
          description: 'On a cluster node, run crm volume status and crm explain readiness'
      - alert: HoldfastFencingUntested
        expr: time() - holdfast_fence_last_proof_timestamp_seconds > 90 * 86400 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}Fencing of {{ $labels.target }} by {{ $labels.device }} has not been verified for 90 days'
          description: 'On a cluster node, run crm fence drill {{ $labels.target }} and crm explain fence'
      - alert: HoldfastOperationNearTimeout
        expr: holdfast_operation_timeout_ratio > 0.8 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}The {{ $labels.action }} of {{ $labels.resource }} needed more than 80% of its timeout'
          description: 'On a cluster node, run crm explain {{ $labels.resource }}'
      - alert: HoldfastMaintenanceLeftOn
        expr: holdfast_override == 1 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}The {{ $labels.kind }} setting of {{ $labels.scope }} {{ $labels.id }} is more than a day old'
          description: 'On a cluster node, run crm explain readiness'
      - alert: HoldfastMoveLeftInPlace
        expr: holdfast_move_constraints > 0 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}A manual move or ban is more than a day old'
          description: 'On a cluster node, run crm status and crm explain readiness'
      - alert: HoldfastFailoverUnknown
        expr: holdfast_failover_verdict{verdict="unknown"} == 1 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}{{ $labels.instance }} cannot tell whether a failover would work'
          description: 'On a cluster node, run crm explain readiness'
      - alert: HoldfastFailoverNotProven
        expr: holdfast_failover_verdict{verdict="unproven"} == 1 unless on (job, site, instance) holdfast:node_reporting == 0
        for: 1d
        labels:
          severity: info
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}Failover has been ready but not proven for a day'
          description: 'On a cluster node, run crm explain readiness'
      - alert: HoldfastRehearsalFailed
        expr: holdfast_rehearsal_success == 0 unless on (job, site, instance) holdfast:node_reporting == 0
        labels:
          severity: warning
        annotations:
          summary: '{{ with $labels.site }}{{ . }}: {{ end }}The last rehearsal failed'
          description: 'On a cluster node, run crm explain readiness'
