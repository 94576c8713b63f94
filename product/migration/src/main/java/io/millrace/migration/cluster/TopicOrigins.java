package io.millrace.migration.cluster;

import io.millrace.client.ClusterAdmin;
import io.millrace.client.Pieces;
import io.millrace.client.RequestRetries;
import io.millrace.metadata.config.TopicOrigin;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/** Reads the {@link TopicOrigin}s of a Millrace cluster. Kafka's admin client cannot ask for a single key. */
public final class TopicOrigins {
    private TopicOrigins() {}

    /** Leaves out the topics that are no copies, do not exist, or whose configuration the user may not read. */
    public static Map<String, TopicOrigin> read(ClusterAdmin admin, Collection<String> topics) {
        Map<String, TopicOrigin> origins = new TreeMap<>();
        for (List<String> piece : Pieces.of(topics)) {
            var request = new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData()
                    .setResources(piece.stream().map(TopicOrigins::resource).toList()));
            var response = (DescribeConfigsResponse) RequestRetries.call(() -> admin.sendToAny(request));
            for (var result : response.data().results()) {
                Errors error = Errors.forCode(result.errorCode());
                if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION && error != Errors.TOPIC_AUTHORIZATION_FAILED) {
                    error.maybeThrow();
                }
                result.configs().stream()
                        .filter(entry -> entry.name().equals(TopicConfigs.COPIED_FROM) && entry.value() != null)
                        .forEach(entry -> origins.put(result.resourceName(), TopicOrigin.parse(entry.value())));
            }
        }
        return origins;
    }

    private static DescribeConfigsResource resource(String topic) {
        return new DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(topic)
                .setConfigurationKeys(List.of(TopicConfigs.COPIED_FROM));
    }
}
