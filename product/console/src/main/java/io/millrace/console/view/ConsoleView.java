package io.millrace.console.view;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.monitoring.activity.ClusterActivity;
import io.millrace.monitoring.lag.Await;
import io.millrace.monitoring.lag.LeaderLogs;
import io.millrace.network.NetworkServer;
import io.millrace.protocol.BrokerRequests;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The cluster as one user may see and change it. {@link #sendAsUser} passes the access rules of the Kafka port. Everything else
 * has the rights of the broker, so a page first asks for the permission that the equivalent Kafka request needs.
 *
 * @param local sends requests to this broker in the name of the user
 */
public record ConsoleView(ConsoleSources sources, ClientAccess access, BrokerRequests local) {
    public ClusterImage image() {
        return sources.metadata().image();
    }

    public int brokerId() {
        return sources.brokerId();
    }

    public NetworkServer network() {
        return sources.network();
    }

    public LeaderLogs leaders() {
        return sources.leaders();
    }

    public ClusterActivity activity() {
        return sources.activity();
    }

    /** Brokers that can answer requests, ordered by id. */
    public List<Integer> runningBrokers() {
        return image().brokers().values().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerRegistration::id)
                .sorted()
                .toList();
    }

    /** Checks the permission first, so that the error does not reveal whether the topic exists. */
    public TopicImage topic(String name, AclOperation operation) throws ConsoleException {
        require(operation, ResourceType.TOPIC, name);
        return image().topic(name).orElseThrow(() -> new ConsoleException("There is no topic " + name));
    }

    public boolean seesTopic(String name) {
        return access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
    }

    /** The topics that the user may describe, ordered by name. */
    public List<TopicImage> topics() {
        return image().topics().values().stream()
                .filter(topic -> seesTopic(topic.name()))
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    public static List<TopicPartition> partitions(TopicImage topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new TopicPartition(topic.name(), index))
                .toList();
    }

    public Optional<PartitionImage> partition(TopicPartition id) {
        return image().topic(id.topic())
                .filter(topic -> id.partition() < topic.partitions().size())
                .map(topic -> topic.partitions().get(id.partition()));
    }

    public int leader(TopicPartition id) throws IOException {
        return partition(id)
                .filter(PartitionImage::hasLeader)
                .orElseThrow(
                        () -> new IOException("Partition " + id + " has no leader. Start the brokers that are down"))
                .leader();
    }

    /** @throws AuthorizationException if the user lacks the permission. The audit log records that */
    public void require(AclOperation operation, ResourceType type, String name) {
        if (!access.permits(operation, type, name)) {
            throw new AuthorizationException(access.principal() + " needs the operation " + operation + " on "
                    + type.name().toLowerCase(Locale.ROOT) + " " + name + ".");
        }
    }

    public <T extends ApiMessage> T sendAsUser(short version, ApiMessage request, T response) throws IOException {
        try {
            return Await.response(local.send(brokerId(), ApiKeys.forId(request.apiKey()), version, request, response));
        } catch (IOException e) {
            if (e.getCause() instanceof ApiException refusal) {
                throw refusal;
            }
            throw e;
        }
    }

    /** Sends a request whose permission the caller has checked: other brokers see only this broker, not the user. */
    public <T extends ApiMessage> T sendChecked(int broker, short version, ApiMessage request, T response)
            throws IOException {
        return broker == brokerId()
                ? sendAsUser(version, request, response)
                : sendAsBroker(broker, version, request, response);
    }

    public <T extends ApiMessage> T sendAsBroker(int broker, short version, ApiMessage request, T response)
            throws IOException {
        return Await.response(
                activity().requests().send(broker, ApiKeys.forId(request.apiKey()), version, request, response));
    }
}
