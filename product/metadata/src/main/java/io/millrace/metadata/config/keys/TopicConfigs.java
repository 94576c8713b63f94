package io.millrace.metadata.config.keys;

import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.DOUBLE;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.millrace.metadata.config.keys.ConfigKey.Synonym;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.TopicConfig;

/**
 * The configuration keys of a topic: all keys of Apache Kafka 4.4, {@code durability}, {@code restore.point.enable}, and those of racks and of
 * schema validation. {@link BrokerLogKeys#topicDefaults} derives
 * the broker keys with their defaults from them.
 */
public final class TopicConfigs {
    /** When an append is acknowledged: {@code disk} or {@code memory}. */
    public static final String DURABILITY = "durability";

    public static final String RESTORE_POINT_ENABLE = "restore.point.enable";
    public static final String PREFERRED_LEADER_RACK = "preferred.leader.rack";
    public static final String REPLICATION_TRANSPORT = "replication.transport";
    public static final String BUCKET = "bucket";
    public static final String MAX_DECOMPRESSED_BYTES = "max.decompressed.message.bytes";

    /** Overrides {@code segment.bytes} and has no minimum. Tests of Kafka applications use it to get small segments. */
    public static final String INTERNAL_SEGMENT_BYTES = "internal.segment.bytes";

    public static final int SEGMENT_BYTES_MIN = 1 << 20;

    /**
     * Has a {@code TopicOrigin}. It is described only to a request that names it, so that tools neither remove it nor copy it to other
     * clusters.
     */
    public static final String COPIED_FROM = "copied.from";

    static final long MINUTE_MS = 60_000;
    static final long HOUR_MS = 60 * MINUTE_MS;

    private static final ConfigCatalogue CATALOGUE = new ConfigCatalogue(
            "topic",
            Stream.of(
                            segments(),
                            retention(),
                            compaction(),
                            messages(),
                            compression(),
                            replication(),
                            tiering(),
                            Validation.all())
                    .flatMap(List::stream)
                    .toList());

    /** Keys that are described only where they are set: internal ones, and those of 2.0 to 3.9 that tools still set. */
    private static final ConfigCatalogue UNLISTED = new ConfigCatalogue(
            "topic",
            List.of(
                    ConfigKey.topic(INTERNAL_SEGMENT_BYTES, INT, null, ValidValues.any())
                            .doc("Maximum size of a segment file in bytes, instead of segment.bytes and without its"
                                    + " minimum. For tests only."),
                    ConfigKey.topic(COPIED_FROM, STRING, null, ValidValues.any())
                            .doc(
                                    "The ids of the topic and the cluster from which 'millrace migrate' or 'millrace restore'"
                                            + " has copied this topic."),
                    removed("message.downconversion.enable", BOOLEAN),
                    removed("message.format.version", STRING),
                    removed("message.timestamp.difference.max.ms", LONG)));

    private TopicConfigs() {}

    public static ConfigCatalogue catalogue() {
        return CATALOGUE;
    }

    /** Finds a key of the catalogue, or an internal or removed key of Kafka. */
    public static Optional<ConfigKey> find(String name) {
        return CATALOGUE.find(name).or(() -> UNLISTED.find(name));
    }

    /** As {@link #find}; throws InvalidConfigurationException if there is no such key. */
    public static ConfigKey require(String name) {
        return find(name).orElseGet(() -> CATALOGUE.require(name));
    }

    private static ConfigKey removed(String name, ConfigDef.Type type) {
        return ConfigKey.topic(name, type, null, ValidValues.any())
                .doc("A configuration of Apache Kafka up to 3.9.")
                .withoutEffect();
    }

