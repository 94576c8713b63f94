package io.millrace.compat.versions;

import static io.millrace.compat.versions.Fields.ABSENT;
import static io.millrace.compat.versions.Fields.EMPTY;
import static io.millrace.compat.versions.Fields.PRESENT;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The values with which requests succeed. {@code topic}, {@code topic_id}, {@code partition}, {@code group_id} and
 * {@code transactional_id} stand for all fields with that meaning.
 */
final class ValidFields {
    private static final int UNKNOWN_BROKER = 99;

    private ValidFields() {}

    /** @param unique the name of the group, the transaction and whatever else a request creates */
    static Fields of(String topic, Uuid topicId, String unique) {
        var fields = new Fields()
                .set("topic", topic)
                .set("topic_id", topicId)
                .set("partition", 0)
                .set("unique group_id transactional_id", unique)
                .set("timeout_ms session_timeout_ms rebalance_timeout_ms transaction_timeout_ms", 60_000)
                .set("include_authorized_operations include_cluster_authorized_operations", true)
                .set("include_topic_authorized_operations include_fenced_brokers include_topology_description", true)
                .alias("name topic_name topic_names subscribed_topic_names source_topics resource_name", "topic")
                .alias("index partition_index partition_indexes partitions", "partition")
                .set("METADATA.topics OFFSET_FETCH.topics DESCRIBE_LOG_DIRS.topics", PRESENT)
                .set("DESCRIBE_SHARE_GROUP_OFFSETS.topics ELECT_LEADERS.topic_partitions", PRESENT)
                .set("METADATA.topic_id DELETE_TOPICS.topic_id", Uuid.ZERO_UUID);
        records(fields);
        groups(fields);
        streamsGroups(fields);
        transactions(fields);
        topics(fields);
        cluster(fields);
        access(fields);
        return fields;
    }

    private static void records(Fields fields) {
        fields.set("acks replica_id current_leader_epoch last_fetched_epoch log_start_offset session_epoch", -1)
                .set("timestamp committed_leader_epoch retention_time_ms", -1)
                .set("max_bytes partition_max_bytes max_records batch_size", 1_000)
                .set("forgotten_topics_data acknowledgement_batches", EMPTY)
                .set("PRODUCE.transactional_id", ABSENT)
                .derive("records", _ -> MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1])));
    }

    private static void groups(Fields fields) {
        fields.alias("groups group_ids groups_names FIND_COORDINATOR.key coordinator_keys", "group_id")
                .alias("generation_id_or_member_epoch", "generation_id")
                .set("member_id", "")
                .set("generation_id OFFSET_FETCH.member_epoch", -1)
                .set("OFFSET_FETCH.member_id", ABSENT)
                .set("protocol_type", "connect")
                .set("protocols.name protocol_name", "range")
                .set("CONSUMER_GROUP_HEARTBEAT.topic_partitions", EMPTY);
    }

    private static void streamsGroups(Fields fields) {
        fields.derive("topology", each -> each.number("member_epoch") == 0 ? PRESENT : ABSENT)
                .set("member_epoch", 0)
                .set("subtopology_id", "0")
                .set("process_id", "process")
                .set("active_tasks standby_tasks warmup_tasks global_stores", EMPTY)
                .set("state_changelog_topics repartition_source_topics copartition_groups", EMPTY)
                .set("nodes.name", "source")
                .set("node_type", 1);
    }

    private static void transactions(Fields fields) {
        fields.alias("transactional_ids v3_and_below_transactional_id", "transactional_id")
                .alias("v3_and_below_producer_id", "producer_id")
                .alias("v3_and_below_producer_epoch", "producer_epoch")
                .set("producer_id producer_epoch duration_filter", -1)
                .set("committed", true);
    }

    private static void topics(Fields fields) {
        fields.alias("CREATE_TOPICS.name", "unique")
                .set("num_partitions replication_factor", 1)
                .set("CREATE_TOPICS.assignments CREATE_TOPICS.configs", EMPTY)
                .set("count", 2)
                .set("response_partition_limit", 100)
                .set("allow_replication_factor_change include_synonyms include_documentation", true)
                .set("resource_type resource_types", ConfigResource.Type.TOPIC.id())
                .set("configs.name", "retention.ms")
                .set("configs.value", "-1");
    }

    private static void cluster(Fields fields) {
        fields.set("client_software_name client_software_version", "test")
                .set("node_id", -1)
                .set("endpoint_type", 1)
                .set("DESCRIBE_QUORUM.topic_name", "__cluster_metadata")
                .set("feature", "group.version")
                .set("max_version_level upgrade_type", 1)
                .set("broker_id voter_id controller_id", UNKNOWN_BROKER)
                .set("voter_directory_id", new Uuid(1, 1))
                .set("listeners.name", "CONTROLLER")
                .set("listeners.host", "127.0.0.1")
                .set("port", 1);
    }

    private static void access(Fields fields) {
        fields.set("creations.resource_type resource_type_filter", ResourceType.TOPIC.code())
                .set("resource_pattern_type pattern_type_filter", PatternType.LITERAL.code())
                .set("operation", AclOperation.READ.code())
                .set("permission_type", AclPermissionType.ALLOW.code())
                .set("principal principal_filter", "User:other")
                .set("host", "*")
                .set("entity_type", "client-id")
                .alias("entity_name match upsertions.name", "unique")
                .set("ops.key", "producer_byte_rate")
                .set("ops.value", 1e6)
                .set("users", PRESENT)
                .set("users.name", "other")
                .set("deletions renewers", EMPTY)
                .set("upsertions.mechanism", 1)
                .set("iterations", 4096)
                .set("salt salted_password", new byte[32])
                .set("max_lifetime_ms renew_period_ms expiry_time_period_ms", 3_600_000)
                .set("mechanism", "PLAIN");
    }
}
