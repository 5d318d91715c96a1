# Prometheus alert rules for Holdfast. Add this file to rule_files in prometheus.yml.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastDown
        expr: holdfast_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The Holdfast daemon on {{ $labels.instance }} is not responding'
          description: 'On a cluster node, run crm explain quorum'
      - alert: HoldfastNodeOffline
        expr: ha_cluster_pacemaker_nodes{status="online"} == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.node }} is offline'
          description: 'On a cluster node, run crm explain {{ $labels.node }}'
      - alert: HoldfastNoQuorum
        expr: ha_cluster_corosync_quorate == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has no quorum'
          description: 'On a cluster node, run crm explain quorum'
      - alert: HoldfastWaitingForHuman
        expr: holdfast_waiting_for_human == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The cluster cannot recover without an administrator'
          description: 'On a cluster node, run crm status and crm explain fence'
      - alert: HoldfastFailoverNotReady
        expr: holdfast_failover_ready == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The cluster could not recover from a failure of {{ $labels.node }}'
          description: 'On a cluster node, run crm explain readiness {{ $labels.node }}'
      - alert: HoldfastLinkDown
        expr: holdfast_link_up == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Link {{ $labels.link }} to {{ $labels.peer }} is down'
          description: 'On a cluster node, run crm explain {{ $labels.peer }}'
      - alert: HoldfastResourceDown
        expr: holdfast_resource_down == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.resource }} should be running but is not'
          description: 'On a cluster node, run crm explain {{ $labels.resource }}'
      - alert: HoldfastSplitBrain
        expr: ha_cluster_drbd_split_brain == 1
        labels:
          severity: critical
        annotations:
          summary: 'Each copy of DRBD resource {{ $labels.resource }} has data that the other lacks'
          description: 'On a cluster node, run crm volume status and crm explain readiness'
      - alert: HoldfastDrbdStandAlone
        expr: holdfast_drbd_standalone == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'DRBD resource {{ $labels.resource }} has given up its connection and is not replicating'
          description: 'On a cluster node, run crm volume status and crm explain readiness'
      - alert: HoldfastFencingUntested
        expr: time() - holdfast_fence_last_proof_timestamp_seconds > 90 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'Fencing of {{ $labels.target }} by {{ $labels.device }} has not been verified for 90 days'
          description: 'On a cluster node, run crm fence drill {{ $labels.target }} and crm explain fence'
      - alert: HoldfastOperationNearTimeout
        expr: holdfast_operation_timeout_ratio > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The {{ $labels.action }} of {{ $labels.resource }} needed more than 80% of its timeout'
          description: 'On a cluster node, run crm explain {{ $labels.resource }}'
      - alert: HoldfastMaintenanceLeftOn
        expr: holdfast_override == 1
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: 'The {{ $labels.kind }} setting of {{ $labels.scope }} {{ $labels.id }} is more than a day old'
          description: 'On a cluster node, run crm explain readiness'
      - alert: HoldfastMoveLeftInPlace
        expr: holdfast_move_constraints > 0
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: 'A manual move or ban is more than a day old'
          description: 'On a cluster node, run crm status and crm explain readiness'
