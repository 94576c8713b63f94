package io.millrace.migration.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.connector.ConnectorList;
import io.millrace.api.connector.HarmlessSettings;
import io.millrace.api.connector.SecretText;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.PartitionRange;
import io.millrace.protocol.ConnectTopics;
import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Reads a cluster, and hides what may be secret in the topics of Kafka Connect. Only workers know which keys a plug-in declares as passwords,
 * so a value is saved only if their last report shows it. References such as <code>${env:NAME}</code> stay. One thread at a time reads a
 * partition.
 */
final class WithoutPasswords implements BatchSource {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String CONNECTOR = "connector-";

    private record Setting(String connector, String key, String value) {}

    private final BatchSource source;
    private final Set<Setting> shownByWorkers = new HashSet<>();

    /** The keys that are hidden although they need not be passwords, by topic and connector. */
    private final Map<String, Set<String>> unknownKeys = new ConcurrentSkipListMap<>();

    /** @param reported the connectors as the workers show them */
    WithoutPasswords(BatchSource source, List<ConnectorList.Row> reported) {
        this.source = source;
        for (ConnectorList.Row row : reported) {
            row.connector()
                    .config()
                    .forEach((key, value) ->
                            shownByWorkers.add(new Setting(row.connector().name(), key, value)));
        }
    }

    /** Names the hidden settings that a user would not expect to set again after a restore. Only the last configuration of a connector counts. */
    void reportUnknownSettings(TransferWarnings warnings) {
        unknownKeys.forEach(
                (connector, keys) -> warnings.addOmission("The backup lacks these settings of connector " + connector
                        + ", because they may be secrets: " + String.join(", ", keys)
                        + ". A backup saves only what workers have shown in 'millrace connector describe NAME'. Add"
                        + " --with-passwords to save all settings, or write secrets as references and list the harmless"
                        + " settings in the connector's " + HarmlessSettings.SHOWN_KEYS + '.'));
    }

    @Override
    public List<ByteBuffer> read(PartitionRange range) {
        String topic = range.partition().topic();
        List<ByteBuffer> batches = source.read(range);
        return ConnectTopics.hasConfigs(topic) || ConnectTopics.hasStatuses(topic)
                ? batches.stream().map(batch -> hide(topic, batch)).toList()
                : batches;
    }

    private ByteBuffer hide(String topic, ByteBuffer bytes) {
        RecordBatch batch = MemoryRecords.readableRecords(bytes.duplicate())
                .batches()
                .iterator()
                .next();
        if (batch.isControlBatch() || RecordBatchFormat.recordCount(bytes, 0) == 0) {
            return bytes;
        }
        boolean changed = false;
        try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(bytes.remaining()),
                batch.magic(),
                Compression.NONE,
                batch.timestampType(),
                batch.baseOffset(),
                batch.maxTimestamp(),
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.isTransactional(),
                batch.partitionLeaderEpoch())) {
            for (Record record : batch) {
                ByteBuffer value = hide(topic, record);
                changed |= !Objects.equals(value, record.value());
                builder.appendWithOffset(record.offset(), record.timestamp(), record.key(), value, record.headers());
            }
            builder.overrideLastOffset(batch.lastOffset());
            return changed ? builder.build().buffer() : bytes;
        }
    }

    /** Workers generate the settings of tasks and their session key again. A status can have the {@code trace} of an error that quotes a secret. */
    private @Nullable ByteBuffer hide(String topic, Record record) {
        String key = record.hasKey() ? Utils.utf8(record.key().duplicate()) : "";
        String name = key.startsWith(CONNECTOR) ? key.substring(CONNECTOR.length()) : "";
        String connector = name + " in " + topic;
        unknownKeys.remove(connector);
        if (!record.hasValue() || key.startsWith("task-") || key.equals("session-key")) {
            return null;
        }
        JsonNode root;
        try {
            root = JSON.readTree(Utils.utf8(record.value().duplicate()));
        } catch (JsonProcessingException notWrittenByAWorker) {
            return record.value();
        }
        JsonNode original = root.deepCopy();
        if (root.path("properties") instanceof ObjectNode properties) {
            Set<String> unknown = hideSettings(name, properties);
            if (!unknown.isEmpty() && !name.isEmpty()) {
                unknownKeys.put(connector, unknown);
            }
        }
        if (root instanceof ObjectNode status && status.hasNonNull("trace")) {
            status.putNull("trace");
        }
        return root.equals(original) ? record.value() : ByteBuffer.wrap(Utils.utf8(root.toString()));
    }

    /** Returns the keys of which more than a recognized password is hidden. */
    private Set<String> hideSettings(String connector, ObjectNode properties) {
        Map<String, String> config = new HashMap<>();
        properties.properties().stream()
                .filter(setting -> setting.getValue().isTextual())
                .forEach(setting ->
                        config.put(setting.getKey(), setting.getValue().asText()));
        Set<String> shown = HarmlessSettings.shownKeys(config);
        Set<String> unknown = new TreeSet<>();
        config.forEach((key, value) -> {
            String recognized = SecretText.hide(key, value, false);
            String saved = shown.contains(key)
                    ? recognized
                    : SecretText.replace(recognized, HarmlessSettings.unknownParts(key, recognized));
            if (!shownByWorkers.contains(new Setting(connector, key, saved))
                    && !shownByWorkers.contains(new Setting(connector, key, value))) {
                saved = SecretText.hide(key, value, true);
            }
            if (!saved.equals(recognized)) {
                unknown.add(key);
            }
            properties.put(key, saved);
        });
        return unknown;
    }

    @Override
    public long startOffset(TopicPartition partition) {
        return source.startOffset(partition);
    }

    @Override
    public long endOffset(TopicPartition partition) {
        return source.endOffset(partition);
    }
}
