package io.millrace.console.view;

import io.millrace.metadata.config.UrlSecrets;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Reads the effective configuration of topics, groups and brokers. Brokers send no sensitive values.
 *
 * @param broker receives the requests
 */
public record ConfigListing(ConsoleView view, int broker) {
    private static final short VERSION = 4;

    /** All keys of a resource. Each has its own basis, which is a part of that of the resource. */
    public JsonObject json(ConfigResource resource, Basis owner) throws ConsoleException, IOException {
        boolean mayChange = allows(view, AclOperation.ALTER_CONFIGS, resource);
        return JsonObject.of(entries(resource).stream()
                .map(entry -> json(entry).put("mayChange", mayChange).put(basis(owner, entry)))
                .toList());
    }

    /** Includes the values that others override, because a form can change the default of all brokers. */
    static Basis basis(Basis owner, DescribeConfigsResourceResult entry) {
        List<String> sources = entry.synonyms().stream()
                .map(each -> each.source() + hidden(each.value()))
                .toList();
        return owner.part("The setting " + entry.name(), entry.configSource(), hidden(entry.value()), sources);
    }

    private static String hidden(@Nullable String value) {
        return UrlSecrets.hide(String.valueOf(value));
    }

    static boolean allows(ConsoleView view, AclOperation operation, ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER
                ? view.allowsOnCluster(operation)
                : view.allows(operation, ResourceType.fromString(resource.type().name()), resource.name());
    }

    /** For all brokers, it describes the one that receives the request. */
    List<DescribeConfigsResourceResult> entries(ConfigResource resource) throws ConsoleException, IOException {
        String name = resource.type() == ConfigResource.Type.BROKER ? Integer.toString(broker) : resource.name();
        var request = new DescribeConfigsRequestData()
                .setResources(List.of(described(resource.type(), name, null)))
                .setIncludeSynonyms(true)
                .setIncludeDocumentation(true);
        DescribeConfigsResult result = send(request).getFirst();
        ConsoleException.requireNoError(result.errorCode(), result.errorMessage());
        return result.configs();
    }

    private static JsonObject json(DescribeConfigsResourceResult entry) {
        ConfigSource source = ConfigSource.forId(entry.configSource());
        return new JsonObject()
                .put("key", entry.name())
                .put("value", entry.value() == null ? null : UrlSecrets.hide(entry.value()))
                .put(
                        "own",
                        source == ConfigSource.TOPIC_CONFIG
                                || source == ConfigSource.GROUP_CONFIG
                                || source == ConfigSource.DYNAMIC_BROKER_CONFIG)
                .put("source", source.name())
                .put("sensitive", entry.isSensitive())
                .put("readOnly", entry.readOnly())
                .put("documentation", entry.documentation());
    }

    /** The value of one key by topic. A topic that has been deleted meanwhile is missing. */
    public Map<String, String> ofTopics(Collection<String> topics, String key) throws IOException {
        var request = new DescribeConfigsRequestData()
                .setResources(topics.stream()
                        .map(topic -> described(ConfigResource.Type.TOPIC, topic, List.of(key)))
                        .toList());
        Map<String, String> values = new HashMap<>();
        send(request)
                .forEach(result -> result.configs().forEach(entry -> values.put(result.resourceName(), entry.value())));
        return values;
    }

    private static DescribeConfigsResource described(
            ConfigResource.Type type, String name, @Nullable List<String> keys) {
        return new DescribeConfigsResource()
                .setResourceType(type.id())
                .setResourceName(name)
                .setConfigurationKeys(keys);
    }

    private List<DescribeConfigsResult> send(DescribeConfigsRequestData request) throws IOException {
        return view.send(broker, VERSION, request, new DescribeConfigsResponseData())
                .results();
    }
}
