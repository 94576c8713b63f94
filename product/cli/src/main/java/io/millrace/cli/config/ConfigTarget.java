package io.millrace.cli.config;

import io.millrace.cli.command.CliException;
import io.millrace.cli.report.AdminChangeFacts;
import io.millrace.insight.change.SettingChange;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that say whose configuration a command is about. */
final class ConfigTarget {
    @Option(names = "--topic", paramLabel = "TOPIC", description = "The configuration of this topic.")
    @Nullable
    String topic;

    @Option(names = "--group", paramLabel = "GROUP", description = "The configuration of this group.")
    @Nullable
    String group;

    @Option(
            names = "--broker",
            paramLabel = "ID",
            description = "The configuration of this broker. Default: of all brokers.")
    @Nullable
    Integer broker;

    /** Returns what to change. Without options, that is the configuration of all brokers. */
    ConfigResource resource() {
        if (Stream.of(topic, group, broker).filter(Objects::nonNull).count() > 1) {
            throw CliException.usage("Use only one of --topic, --group and --broker.");
        }
        if (topic != null) {
            return new ConfigResource(ConfigResource.Type.TOPIC, topic);
        }
        if (group != null) {
            return new ConfigResource(ConfigResource.Type.GROUP, group);
        }
        return new ConfigResource(ConfigResource.Type.BROKER, broker == null ? "" : broker.toString());
    }

    /** Returns the entries in force, sorted by key. Without options, they are those of one of the brokers. */
    List<ConfigEntry> entries(Admin admin) {
        return new AdminChangeFacts(admin)
                .describe(resource()).entries().stream()
                        .sorted(Comparator.comparing(ConfigEntry::name))
                        .toList();
    }

    /** Names the target in a sentence. */
    String describe() {
        return SettingChange.target(resource());
    }

    /** Says where the value of an entry was set. */
    static String source(ConfigEntry entry) {
        return switch (entry.source()) {
            case DYNAMIC_TOPIC_CONFIG -> "topic";
            case DYNAMIC_BROKER_CONFIG -> "broker";
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> "all brokers";
            case DYNAMIC_BROKER_LOGGER_CONFIG -> "logger";
            case STATIC_BROKER_CONFIG -> "configuration file";
            case DEFAULT_CONFIG -> "default";
            case DYNAMIC_GROUP_CONFIG -> "group";
            case DYNAMIC_CLIENT_METRICS_CONFIG -> "client metrics";
            case UNKNOWN -> "unknown";
        };
    }

    static String text(ConfigEntry entry) {
        String value = entry.value();
        return entry.isSensitive() && value == null ? "(hidden)" : value == null ? "(none)" : value;
    }
}