    private static List<ConfigKey> segments() {
        return List.of(
                key(DURABILITY, STRING, "disk", ValidValues.oneOf("disk", "memory"))
                        .doc("When records are acknowledged: disk, when they are on disk; memory, when they are in"
                                + " the page cache, as in Kafka. Use memory for lower latency if replicas protect"
                                + " the data.")
                        .from(DURABILITY),
                key(TopicConfig.SEGMENT_BYTES_CONFIG, INT, "1073741824", ValidValues.atLeast(SEGMENT_BYTES_MIN))
                        .doc(
                                "Maximum size of a segment file in bytes. Lower it to delete or compact old records"
                                        + " sooner: both work on closed segments. By default, segments end at a"
                                        + " quarter of retention.bytes (at least 1 MB), or of local.retention.bytes (at least 64 MB).")
                        .from("log.segment.bytes"),
                key(TopicConfig.SEGMENT_MS_CONFIG, LONG, "604800000", ValidValues.atLeast(1))
                        .doc("Time in milliseconds after which a new segment is started even if the current one is"
                                + " not full. Lower it to delete old records of a topic with little traffic"
                                + " sooner. By default, segments end after retention.ms or"
                                + " local.retention.ms, but not before an hour.")
                        .from(new Synonym("log.roll.ms", 1), new Synonym("log.roll.hours", HOUR_MS)),
                key(TopicConfig.SEGMENT_JITTER_MS_CONFIG, LONG, "0", ValidValues.atLeast(0))
                        .doc("Maximum random reduction of the time after which a new segment is started, in"
                                + " milliseconds. Raise it if many partitions start new segments at the same"
                                + " time.")
                        .from(new Synonym("log.roll.jitter.ms", 1), new Synonym("log.roll.jitter.hours", HOUR_MS)),
                key(TopicConfig.SEGMENT_INDEX_BYTES_CONFIG, INT, "10485760", ValidValues.atLeast(4))
                        .doc("Maximum size of an index file in bytes. A full index starts a new segment. Raise it"
                                + " together with the size of segments.")
                        .from("log.index.size.max.bytes"),
                key(TopicConfig.INDEX_INTERVAL_BYTES_CONFIG, INT, "4096", ValidValues.atLeast(0))
                        .doc("Number of bytes of records between two entries of the offset index. Lower it to find"
                                + " offsets faster, at the cost of larger indexes.")
                        .from("log.index.interval.bytes"),
                key(TopicConfig.PREALLOCATE_CONFIG, BOOLEAN, "false", ValidValues.any())
                        .doc("In Kafka, allocates the full size of a segment file when it is created. See"
                                + " log.preallocate.busy.enable.")
                        .from("log.preallocate")
                        .withoutEffect(),
                key(TopicConfig.FLUSH_MESSAGES_INTERVAL_CONFIG, LONG, "9223372036854775807", ValidValues.atLeast(1))
                        .doc("In Kafka, the number of records after which a log is flushed to disk. Use durability"
                                + " instead.")
                        .from("log.flush.interval.messages")
                        .withoutEffect(),
                key(TopicConfig.FLUSH_MS_CONFIG, LONG, "9223372036854775807", ValidValues.atLeast(0))
                        .doc("In Kafka, the time in milliseconds after which a log is flushed to disk. Use"
                                + " durability instead.")
                        .from(
                                new Synonym("log.flush.interval.ms", 1),
                                new Synonym("log.flush.scheduler.interval.ms", 1))
                        .withoutEffect(),
                key(TopicConfig.FILE_DELETE_DELAY_MS_CONFIG, LONG, "60000", ValidValues.atLeast(0))
                        .doc("Time in milliseconds between the removal of a segment from the log and the deletion"
                                + " of its files. Lower it to free disk space sooner.")
                        .from("log.segment.delete.delay.ms"));
    }

    private static List<ConfigKey> retention() {
        return List.of(
                key(TopicConfig.CLEANUP_POLICY_CONFIG, LIST, "delete", ValidValues.listOf("compact", "delete"))
                        .doc("What happens to old records: delete removes them by age and size, compact keeps the"
                                + " last record of each key. Use compact for the latest state of each key; an"
                                + " empty value keeps all records.")
                        .from("log.cleanup.policy"),
                key(TopicConfig.RETENTION_MS_CONFIG, LONG, "604800000", ValidValues.atLeast(-1))
                        .doc("Time in milliseconds that records are kept; -1 keeps them forever. Lower it to save"
                                + " disk space.")
                        .from(
                                new Synonym("log.retention.ms", 1),
                                new Synonym("log.retention.minutes", MINUTE_MS),
                                new Synonym("log.retention.hours", HOUR_MS)),
                key(TopicConfig.RETENTION_BYTES_CONFIG, LONG, "-1", ValidValues.any())
                        .doc("Size of a partition in bytes above which its oldest segments are deleted; -1 means no"
                                + " limit. Set it to bound the disk space of a topic.")
                        .from("log.retention.bytes"));
    }

