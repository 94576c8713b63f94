package io.millrace.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/** A plug-in for tests, which appends values to a file. It fails at the value {@code bad}, and with its password while the file's directory is missing. */
public final class FileSink extends SinkConnector {
    private Map<String, String> settings = Map.of();

    @Override
    public String version() {
        return "7";
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef()
                .define("file", ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "")
                .define("pin", ConfigDef.Type.PASSWORD, "", ConfigDef.Importance.LOW, "")
                .define("commits", ConfigDef.Type.BOOLEAN, true, ConfigDef.Importance.LOW, "");
    }

    @Override
    public void start(Map<String, String> config) {
        settings = config;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return Appender.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int count) {
        return Collections.nCopies(count, settings);
    }

    @Override
    public void stop() {}

    /** Writes each value with the password, which shows what the task has got. Like many sinks, it commits only what it has written. */
    public static final class Appender extends SinkTask {
        private final Map<TopicPartition, OffsetAndMetadata> written = new HashMap<>();
        private Map<String, String> settings = Map.of();

        @Override
        public String version() {
            return "7";
        }

        @Override
        public void start(Map<String, String> config) {
            settings = config;
            if (config.containsKey("needs") && !Files.exists(Path.of(config.get("needs")))) {
                throw new ConnectException("Cannot start without " + config.get("needs"));
            }
        }

        @Override
        public void put(Collection<SinkRecord> records) {
            String pin = settings.getOrDefault("pin", "");
            for (SinkRecord record : records) {
                if ("bad".equals(record.value())) {
                    throw new ConnectException("The target refuses a value");
                }
                try {
                    Files.writeString(
                            Path.of(settings.getOrDefault("file", "")),
                            record.value() + " " + pin + '\n',
                            StandardOpenOption.CREATE,
                            StandardOpenOption.APPEND);
                } catch (IOException e) {
                    throw new ConnectException("The target is down for " + pin, e);
                }
                written.put(
                        new TopicPartition(record.originalTopic(), record.originalKafkaPartition()),
                        new OffsetAndMetadata(record.originalKafkaOffset() + 1));
            }
        }

        @Override
        public Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
            return "false".equals(settings.get("commits")) ? Map.of() : written;
        }

        @Override
        public void stop() {}
    }
}
