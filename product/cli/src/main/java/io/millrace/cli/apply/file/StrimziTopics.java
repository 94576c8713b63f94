package io.millrace.cli.apply.file;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.internals.Topic;

/** Translates the {@code KafkaTopic} resources of Strimzi into entries of the section {@code topics}. One instance reads the files of a run. */
final class StrimziTopics {
    private static final String KIND = "KafkaTopic";
    private static final String API_GROUP = "kafka.strimzi.io/";
    private static final List<String> FIELDS = List.of("apiVersion", "kind", "metadata", "spec", "status");
    private static final List<String> SPEC_FIELDS = List.of("topicName", "partitions", "replicas", "config");

    /** Helm writes large numbers in this form: 6.048e+08. */
    private static final Pattern WITH_EXPONENT = Pattern.compile("-?\\d(\\.\\d{1,18})?e\\+\\d\\d");

    private Optional<YamlValue> cluster = Optional.empty();

    /** Whether a document is an object of Kubernetes. */
    static boolean isResource(YamlValue document) {
        return document.find("kind").isPresent() || document.find("apiVersion").isPresent();
    }

    /** Returns the items of a list, as {@code kubectl get} prints one, or else the resource itself. */
    static List<YamlValue> resources(YamlValue document) {
        String kind = document.require("kind").word();
        return kind.equals("List") || kind.equals(KIND + "List")
                ? document.require("items").items().stream()
                        .filter(item -> !isInternal(item))
                        .toList()
                : List.of(document);
    }

    /** Older operators create resources for Kafka's internal topics and for their own. */
    private static boolean isInternal(YamlValue resource) {
        return resource.find("spec")
                .flatMap(spec -> spec.find("topicName"))
                .map(YamlValue::word)
                .filter(name -> Topic.isInternal(name) || name.startsWith("__strimzi"))
                .isPresent();
    }

    /** Returns an entry with the name of the topic. What Kubernetes adds, such as the status, has no effect. */
    YamlValue entry(YamlValue resource) {
        requireTopic(resource);
        YamlValue metadata = resource.withOnly(FIELDS).require("metadata");
        requireManaged(metadata);
        metadata.find("labels")
                .flatMap(labels -> labels.find("strimzi.io/cluster"))
                .ifPresent(this::requireOneCluster);
        YamlValue spec = resource.find("spec")
                .orElseGet(() -> mapping(resource, "spec", Map.of()))
                .withOnly(SPEC_FIELDS);
        Map<String, YamlValue> fields = new LinkedHashMap<>();
        spec.find("partitions").ifPresent(value -> fields.put("partitions", value));
        spec.find("replicas").ifPresent(value -> {
            var _ = value.positive(Short.MAX_VALUE); // so that an error has the field's name in the file
            fields.put("replicationFactor", value.at(value.place(), "replicationFactor"));
        });
        spec.find("config").ifPresent(config -> {
            Map<String, YamlValue> settings = new LinkedHashMap<>();
            config.entries().forEach(setting -> settings.put(setting.name(), withoutExponent(setting)));
            fields.put("config", mapping(config, "config", settings));
        });
        YamlValue name = spec.find("topicName").orElseGet(() -> metadata.require("name"));
        return mapping(name, name.word(), fields);
    }

    private static void requireTopic(YamlValue resource) {
        YamlValue kind = resource.require("kind");
        if (!kind.word().equals(KIND)) {
            throw kind.error("This resource is a " + kind.word() + ", and apply reads only Strimzi's " + KIND
                    + ". Remove it from the files that you apply."
                    + (kind.word().equals("KafkaUser") ? " Write users in the sections users, acls and quotas." : ""));
        }
        YamlValue version = resource.require("apiVersion");
        if (!version.word().startsWith(API_GROUP)) {
            throw version.invalid(API_GROUP + "v1, because the " + KIND + " of another operator has other fields");
        }
    }

    private static void requireManaged(YamlValue metadata) {
        annotation(metadata, "strimzi.io/managed", "false")
                .or(() -> annotation(metadata, "strimzi.io/pause-reconciliation", "true"))
                .ifPresent(annotation -> {
                    throw annotation.error("Strimzi does not apply this resource, so its settings may be outdated."
                            + " Remove the resource, or remove the annotation to apply it.");
                });
        metadata.find("deletionTimestamp").ifPresent(time -> {
            throw time.error(
                    "Kubernetes is deleting this resource. Wait until it is gone, or remove it from the files.");
        });
    }

    private static Optional<YamlValue> annotation(YamlValue metadata, String name, String value) {
        return metadata.find("annotations")
                .flatMap(annotations -> annotations.find(name))
                .filter(annotation -> annotation.text().equalsIgnoreCase(value));
    }

    private void requireOneCluster(YamlValue label) {
        YamlValue first = cluster.orElse(label);
        if (!first.text().equals(label.text())) {
            throw label.error("This topic is for the cluster '" + label.text() + "', but " + first.place() + " is for '"
                    + first.text() + "'. Apply them separately.");
        }
        cluster = Optional.of(first);
    }

    private static YamlValue withoutExponent(YamlValue setting) {
        String text = setting.scalar();
        return text != null && WITH_EXPONENT.matcher(text).matches()
                ? new YamlValue(setting.place(), setting.name(), new BigDecimal(text).toPlainString(), null, null, 1)
                : setting;
    }

    private static YamlValue mapping(YamlValue at, String name, Map<String, YamlValue> fields) {
        return new YamlValue(at.place(), name, null, null, fields, at.weight());
    }
}
