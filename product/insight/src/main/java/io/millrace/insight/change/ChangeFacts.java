package io.millrace.insight.change;

import io.millrace.protocol.operation.OperationClient;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** The state of a cluster from which a change is judged, as far as one user may see it. Methods may block, and throw a {@code KafkaException}. */
public interface ChangeFacts {
    OperationClient operations();

    Optional<String> clusterName();

    Set<String> groupsWithMembers();

    /** The effective values, without secrets. For all brokers, they are those of one. Empty without the permission to read them. */
    Map<String, String> config(ConfigResource resource);

    /** The value that each source gives a key of a broker. For all brokers, they are those of one. */
    Map<ConfigSource, String> sources(ConfigResource broker, String key);
}
