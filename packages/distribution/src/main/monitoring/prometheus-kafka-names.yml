# Recording rules that give Millrace's metrics the names and labels that dashboards and alerts for Apache Kafka use.
# Load them with rule_files in prometheus.yml. They expect the brokers in a scrape job named "millrace".
groups:
  # The names of kafka_exporter. That exporter runs once for a cluster, so the label instance has the cluster id here.
  # While a leader, a coordinator or the controller changes, two brokers can report the same value. max counts it once.
  - name: millrace-kafka-exporter
    interval: 15s
    rules:
      - record: kafka_broker_info
        expr: >
          max by (job, namespace, cluster_name, instance, id, address) (label_replace(
            label_replace(millrace_broker_online, "id", "$1", "broker", "(.*)")
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          ))
      - record: kafka_brokers
        expr: count without (id, address) (kafka_broker_info{job="millrace"})
      - record: kafka_topic_partition_leader
        expr: >
          max by (job, namespace, cluster_name, instance, topic, partition) (label_replace(
            (millrace_partition_leader >= 0)
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          ))
      - record: kafka_topic_partition_leader_is_preferred
        expr: >
          max by (job, namespace, cluster_name, instance, topic, partition) (label_replace(
            millrace_partition_leader_is_preferred
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          ))
      - record: kafka_topic_partition_replicas
        expr: >
          max by (job, namespace, cluster_name, instance, topic, partition) (label_replace(
            millrace_partition_replicas
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          ))
      - record: kafka_topic_partition_in_sync_replica
        expr: >
          max by (job, namespace, cluster_name, instance, topic, partition) (label_replace(
            millrace_partition_in_sync_replicas
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          ))
      - record: kafka_topic_partition_under_replicated_partition
        expr: kafka_topic_partition_in_sync_replica{job="millrace"} < bool kafka_topic_partition_replicas{job="millrace"}
      - record: kafka_topic_partitions
        expr: count without (partition) (kafka_topic_partition_replicas{job="millrace"})
      # A leader that is down, or has just started, reports no offsets. The sum of the other partitions would look like that of the topic.
      - record: kafka_topic_partition_current_offset
        expr: >
          max by (job, namespace, cluster_name, instance, topic, partition) (label_replace(
            millrace_partition_end_offset
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          )) and ignoring (partition) (
            count without (partition) (group by (job, namespace, cluster_name, instance, topic, partition) (label_replace(
              millrace_partition_end_offset
                * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
              "instance", "$1", "cluster_id", "(.*)"
            ))) == kafka_topic_partitions{job="millrace"}
          )
      - record: kafka_topic_partition_oldest_offset
        expr: >
          max by (job, namespace, cluster_name, instance, topic, partition) (label_replace(
            millrace_partition_start_offset
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          )) and kafka_topic_partition_current_offset{job="millrace"}
      - record: kafka_consumergroup_current_offset
        expr: >
          max by (job, namespace, cluster_name, instance, consumergroup, topic, partition) (label_replace(
            label_replace(millrace_consumer_committed_offset, "consumergroup", "$1", "group", "(.*)")
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          ))
      - record: kafka_consumergroup_current_offset_sum
        expr: sum without (partition) (kafka_consumergroup_current_offset{job="millrace"})
      - record: kafka_consumergroup_lag
        expr: >
          max by (job, namespace, cluster_name, instance, consumergroup, topic, partition) (label_replace(
            label_replace(millrace_consumer_offsets_behind, "consumergroup", "$1", "group", "(.*)")
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          ))
      - record: kafka_consumergroup_lag_sum
        expr: sum without (partition) (kafka_consumergroup_lag{job="millrace"})
      - record: kafka_consumergroup_members
        expr: >
          max by (job, namespace, cluster_name, instance, consumergroup) (label_replace(
            label_replace(millrace_consumer_group_members, "consumergroup", "$1", "group", "(.*)")
              * on (job, namespace, instance) group_left (cluster_id) millrace_cluster_member,
            "instance", "$1", "cluster_id", "(.*)"
          ))
      - alert: MillracePartitionMetricsIncomplete
        # Without this alert, one on kafka_consumergroup_lag would stay silent for the groups that are left out.
        expr: max by (job, namespace, cluster_name) (millrace_partitions_without_metrics > 0 or millrace_consumer_offsets_without_metrics > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ with or $labels.cluster_name $labels.namespace }}{{ . }}: {{ end }}Kafka's metrics lack {{ $value }} partitions or committed offsets"
          description: "Raise metrics.partitions.max on all brokers by at least that number."
  # The names that the JMX exporter gives with its example configuration for Kafka, and with Strimzi's. Each broker has its own series.
  # As in Kafka, the traffic has a series for each topic, and one without a topic for the broker's total.
  # Only the active controller has values for the cluster. The other brokers have 0, so that both sum and max are right.
  - name: millrace-jmx-exporter
    interval: 15s
    rules:
      - record: kafka_server_brokertopicmetrics_messagesin_total
        expr: millrace_topic_received_records_total or millrace_broker_received_records_total
      - record: kafka_server_brokertopicmetrics_bytesin_total
        expr: millrace_topic_received_bytes_total or millrace_broker_received_bytes_total
      - record: kafka_server_brokertopicmetrics_bytesout_total
        expr: millrace_topic_sent_bytes_total or millrace_broker_sent_bytes_total
      - record: kafka_server_replicamanager_partitioncount
        expr: millrace_partitions
      - record: kafka_server_replicamanager_leadercount
        expr: millrace_partitions_led
      - record: kafka_server_replicamanager_underreplicatedpartitions
        expr: millrace_partitions_under_replicated
      - record: kafka_server_replicamanager_underminisrpartitioncount
        expr: millrace_partitions_under_min_isr
      - record: kafka_server_replicamanager_offlinereplicacount
        expr: millrace_partitions_offline
      - record: kafka_server_replicamanager_isrshrinks_total
        expr: millrace_isr_shrinks_total
      - record: kafka_server_replicamanager_isrexpands_total
        expr: millrace_isr_expands_total
      - record: kafka_controller_kafkacontroller_activecontrollercount
        expr: millrace_active_controller
      - record: kafka_controller_kafkacontroller_activebrokercount
        expr: count without (broker, address) (millrace_broker_online) or 0 * millrace_active_controller
      - record: kafka_controller_kafkacontroller_fencedbrokercount
        expr: millrace_brokers_fenced * millrace_active_controller
      - record: kafka_controller_kafkacontroller_offlinepartitionscount
        expr: millrace_partitions_without_leader * millrace_active_controller
      - record: kafka_controller_kafkacontroller_globaltopiccount
        expr: millrace_topics * millrace_active_controller
      - record: kafka_controller_kafkacontroller_globalpartitioncount
        expr: millrace_cluster_partitions or 0 * millrace_active_controller
      - record: kafka_controller_kafkacontroller_preferredreplicaimbalancecount
        expr: millrace_partitions_without_preferred_leader or 0 * millrace_active_controller
      - record: kafka_log_log_size
        expr: millrace_partition_size_bytes
      - record: kafka_log_logmanager_offlinelogdirectorycount
        expr: millrace_log_directories_offline
      - record: kafka_network_requestmetrics_requests_total
        expr: sum without (api) (label_replace(millrace_requests_total, "request", "$1", "api", "(.*)"))
      - record: jvm_memory_bytes_used
        expr: sum without (id) (jvm_memory_used_bytes{job="millrace"})
      - record: jvm_threads_current
        expr: jvm_threads_live_threads{job="millrace"}
      - record: process_open_fds
        expr: process_files_open_files{job="millrace"}
      - record: process_max_fds
        expr: process_files_max_files{job="millrace"}