    private static List<ConfigKey> compaction() {
        return List.of(
                key(TopicConfig.DELETE_RETENTION_MS_CONFIG, LONG, "86400000", ValidValues.atLeast(0))
                        .doc(
                                "Time in milliseconds that compaction keeps tombstones. Raise it if consumers need"
                                        + " longer to read a compacted topic: they miss deletions otherwise. An expired tombstone stays until new records cause the next compaction.")
                        .from("log.cleaner.delete.retention.ms"),
                key(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG, DOUBLE, "0.5", new ValidValues.Fraction())
                        .doc("Share of a log that is not yet compacted from which compaction starts. Lower it to"
                                + " save disk space, at the cost of more disk I/O.")
                        .from("log.cleaner.min.cleanable.ratio"),
                key(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, LONG, "0", ValidValues.atLeast(0))
                        .doc("Minimum time in milliseconds before compaction can remove a record. Raise it if"
                                + " consumers must see every record of a key, not only the last one.")
                        .from("log.cleaner.min.compaction.lag.ms"),
                key(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG, LONG, "9223372036854775807", ValidValues.atLeast(1))
                        .doc(
                                "Maximum time in milliseconds before a record is due for compaction. Set it if old"
                                        + " values must be removed within a certain time. The active segment is closed only when a later record arrives.")
                        .from("log.cleaner.max.compaction.lag.ms"));
    }

    private static List<ConfigKey> messages() {
        return List.of(
                key(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, INT, "1048588", ValidValues.atLeast(0))
                        .doc("Maximum size of a record batch in bytes, after compression by the producer. Raise it"
                                + " for large records, together with max.request.size of the producers.")
                        .from("message.max.bytes"),
                key(MAX_DECOMPRESSED_BYTES, INT, "2147483639", ValidValues.between(1, 2147483639))
                        .doc("Maximum size in bytes of a record from a compressed batch, after decompression. Lower"
                                + " it to protect consumers from small batches with huge records.")
                        .from(MAX_DECOMPRESSED_BYTES),
                key(
                                TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG,
                                STRING,
                                "CreateTime",
                                ValidValues.oneOf("CreateTime", "LogAppendTime"))
                        .doc("Timestamp of records: CreateTime, set by the producer, or LogAppendTime, set by the"
                                + " broker. Use LogAppendTime if the clocks of producers are unreliable.")
                        .from("log.message.timestamp.type"),
                key(
                                TopicConfig.MESSAGE_TIMESTAMP_BEFORE_MAX_MS_CONFIG,
                                LONG,
                                "9223372036854775807",
                                ValidValues.atLeast(0))
                        .doc("Maximum time in milliseconds by which the timestamp of a new record can be in the"
                                + " past. Set it to reject records with wrong timestamps.")
                        .from("log.message.timestamp.before.max.ms"),
                key(TopicConfig.MESSAGE_TIMESTAMP_AFTER_MAX_MS_CONFIG, LONG, "3600000", ValidValues.atLeast(0))
                        .doc("Maximum time in milliseconds by which the timestamp of a new record can be in the"
                                + " future. Raise it if records are rejected because the clocks of producers are"
                                + " ahead.")
                        .from("log.message.timestamp.after.max.ms"),
                key("errors.deadletterqueue.group.enable", BOOLEAN, "false", ValidValues.any())
                        .doc(
                                "Whether share groups can use the topic as their dead-letter topic. Enable it before a group"
                                        + " names the topic in errors.deadletterqueue.topic.name."));
    }

