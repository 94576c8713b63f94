package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.DOUBLE;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.TopicConfig;

/** Broker keys for topics and their logs. */
final class BrokerLogKeys {
    /** The controller elects leaders by these, and does not know the configuration files of other brokers. */
    private static final Set<String> ONLY_DYNAMIC =
            Set.of(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG);

    private BrokerLogKeys() {}

    static List<ConfigKey> topics() {
        return List.of(
                broker(BrokerConfigs.NUM_PARTITIONS, INT, "1", ValidValues.atLeast(1))
                        .doc("Number of partitions of a topic that is created without a number. Raise it so that"
                                + " more consumers of a group can read such a topic in parallel."),
                broker(BrokerConfigs.AUTO_CREATE_TOPICS_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc("Creates a topic when a client first uses it. Disable it so that a misspelled name"
                                + " does not create a topic.")
                        .clusterWide(),
                broker(BrokerConfigs.DELETE_TOPIC_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc("Allows clients to delete topics. Disable it to protect topics from deletion by mistake."),
                broker(BrokerConfigs.DELETED_TOPIC_RETENTION_MS, LONG, "3600000", ValidValues.atLeast(0))
                        .doc("Time in milliseconds for which a deleted topic stays on the disk, so that 'millrace topic"
                                + " undelete' can restore it. A change also applies to topics that are deleted already."
                                + " Set it to 0 if deleted records must not be kept.")
                        .clusterWide(),
                broker(BrokerConfigs.CLOCK_JUMP_WAIT_MS, LONG, "3600000", ValidValues.atLeast(0))
                        .doc("Time in milliseconds for which retention and other expiries ignore a jump of the clock by"
                                + " ten minutes or more, unless a majority of at least three brokers confirms the time."
                                + " Raise it if a wrong clock may go unnoticed for longer. 0 ends a wait.")
                        .clusterWide(),
                broker(BrokerConfigs.PRODUCER_ID_EXPIRATION_MS, INT, "86400000", ValidValues.atLeast(1))
                        .doc("Time in milliseconds that a partition remembers an idle idempotent producer, to"
                                + " detect duplicates. Lower it to save memory if there are many short-lived"
                                + " producers.")
                        .clusterWide());
    }

    static List<ConfigKey> replicas() {
        return List.of(
                broker(BrokerConfigs.DEFAULT_REPLICATION_FACTOR, INT, "3", ValidValues.between(1, Short.MAX_VALUE))
                        .doc("Number of replicas of a topic that is created without a number; fewer while the"
                                + " cluster has fewer brokers. Raise it to survive the loss of more brokers."),
                broker(BrokerConfigs.AUTO_REPLICATION_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc("Adds replicas when brokers join, to topics that have fewer than"
                                + " default.replication.factor and were created without a number of replicas."
                                + " Disable it to place replicas yourself."),
                broker(BrokerConfigs.LOST_REPLICA_REPLACE_AFTER_MS, LONG, "-1", ValidValues.positiveOrUnlimited())
                        .doc("Time in milliseconds after which the replicas of an unavailable broker are replaced"
                                + " on other brokers; -1 disables it. Set it to restore redundancy without an"
                                + " operator."));
    }

    /** The broker keys that hold the default of a topic key. All can be changed while the broker runs. */
    static List<ConfigKey> topicDefaults() {
        return TopicConfigs.catalogue().keys().stream()
                .filter(key -> !key.brokerKeys().isEmpty())
                .map(BrokerLogKeys::topicDefault)
                .toList();
    }

    /** With several broker keys, the last one has the default, in another unit. */
    private static ConfigKey topicDefault(ConfigKey topicKey) {
        String name = topicKey.brokerKeys().getFirst().name();
        String defaultValue = topicKey.brokerKeys().size() == 1 ? topicKey.defaultValue() : null;
        // Kafka accepts 0 for a single topic, and rejects it as the default of all topics.
        ValidValues validValues = topicKey.name().equals(TopicConfig.RETENTION_MS_CONFIG)
                ? ValidValues.positiveOrUnlimited()
                : topicKey.validValues();
        ConfigKey key = broker(name, topicKey.type(), defaultValue, validValues).clusterWide();
        return topicKey.hasEffect()
                ? key.doc(topicKey.doc() + applicability(name, topicKey.name()))
                : key.doc(topicKey.doc()).withoutEffect();
    }

    private static String applicability(String brokerKey, String topicKey) {
        return ONLY_DYNAMIC.contains(brokerKey)
                ? " Set it for a topic, or for all brokers with Kafka's tools: elections do not use the value"
                        + " in a configuration file."
                : " Used for topics that do not set " + topicKey + ".";
    }

    static List<ConfigKey> segments() {
        return List.of(
                broker("log.roll.hours", INT, "168", ValidValues.atLeast(1))
                        .doc("Time in hours after which a new segment is started even if the current one is not"
                                + " full. Used if log.roll.ms is not set. Lower it to delete old records of topics"
                                + " with little traffic sooner."),
                broker("log.roll.jitter.hours", INT, "0", ValidValues.atLeast(0))
                        .doc("Maximum random reduction of log.roll.hours, in hours. Used if log.roll.jitter.ms is"
                                + " not set. Raise it if many partitions start new segments at the same time."),
                broker("log.flush.scheduler.interval.ms", LONG, "9223372036854775807", ValidValues.any())
                        .doc("In Kafka, the interval in milliseconds at which logs are checked for a flush. Use"
                                + " durability instead.")
                        .withoutEffect());
    }

    static List<ConfigKey> retention() {
        return List.of(
                broker("log.retention.minutes", INT, null, ValidValues.positiveOrUnlimited())
                        .doc("Time in minutes that records are kept; -1 keeps them forever. Used if"
                                + " log.retention.ms is not set. Lower it to save disk space."),
                broker("log.retention.hours", INT, "168", ValidValues.positiveOrUnlimited())
                        .doc("Time in hours that records are kept; -1 keeps them forever. Used if neither"
                                + " log.retention.ms nor log.retention.minutes is set. Lower it to save disk"
                                + " space."),
                broker(BrokerConfigs.LOG_RETENTION_CHECK_INTERVAL_MS, LONG, "300000", ValidValues.atLeast(1))
                        .doc("Interval in milliseconds at which expired segments are deleted. Lower it for topics"
                                + " with a retention time of minutes."),
                broker(
                                BrokerConfigs.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND,
                                LONG,
                                "9223372036854775807",
                                ValidValues.atLeast(0))
                        .doc("Maximum rate in bytes per second at which replicas are moved between the data"
                                + " directories of the broker. Set it to protect clients during a move.")
                        .clusterWide());
    }

    static List<ConfigKey> cleaner() {
        return List.of(
                broker(BrokerConfigs.LOG_CLEANER_ENABLE, BOOLEAN, "true", ValidValues.any())
                        .doc("Enables log compaction. Keep it enabled: without it, compacted topics such as"
                                + " __consumer_offsets grow without limit."),
                broker(BrokerConfigs.LOG_CLEANER_THREADS, INT, "1", ValidValues.atLeast(0))
                        .doc("Number of logs that are compacted at the same time. Raise it if compaction cannot"
                                + " keep up with the producers.")
                        .clusterWide(),
                broker(
                                BrokerConfigs.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND,
                                DOUBLE,
                                "1.7976931348623157E308",
                                ValidValues.any())
                        .doc("Maximum rate in bytes per second at which compaction reads and writes; a negative"
                                + " value means no limit. Set it if compaction slows down clients.")
                        .clusterWide(),
                broker(BrokerConfigs.LOG_CLEANER_DEDUPE_BUFFER_SIZE, LONG, "134217728", ValidValues.any())
                        .doc("Memory in bytes for the keys of logs in compaction, at most a quarter of the heap."
                                + " Raise it, with the heap, for logs with many keys: they are compacted in fewer"
                                + " passes.")
                        .clusterWide(),
                broker(BrokerConfigs.LOG_CLEANER_IO_BUFFER_LOAD_FACTOR, DOUBLE, "0.9", ValidValues.any())
                        .doc("Share of log.cleaner.dedupe.buffer.size that is filled with keys in one pass of"
                                + " compaction. Lower it if compaction takes too much CPU time.")
                        .clusterWide(),
                broker(BrokerConfigs.LOG_CLEANER_BACKOFF_MS, LONG, "15000", ValidValues.atLeast(0))
                        .doc("Time in milliseconds between two searches for logs that need compaction. Lower it to"
                                + " compact logs sooner.")
                        .clusterWide());
    }
}
