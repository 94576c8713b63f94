package io.millrace.connect.relay;

import io.millrace.api.connector.ConnectorReport;
import io.millrace.client.AdminResponses;
import io.millrace.protocol.ConnectTopics;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates the topics for reports and calls, and writes to them. Safe for any thread. */
public final class WorkerTopics implements AutoCloseable {
    private static final int RECORD_BYTES_MAX = 8 << 20;
    private static final int SEND_TIMEOUT_MS = 15_000;
    private static final String TEN_MINUTES_MS = "600000";

    private final Map<String, Object> connection;
    private final KafkaProducer<String, byte[]> producer;

    /** The time of the brokers minus that of this machine. */
    private volatile long clockOffsetMs;

    public WorkerTopics(Admin admin, Map<String, Object> connection) {
        this.connection = connection;
        create(
                admin,
                ConnectTopics.REPORTS,
                Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT));
        create(
                admin,
                ConnectTopics.CALLS,
                Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.CLEANUP_POLICY_DELETE,
                        TopicConfig.RETENTION_MS_CONFIG,
                        TEN_MINUTES_MS,
                        TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
                        Integer.toString(RECORD_BYTES_MAX)));
        Map<String, Object> config = new HashMap<>(connection);
        config.putAll(Map.of(
                ProducerConfig.LINGER_MS_CONFIG, 0,
                ProducerConfig.MAX_REQUEST_SIZE_CONFIG, RECORD_BYTES_MAX,
                ProducerConfig.MAX_BLOCK_MS_CONFIG, SEND_TIMEOUT_MS,
                ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, SEND_TIMEOUT_MS / 3,
                ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, SEND_TIMEOUT_MS));
        this.producer = new KafkaProducer<>(config, new StringSerializer(), new ByteArraySerializer());
    }

    /** Without a replication factor, the topic gains replicas as the cluster grows. */
    private static void create(Admin admin, TopicPartition id, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, TimestampType.LOG_APPEND_TIME.name);
        all.put(TopicConfig.SEGMENT_MS_CONFIG, TEN_MINUTES_MS);
        all.put(TopicConfig.COMPRESSION_TYPE_CONFIG, "uncompressed");
        try {
            AdminResponses.await(
                    admin.createTopics(List.of(new NewTopic(id.topic(), Optional.of(1), Optional.empty()).configs(all)))
                            .all());
        } catch (TopicExistsException expected) {
            // another worker, or an earlier run, has created it
        } catch (TopicAuthorizationException e) {
            throw new AuthorizationException(
                    "The worker needs an ACL that names its topics. Add one with: millrace acl add --user USER --topic '"
                            + ConnectTopics.PREFIX + "*' --all",
                    e);
        }
    }

    /** @throws KafkaException if the record may not have been written */
    public void report(String group, ConnectorReport report) {
        send(ConnectTopics.REPORTS, group, report.encode());
    }

    /** Returns the offset of the record. */
    long send(TopicPartition to, String key, byte[] value) {
        try {
            RecordMetadata written = producer.send(new ProducerRecord<>(to.topic(), to.partition(), key, value))
                    .get();
            clockOffsetMs = written.timestamp() - System.currentTimeMillis();
            return written.offset();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** The time of the brokers, as of the last record that this worker has written. */
    long brokerTimeMs() {
        return System.currentTimeMillis() + clockOffsetMs;
    }

    KafkaConsumer<String, String> openConsumer() {
        Map<String, Object> config = new HashMap<>(connection);
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