    private static List<ConfigKey> compression() {
        return List.of(
                key(
                                TopicConfig.COMPRESSION_TYPE_CONFIG,
                                STRING,
                                "producer",
                                ValidValues.oneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"))
                        .doc("Compression of stored batches: producer stores them as they arrive, other values make"
                                + " the broker compress them again. Set it if producers do not compress and disk"
                                + " space is short.")
                        .from("compression.type"),
                key(TopicConfig.COMPRESSION_GZIP_LEVEL_CONFIG, INT, "-1", new ValidValues.Numbers(1, 9, -1L))
                        .doc("Compression level with compression.type=gzip; -1 means the default of gzip. Raise it"
                                + " to save disk space, at the cost of CPU time.")
                        .from("compression.gzip.level"),
                key(TopicConfig.COMPRESSION_LZ4_LEVEL_CONFIG, INT, "9", ValidValues.between(1, 17))
                        .doc("Compression level with compression.type=lz4. Raise it to save disk space, at the cost"
                                + " of CPU time.")
                        .from("compression.lz4.level"),
                key(TopicConfig.COMPRESSION_ZSTD_LEVEL_CONFIG, INT, "3", ValidValues.between(-131072, 22))
                        .doc("Compression level with compression.type=zstd. Raise it to save disk space, at the"
                                + " cost of CPU time.")
                        .from("compression.zstd.level"));
    }

    private static List<ConfigKey> replication() {
        return List.of(
                key(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, INT, "1", ValidValues.atLeast(1))
                        .doc("Minimum number of in-sync replicas for records with acks=all. If it is set nowhere, a"
                                + " partition with three or more replicas needs 2, except in some upgraded clusters below"
                                + " feature level 12.")
                        .from("min.insync.replicas"),
                key(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG, BOOLEAN, "false", ValidValues.any())
                        .doc("Allows a replica that is not in sync to become leader if no other can; records are"
                                + " then lost. Enable it if availability matters more than the data.")
                        .from("unclean.leader.election.enable"),
                key(REPLICATION_TRANSPORT, STRING, "direct", ValidValues.oneOf("direct", BUCKET))
                        .doc(
                                "How followers in other racks get the records. Set it to bucket to send them through remote.storage.url, which avoids the charges for traffic between zones, and delays acknowledgements by about half a second."),
                key(PREFERRED_LEADER_RACK, STRING, "", ValidValues.any())
                        .doc(
                                "Rack in which new partitions and the balancer put the leaders. Set it for producers with keys that all run in one zone."),
                key("leader.replication.throttled.replicas", LIST, "", ValidValues.throttledReplicas())
                        .doc("Leaders whose brokers limit replication to leader.replication.throttled.rate, as"
                                + " PARTITION:BROKER pairs or * for all. Reassignment tools set and remove it."),
                key("follower.replication.throttled.replicas", LIST, "", ValidValues.throttledReplicas())
                        .doc("Followers whose brokers limit replication to follower.replication.throttled.rate, as"
                                + " PARTITION:BROKER pairs or * for all. Reassignment tools set and remove it."));
    }

    private static List<ConfigKey> tiering() {
        return List.of(
                key(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, BOOLEAN, "false", ValidValues.any())
                        .doc("Uploads closed segments to the object store at remote.storage.url. Enable it to keep"
                                + " more records than the disks can hold."),
                key(TopicConfig.REMOTE_LOG_COPY_DISABLE_CONFIG, BOOLEAN, "false", ValidValues.any())
                        .doc("Stops uploads to tiered storage; uploaded records stay readable. Enable it to leave"
                                + " tiered storage without losing records."),
                key(TopicConfig.REMOTE_LOG_DELETE_ON_DISABLE_CONFIG, BOOLEAN, "false", ValidValues.any())
                        .doc("Confirms that remote.storage.enable=false deletes the records in tiered storage. Set"
                                + " both in the same request."),
                key(TopicConfig.REMOTE_COPY_LAG_MS_CONFIG, LONG, "0", ValidValues.atLeast(-1))
                        .doc("Age in milliseconds from which a closed segment is uploaded to tiered storage, unless"
                                + " remote.copy.lag.bytes is reached first; -1 means the local retention time."
                                + " Raise it to store fewer records twice.")
                        .from("log.remote.copy.lag.ms"),
                key(TopicConfig.REMOTE_COPY_LAG_BYTES_CONFIG, LONG, "-1", ValidValues.atLeast(-1))
                        .doc("Bytes of newer records from which a closed segment is uploaded to tiered storage, unless"
                                + " remote.copy.lag.ms is reached first; -1 means the local retention size."
                                + " Set it to bound a delay of uploads.")
                        .from("log.remote.copy.lag.bytes"),
                key(TopicConfig.LOCAL_LOG_RETENTION_MS_CONFIG, LONG, "-2", ValidValues.atLeast(-2))
                        .doc("Time in milliseconds that records of a tiered topic stay on the brokers' disks; -2"
                                + " means the whole retention time, -1 forever. Lower it to save disk space.")
                        .from("log.local.retention.ms"),
                key(TopicConfig.LOCAL_LOG_RETENTION_BYTES_CONFIG, LONG, "-2", ValidValues.atLeast(-2))
                        .doc("Size in bytes of a tiered partition on a broker's disk above which uploaded segments are"
                                + " removed there; -2 means the whole retention size, -1 no limit. Set it to"
                                + " bound the disk space of a topic.")
                        .from("log.local.retention.bytes"),
                key(RESTORE_POINT_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc(
                                "Includes the records of the topic in the restore points, if the brokers have a remote.storage.url."
                                        + " Turn it off for a topic that a restored cluster does not need. Tiered topics are always included,"
                                        + " and the configurations of connectors only if their topic sets this key."));
    }

    /** The topic keys that validate either the keys or the values of records against the schema registry. */
    public enum Validation {
        KEY("key"),
        VALUE("value");

        private final String part;

        Validation(String part) {
            this.part = part;
        }

        /** The ways to name the subject of a record's schema. */
        public enum Strategy {
            /** TOPIC-key or TOPIC-value. */
            TOPIC("TopicNameStrategy"),
            /** The full name of the record type. */
            RECORD("RecordNameStrategy"),
            /** The topic, a hyphen, and the full name of the record type. */
            TOPIC_RECORD("TopicRecordNameStrategy");

            private final String className;

            Strategy(String simpleName) {
                this.className = "io.confluent.kafka.serializers.subject." + simpleName;
            }
        }

        public String idValidation() {
            return "confluent." + part + ".schema.validation";
        }

        public String payloadValidation() {
            return part + ".schema.payload.validation";
        }

        private String nameStrategy() {
            return "confluent." + part + ".subject.name.strategy";
        }

        public Strategy strategy(ConfigValues topic) {
            String className = topic.string(nameStrategy());
            return Stream.of(Strategy.values())
                    .filter(strategy -> strategy.className.equals(className))
                    .findFirst()
                    .orElseThrow();
        }

        private static List<ConfigKey> all() {
            return Stream.of(values()).flatMap(Validation::keys).toList();
        }

        private Stream<ConfigKey> keys() {
            String[] classNames = Stream.of(Strategy.values())
                    .map(strategy -> strategy.className)
                    .toArray(String[]::new);
            return Stream.of(
                    key(idValidation(), BOOLEAN, "false", ValidValues.any())
                            .doc("Rejects a record unless its " + part
                                    + " has the id of a schema in the topic's subject."
                                    + " Enable it to keep out producers that do not use the schema registry."),
                    key(payloadValidation(), BOOLEAN, "false", ValidValues.any())
                            .doc(
                                    "Checks the schema id of each " + part
                                            + ", and that its contents fit that schema. JSON"
                                            + " without an id must fit the subject's latest JSON Schema. Enable it if producers do not check their records."),
                    key(nameStrategy(), STRING, Strategy.TOPIC.className, ValidValues.oneOf(classNames))
                            .doc(
                                    "Subject that the schema of a validated " + part + " must be in: TOPIC-" + part
                                            + ", the name of the record type, or TOPIC-NAME. Use the strategy of the producers' serializers."));
        }
    }

    private static ConfigKey key(String name, ConfigDef.Type type, String defaultValue, ValidValues validValues) {
        return ConfigKey.topic(name, type, defaultValue, validValues);
    }
}
