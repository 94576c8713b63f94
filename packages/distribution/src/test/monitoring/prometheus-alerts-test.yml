# Run with: promtool test rules prometheus-alerts-test.yml
rule_files: [../../main/monitoring/prometheus-alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="a"}', values: '1x30'}
      - {series: 'up{job="millrace", instance="b"}', values: '1x5 0x25'}
      - {series: 'millrace_active_controller{job="millrace", instance="a"}', values: '0x30'}
      - {series: 'millrace_consumer_lag_seconds{job="millrace", instance="a", group="g", topic="t"}', values: '0x5 900x25'}
      - {series: 'millrace_consumer_lag_seconds{job="millrace", instance="a", group="h", topic="t"}', values: '500x30'}
    alert_rule_test:
      - {eval_time: 5m, alertname: MillraceBrokerDown}
      - eval_time: 20m
        alertname: MillraceBrokerDown
        exp_alerts:
          - exp_labels: {severity: critical, job: millrace, instance: b}
            exp_annotations:
              summary: "Broker b does not answer"
              description: "Start it again. `millrace cluster status` shows what the other brokers know about it."
      - eval_time: 20m
        alertname: MillraceNoController
        exp_alerts:
          - exp_labels: {severity: critical, job: millrace}
            exp_annotations:
              summary: "Brokers have no active controller: their topics and replicas cannot change"
              description: "A majority of the metadata voters must run, and every broker must reach them. `millrace cluster status` names them, as does the log of a starting broker."
      - eval_time: 20m
        alertname: MillraceConsumerBehind
        exp_alerts:
          - exp_labels: {severity: warning, group: g, topic: t}
            exp_annotations:
              summary: "Group g is 15m 0s behind in t"
              description: "`millrace group describe g` shows its members and which partitions are behind."
  - interval: 1m
    input_series:
      - {series: 'millrace_dependency_up{instance="never", kind="token_keys", target="idp"}', values: '0x20'}
      - {series: 'millrace_dependency_blocks_logins{instance="never", kind="token_keys", target="idp"}', values: '1x20'}
      - {series: 'millrace_dependency_up{instance="stale", kind="token_keys", target="idp"}', values: '0x20'}
      - {series: 'millrace_dependency_blocks_logins{instance="stale", kind="token_keys", target="idp"}', values: '0x20'}
      - {series: 'millrace_dependency_up{instance="brief", kind="token_keys", target="idp"}', values: '1x10 0x9'}
      - {series: 'millrace_dependency_blocks_logins{instance="brief", kind="token_keys", target="idp"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: MillraceTokensRefused
        exp_alerts:
          - exp_labels: {severity: critical, instance: never, kind: token_keys, target: idp}
            exp_annotations:
              summary: "never accepts no tokens, because it has no keys from idp"
              description: "`millrace doctor` names the cause. Log in with a password, or read the log of the broker."
      - eval_time: 15m
        alertname: MillraceDependencyFails
        exp_alerts:
          - exp_labels: {severity: warning, instance: stale, kind: token_keys, target: idp}
            exp_annotations:
              summary: "stale cannot use idp (token_keys)"
              description: "`millrace doctor` names the cause and its effect."
  - interval: 1m
    input_series:
      - {series: 'millrace_tls_certificate_expiry_timestamp_seconds{instance="a", listener="SSL"}', values: '86400x5'}
      - {series: 'millrace_tls_certificate_expiry_timestamp_seconds{instance="b", listener="SSL"}', values: '8640000x5'}
    alert_rule_test:
      - eval_time: 2m
        alertname: MillraceCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, listener: SSL}
            exp_annotations:
              summary: "The certificate of listener SSL on a expires within 14 days"
              description: "Replace its key store. A restart renews a certificate that the cluster has issued."
  - interval: 1m
    input_series:
      - {series: 'millrace_restore_point_timestamp_seconds{job="stuck"}', values: '60x40'}
      - {series: 'millrace_restore_point_interval_seconds{job="stuck"}', values: '300x40'}
      - {series: 'millrace_restore_point_timestamp_seconds{job="fine"}', values: '0+60x40'}
      - {series: 'millrace_restore_point_interval_seconds{job="fine"}', values: '300x40'}
      - {series: 'millrace_restore_point_timestamp_seconds{job="new"}', values: '0x40'}
      - {series: 'millrace_restore_point_interval_seconds{job="new"}', values: '300x40'}
      - {series: 'process_start_time_seconds{job="new"}', values: '_x10 600x30'}
      - {series: 'millrace_restore_point_timestamp_seconds{job="never", cluster_name="production"}', values: '0x40'}
      - {series: 'millrace_restore_point_interval_seconds{job="never", cluster_name="production"}', values: '300x40'}
      - {series: 'process_start_time_seconds{job="never"}', values: '0x40'}
      - {series: 'millrace_restore_point_timestamp_seconds{job="off"}', values: '0x40'}
      - {series: 'millrace_restore_point_interval_seconds{job="off"}', values: '0x40'}
    alert_rule_test:
      - eval_time: 35m
        alertname: MillraceRestorePointOverdue
        exp_alerts:
          - exp_labels: {severity: warning, job: never, cluster_name: production}
            exp_annotations:
              summary: "production: The cluster has no recent restore point"
              description: "`millrace doctor` names the cause."
          - exp_labels: {severity: warning, job: stuck}
            exp_annotations:
              summary: "The cluster has no recent restore point"
              description: "`millrace doctor` names the cause."
  - interval: 1m
    input_series:
      - {series: 'millrace_connector_problem{workers="w", connector="down"}', values: '1x3 stale 1x6'}
      - {series: 'millrace_connector_problem{workers="w", connector="restarted"}', values: '1 1 0x8'}
    alert_rule_test:
      - eval_time: 7m
        alertname: MillraceConnectorProblem
        exp_alerts:
          - exp_labels: {severity: warning, workers: w, connector: down}
            exp_annotations:
              summary: "Connector down has failed, has no tasks or no worker, or makes no progress"
              description: "`millrace connector describe down` names the cause."
  - interval: 1m
    input_series:
      - {series: 'millrace_table_problem{table="orders"}', values: '1x10'}
      - {series: 'millrace_table_problem{table="recovered"}', values: '1 1 0x8'}
    alert_rule_test:
      - eval_time: 7m
        alertname: MillraceTableProblem
        exp_alerts:
          - exp_labels: {severity: warning, table: orders}
            exp_annotations:
              summary: "The Iceberg table orders gets no new records"
              description: "`millrace table status orders` names the cause."
  # Clusters in one scrape job: production vanishes, staging is renamed, and test is created anew.
  - interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="s"}', values: '1x30'}
      - {series: 'millrace_cluster_member{job="millrace", instance="p", cluster_id="1", cluster_name="production"}', values: '1x5 stale'}
      - {series: 'millrace_cluster_member{job="millrace", instance="s", cluster_id="2"}', values: '1x5 stale'}
      - {series: 'millrace_cluster_member{job="millrace", instance="s", cluster_id="2", cluster_name="staging"}', values: '_x6 1x24'}
      - {series: 'millrace_cluster_member{job="millrace", instance="t", cluster_id="3", cluster_name="test"}', values: '1x5 stale'}
      - {series: 'millrace_cluster_member{job="millrace", instance="t", cluster_id="4", cluster_name="test"}', values: '_x6 1x24'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname="MillraceClusterAbsent"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing", alertname="MillraceClusterAbsent"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceClusterAbsent", severity="critical", job="millrace", cluster_name="production"}', value: 1}
  # The whole scrape job vanishes.
  - interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="a"}', values: '1x5 stale'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname="MillraceClusterAbsent"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceClusterAbsent", severity="critical", job="millrace"}', value: 1}
  # A healthy cluster hides nothing of another one, and the alerts name the right one.
  - interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="p"}', values: '1x5 0x25'}
      - {series: 'millrace_cluster_member{job="millrace", instance="p", cluster_id="1", cluster_name="production"}', values: '1x5 stale'}
      - {series: 'millrace_controller_known{job="millrace", instance="q", cluster_name="production"}', values: '0x30'}
      - {series: 'millrace_active_controller{job="millrace", instance="q", cluster_name="production"}', values: '0x30'}
      - {series: 'millrace_brokers_fenced{job="millrace", instance="q", cluster_name="production"}', values: '1x30'}
      - {series: 'millrace_controller_known{job="millrace", instance="s", cluster_name="staging"}', values: '1x30'}
      - {series: 'millrace_active_controller{job="millrace", instance="s", cluster_name="staging"}', values: '1x30'}
      - {series: 'millrace_active_controller{job="millrace", namespace="old", instance="o"}', values: '0x30'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing", alertname="MillraceNoController"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceNoController", severity="critical", job="millrace", cluster_name="production"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceNoController", severity="critical", job="millrace", namespace="old"}', value: 1}
      - expr: ALERTS{alertstate="firing", alertname="MillraceBrokerDown"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceBrokerDown", severity="critical", job="millrace", instance="p", cluster_name="production"}', value: 1}
      - expr: ALERTS{alertstate="firing", alertname="MillraceBrokersFenced"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceBrokersFenced", severity="warning", job="millrace", cluster_name="production"}', value: 1}
  # A broker restarts, and waits for a majority without knowing the name of its cluster.
  - interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="p"}', values: '1x30'}
      - {series: 'millrace_cluster_member{job="millrace", instance="p", cluster_id="1", cluster_name="production"}', values: '1x5 stale'}
      - {series: 'millrace_controller_known{job="millrace", instance="p", cluster_name="production"}', values: '1x5 stale'}
      - {series: 'millrace_controller_known{job="millrace", instance="p"}', values: '_x6 0x24'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceNoController", severity="critical", job="millrace", cluster_name="production"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceClusterAbsent", severity="critical", job="millrace", cluster_name="production"}', value: 1}
  # A cluster is renamed, and then its broker stops. The alerts have only the new name.
  - interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="p"}', values: '1x11 0x20'}
      - {series: 'millrace_cluster_member{job="millrace", instance="p", cluster_id="1"}', values: '1x2 stale'}
      - {series: 'millrace_cluster_member{job="millrace", instance="p", cluster_id="1", cluster_name="staging"}', values: '_x3 1x2 stale'}
      - {series: 'millrace_cluster_member{job="millrace", instance="p", cluster_id="1", cluster_name="production"}', values: '_x6 1x5 stale'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceBrokerDown", severity="critical", job="millrace", instance="p", cluster_name="production"}', value: 1}
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceClusterAbsent", severity="critical", job="millrace", cluster_name="production"}', value: 1}
  # A copy with the same cluster id hides no absent cluster. Its controller is not scraped, but its other broker knows it.
  - interval: 1m
    input_series:
      - {series: 'millrace_cluster_member{job="millrace", namespace="prod", instance="p", cluster_id="1"}', values: '1x5 stale'}
      - {series: 'up{job="millrace", namespace="copy", instance="c"}', values: '1x30'}
      - {series: 'millrace_cluster_member{job="millrace", namespace="copy", instance="c", cluster_id="1"}', values: '1x30'}
      - {series: 'millrace_controller_known{job="millrace", namespace="copy", instance="c"}', values: '1x30'}
      - {series: 'millrace_active_controller{job="millrace", namespace="copy", instance="c"}', values: '0x30'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertstate="firing", alertname="MillraceClusterAbsent", severity="critical", job="millrace", namespace="prod"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'millrace_demoted_broker_wait_seconds{job="millrace", instance="a", broker="2", symptom="disk"}', values: '_x3 6x2 stale'}
      - {series: 'process_start_time_seconds{job="millrace", instance="a"}', values: '1x2 180x2 360x2 540x30'}
      - {series: 'process_start_time_seconds{job="millrace", instance="b"}', values: '1x2 180x40'}
      - {series: 'millrace_log_directory_usable_bytes{instance="a", directory="/d"}', values: '2x40'}
      - {series: 'millrace_log_directory_usable_bytes{instance="b", directory="/d"}', values: '20x40'}
      - {series: 'millrace_log_directory_volume_bytes{instance="a", directory="/d"}', values: '100x40'}
      - {series: 'millrace_log_directory_volume_bytes{instance="b", directory="/d"}', values: '100x40'}
    alert_rule_test:
      - eval_time: 10m
        alertname: MillraceBrokerSlow
        exp_alerts:
          - exp_labels: {severity: warning, job: millrace, broker: "2", symptom: disk}
            exp_annotations:
              summary: "Broker 2 was demoted, because records waited 6s for it"
              description: "Check its disks and its network. `millrace cluster changes` has the evidence."
      - {eval_time: 20m, alertname: MillraceBrokerSlow}
      - eval_time: 10m
        alertname: MillraceBrokerRestarts
        exp_alerts:
          - exp_labels: {severity: warning, job: millrace, instance: a}
            exp_annotations:
              summary: "Broker a has restarted 3 times in half an hour"
              description: "The last lines of its log before each start name the cause. Without any, look for the kernel's out-of-memory killer."
      - eval_time: 20m
        alertname: MillraceDiskAlmostFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, directory: /d}
            exp_annotations:
              summary: "The disk of /d on a has only 2% free"
              description: "Add space, or shorten the retention of the largest topics: `millrace topic top --by size`."
  - interval: 1m
    input_series:
      - {series: 'millrace_standby_problems{job="millrace", instance="a"}', values: '0x9 1x10'}
      - {series: 'millrace_standby_problems{job="millrace", instance="b"}', values: '0x20'}
      - {series: 'millrace_standby_lag_seconds{job="millrace", instance="a"}', values: '1 90 1x7 120x10'}
    alert_rule_test:
      - {eval_time: 9m, alertname: MillraceStandbyStopped}
      - {eval_time: 9m, alertname: MillraceStandbyBehind}
      - eval_time: 12m
        alertname: MillraceStandbyStopped
        exp_alerts:
          - exp_labels: {severity: critical, job: millrace}
            exp_annotations:
              summary: "The standby has stopped copying some or all topics"
              description: "`millrace standby status` names the cause, and what a failover would lose."
      - eval_time: 18m
        alertname: MillraceStandbyBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: millrace}
            exp_annotations:
              summary: "The standby is 2m 0s behind its primary"
              description: "`millrace standby status` shows the lag of each topic."
  - interval: 1m
    input_series:
      - {series: 'millrace_bucket_transport_failures_total{job="millrace", instance="a"}', values: '0 0 3 3 9x8 11+2x20'}
    alert_rule_test:
      - {eval_time: 15m, alertname: MillraceBucketTransportFails}
      - eval_time: 30m
        alertname: MillraceBucketTransportFails
        exp_alerts:
          - exp_labels: {severity: warning, job: millrace}
            exp_annotations:
              summary: "Records cross racks directly, because the bucket is slow or fails"
              description: "None is lost, but that traffic costs money. `millrace doctor` names the cause."
