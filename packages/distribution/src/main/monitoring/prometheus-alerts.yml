# Alert rules for Prometheus. Load them with rule_files in prometheus.yml. They expect the brokers in a scrape job named "millrace".
# One Prometheus can watch several clusters. The labels namespace (from Kubernetes) and cluster_name (from cluster.name) keep them apart.
groups:
  - name: millrace
    rules:
      - alert: MillraceBrokerDown
        # Prometheus makes the series "up", so the name of the cluster comes from the broker's last answer.
        # The subquery prefers the latest name of a renamed cluster. last_over_time adds a broker that has run for less than its step.
        expr: >
          (up{job="millrace"} == 0) * on (job, namespace, instance) group_left (cluster_name)
          topk by (job, namespace, instance) (
            1, max_over_time(timestamp(millrace_cluster_member)[1d:1m]) or last_over_time(millrace_cluster_member[1d])
          )
          or on (job, namespace, instance) up{job="millrace"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Broker {{ $labels.instance }} does not answer"
          description: "Start it again. `millrace cluster status` shows what the other brokers know about it."
      - alert: MillraceClusterAbsent
        # The series of a broker that service discovery no longer lists just end. A cluster that has the same name counts as the same.
        # A broker that is starting has no millrace_cluster_member. A renamed cluster has its latest name. A copy in another namespace can have the same id.
        expr: >
          group by (job, namespace, cluster_name) (
            topk by (job, namespace, cluster_id) (
              1, max_over_time(timestamp(millrace_cluster_member)[1d:1m]) or last_over_time(millrace_cluster_member[1d])
            )
            unless on (namespace, cluster_id) millrace_cluster_member
            unless on (job, namespace, cluster_name) millrace_cluster_member{cluster_name!=""}
          )
          or on (job) absent(up{job="millrace"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}All brokers of the cluster are absent or still starting"
          description: "Start the absent brokers, or repair the scrape job. /health/ready of a starting broker says why it waits. If you have removed the cluster, silence this alert for a day."
      - alert: MillraceBrokersFenced
        # This also covers one broker that service discovery no longer lists.
        expr: max by (job, namespace, cluster_name) (millrace_brokers_fenced) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The cluster is short of {{ $value }} of its brokers"
          description: "`millrace cluster status` names them."
      - alert: MillraceBrokerSlow
        # A broker that returns and is demoted again keeps the alert firing.
        expr: max by (job, namespace, cluster_name, broker, symptom) (max_over_time(millrace_demoted_broker_wait_seconds[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Broker {{ $labels.broker }} was demoted, because records waited {{ $value | humanizeDuration }} for it"
          description: "Check its disks and its network. `millrace cluster changes` has the evidence."
      - alert: MillraceBrokerRestarts
        expr: changes(process_start_time_seconds{job="millrace"}[30m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Broker {{ $labels.instance }} has restarted {{ $value }} times in half an hour"
          description: "The last lines of its log before each start name the cause. Without any, look for the kernel's out-of-memory killer."
      - alert: MillracePartitionsWithoutLeader
        expr: max by (job, namespace, cluster_name) (millrace_partitions_without_leader) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $value }} partitions have no leader: clients cannot use them"
          description: "Start the missing brokers. `millrace cluster status` names them."
      - alert: MillraceProducersRejected
        expr: millrace_partitions_under_min_isr > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $value }} partitions on {{ $labels.instance }} reject producers with acks=all"
          description: "Fewer replicas are in sync than min.insync.replicas. Start the missing brokers."
      - alert: MillraceNoController
        # Each broker answers for itself, so the controller of another cluster hides nothing. Brokers of 1.0.0 have only the second metric.
        # A starting broker knows only a name that is in its own configuration. Otherwise the name comes from its earlier answers.
        expr: >
          min by (job, namespace, cluster_name) (
            millrace_controller_known{cluster_name=""} * on (job, namespace, instance) group_left (cluster_name)
            topk by (job, namespace, instance) (
              1, max_over_time(timestamp(millrace_cluster_member)[1d:1m]) or last_over_time(millrace_cluster_member[1d])
            )
            or on (job, namespace, instance) millrace_controller_known
          ) == 0
          or on (job, namespace) (
            sum by (job, namespace) (millrace_active_controller) == 0 unless on (job, namespace) millrace_controller_known
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Brokers have no active controller: their topics and replicas cannot change"
          description: "A majority of the metadata voters must run, and every broker must reach them. `millrace cluster status` names them, as does the log of a starting broker."
      - alert: MillracePartitionsUnderReplicated
        expr: millrace_partitions_under_replicated > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $value }} partitions that {{ $labels.instance }} leads have a replica that is not in sync"
          description: "A broker is down or too slow. /health/ready of each broker names its partitions."
      - alert: MillraceLogDirectoryOffline
        expr: millrace_log_directory_online == 0
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Log directory {{ $labels.directory }} of {{ $labels.instance }} has failed"
          description: "Check the disk. The log of the broker names the error."
      - alert: MillraceLogDirectoryFull
        expr: millrace_log_directory_full == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Log directory {{ $labels.directory }} of {{ $labels.instance }} is full: its replicas accept no records"
          description: "Free space, add a directory or shorten retention. Appends resume by themselves."
      - alert: MillraceDiskAlmostFull
        expr: millrace_log_directory_usable_bytes / millrace_log_directory_volume_bytes < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The disk of {{ $labels.directory }} on {{ $labels.instance }} has only {{ $value | humanizePercentage }} free"
          description: "Add space, or shorten the retention of the largest topics: `millrace topic top --by size`."
      - alert: MillraceDiskFillsUp
        expr: >
          predict_linear(millrace_log_directory_usable_bytes[6h], 24 * 3600) < 0
          and millrace_log_directory_usable_bytes / millrace_log_directory_volume_bytes < 0.3
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The disk of {{ $labels.directory }} on {{ $labels.instance }} will be full within a day"
          description: "Shorten the retention of the largest topics, or move partitions: `millrace cluster rebalance`."
      - alert: MillraceConsumerBehind
        # One scrape without a value must not restart the wait.
        expr: max by (namespace, cluster_name, group, topic) (last_over_time(millrace_consumer_lag_seconds[2m])) > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
          description: "`millrace group describe {{ $labels.group }}` shows its members and which partitions are behind."
      - alert: MillraceConsumerLagUnknown
        expr: millrace_consumer_lag_complete == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} cannot measure the lag of some groups"
          description: "MillraceConsumerBehind does not cover them. `millrace group lag` names them, and `millrace doctor` finds absent leaders."
      - alert: MillraceConnectorProblem
        # One scrape without a value must not restart the wait.
        expr: max by (namespace, cluster_name, workers, connector) (last_over_time(millrace_connector_problem[2m])) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Connector {{ $labels.connector }} has failed, has no tasks or no worker, or makes no progress"
          description: "`millrace connector describe {{ $labels.connector }}` names the cause."
      - alert: MillraceTableProblem
        # One scrape without a value must not restart the wait.
        expr: max by (namespace, cluster_name, table) (last_over_time(millrace_table_problem[2m])) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The Iceberg table {{ $labels.table }} gets no new records"
          description: "`millrace table status {{ $labels.table }}` names the cause."
      - alert: MillraceDeadLetters
        # One scrape without a value must not restart the wait.
        expr: max by (namespace, cluster_name, group, topic) (last_over_time(millrace_share_group_dead_letter_records[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Queue {{ $labels.group }} has given up jobs, whose letters are in {{ $labels.topic }}"
          description: "Read the letters and repair the cause. `millrace queue redrive GROUP` gives them back, and `millrace topic purge TOPIC` discards them."
      - alert: MillraceDeadLettersDropped
        expr: increase(millrace_share_group_dead_letters_total{result=~"dropped|refused"}[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} cannot write the dead letters of a queue"
          description: "`millrace doctor` names the queue and the cause. The log of the broker has the offsets."
      - alert: MillraceJobsDeleted
        expr: increase(millrace_share_group_deleted_records_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Retention or a purge has deleted unfinished jobs of a queue on {{ $labels.instance }}"
          description: "The log of the broker names the queue and the partition. Add workers, or raise the retention of the topic."
      - alert: MillraceRequestErrors
        expr: >
          sum by (namespace, cluster_name, instance, api) (rate(millrace_request_errors_total{api=~"Produce|Fetch"}[5m]))
          / sum by (namespace, cluster_name, instance, api) (rate(millrace_requests_total{api=~"Produce|Fetch"}[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $value | humanizePercentage }} of the {{ $labels.api }} requests to {{ $labels.instance }} fail"
          description: "The log of the broker and of the clients name the errors."
      - alert: MillraceCorruptRecords
        # Damage that is found at startup can be counted before the first scrape.
        expr: >
          increase(millrace_corrupt_batches_total[1h]) > 0
          or (millrace_corrupt_batches_total > 0 and ignoring (cluster_name) process_uptime_seconds < 3600)
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} has found damaged records"
          description: "It repairs them from other replicas. Check its disks, and run `millrace cluster verify`."
      - alert: MillraceDamageNotRepaired
        expr: millrace_damaged_ranges > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} has damaged or lost records that are not repaired"
          description: "`millrace doctor` names the offsets and the next step."
      - alert: MillraceUnknownLogs
        expr: millrace_unknown_logs > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} has {{ $value }} logs that the cluster metadata does not know"
          description: "Clients cannot read their records. `millrace topic unknown` lists them: adopt or discard them."
      - alert: MillraceClockWrong
        expr: millrace_clock_error_seconds > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}"
          description: "Correct it. With one or two brokers, records are deleted by a clock that has jumped, after a wait that `millrace doctor` names."
      - alert: MillraceObjectsLost
        expr: millrace_remote_losses > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} has found missing or damaged objects that it cannot upload again"
          description: "`millrace cluster verify --no-download` names them and the next step."
      - alert: MillraceUploadsFail
        expr: millrace_remote_failing_partitions > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} cannot upload or delete remote segments"
          description: "Its disks fill until uploads succeed. `millrace doctor` names the cause."
      - alert: MillraceRemoteReadsFail
        expr: rate(millrace_remote_read_errors_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} cannot read remote records"
          description: "`millrace doctor` names the cause."
      - alert: MillraceRestorePointsFail
        expr: max by (job, namespace, cluster_name) (millrace_restore_point_failing) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Restore points fail or are incomplete, or the object store has a history that the cluster does not know"
          description: "`millrace doctor` names the cause."
      - alert: MillraceRestorePointOverdue
        expr: >
          time() - (
            max by (job, namespace, cluster_name) (millrace_restore_point_timestamp_seconds > 0)
            or min by (job, namespace, cluster_name) (0 * millrace_restore_point_interval_seconds + ignoring (cluster_name) group_left process_start_time_seconds)
          ) > 3 * max by (job, namespace, cluster_name) (millrace_restore_point_interval_seconds > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The cluster has no recent restore point"
          description: "`millrace doctor` names the cause."
      - alert: MillraceBucketTransportFails
        expr: sum by (job, namespace, cluster_name) (increase(millrace_bucket_transport_failures_total[5m])) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Records cross racks directly, because the bucket is slow or fails"
          description: "None is lost, but that traffic costs money. `millrace doctor` names the cause."
      - alert: MillraceStandbyStopped
        expr: max by (job, namespace, cluster_name) (millrace_standby_problems) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The standby has stopped copying some or all topics"
          description: "`millrace standby status` names the cause, and what a failover would lose."
      - alert: MillraceStandbyBehind
        expr: max by (job, namespace, cluster_name) (millrace_standby_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The standby is {{ $value | humanizeDuration }} behind its primary"
          description: "`millrace standby status` shows the lag of each topic."
      - alert: MillraceTokensRefused
        expr: millrace_dependency_blocks_logins == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} accepts no tokens, because it has no keys from {{ $labels.target }}"
          description: "`millrace doctor` names the cause. Log in with a password, or read the log of the broker."
      - alert: MillraceDependencyFails
        expr: millrace_dependency_up == 0 unless millrace_dependency_blocks_logins == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}{{ $labels.instance }} cannot use {{ $labels.target }} ({{ $labels.kind }})"
          description: "`millrace doctor` names the cause and its effect."
      - alert: MillraceCertificateExpires
        expr: millrace_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}The certificate of listener {{ $labels.listener }} on {{ $labels.instance }} expires within 14 days"
          description: "Replace its key store. A restart renews a certificate that the cluster has issued."
