package io.millrace.broker.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.transaction.TransactionMarkerWriter.Markers;
import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.protocol.BrokerRequests;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Two brokers that lead one partition each. The test responds to their requests and runs the retries. */
class TransactionMarkerSenderTest {
    private static final Uuid TOPIC = new Uuid(5, 5);

    private final Queue<MarkerRequest> requests = new ArrayDeque<>();
    private final Queue<Runnable> retries = new ArrayDeque<>();
    private final List<String> written = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private final TransactionMarkerSender sender =
            new TransactionMarkerSender(() -> image, this::submit, new Brokers(), (delayMs, task) -> {
                retries.add(task);
                return () -> retries.remove(task);
            });

    TransactionMarkerSenderTest() {
        apply(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        for (int id = 0; id < 2; id++) {
            apply(new RegisterBroker(new BrokerRegistration(id, Uuid.randomUuid(), 0, List.of(), null, false)));
        }
        apply(new CreateTopic("t", TOPIC, List.of(List.of(0, 1), List.of(1, 0)), Map.of()));
    }

    private CompletableFuture<?> submit(MetadataCommand command) {
        apply(command);
        return CompletableFuture.completedFuture(image);
    }

    private void apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, command).image();
    }

    private record MarkerRequest(int broker, WriteTxnMarkersRequestData request, CompletableFuture<Errors> response) {
        /** Returns "producer id:partitions" for each marker. */
        List<String> markers() {
            return request.markers().stream()
                    .map(marker -> marker.producerId() + ":"
                            + marker.topics().getFirst().partitionIndexes())
                    .toList();
        }
    }

    private final class Brokers implements BrokerRequests {
        @Override
        public <T extends ApiMessage> CompletableFuture<T> send(
                int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
            MarkerRequest pending =
                    new MarkerRequest(brokerId, (WriteTxnMarkersRequestData) request, new CompletableFuture<>());
            requests.add(pending);
            return pending.response().thenApply(error -> {
                pending.request()
                        .markers()
                        .forEach(marker -> ((WriteTxnMarkersResponseData) response)
                                .markers()
                                .add(result(marker, error)));
                return response;
            });
        }
    }

    private static WritableTxnMarkerResult result(WritableTxnMarker marker, Errors error) {
        WritableTxnMarkerResult result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
        marker.topics()
                .forEach(topic -> result.topics()
                        .add(new WritableTxnMarkerTopicResult()
                                .setName(topic.name())
                                .setPartitions(topic.partitionIndexes().stream()
                                        .map(index -> new WritableTxnMarkerPartitionResult()
                                                .setPartitionIndex(index)
                                                .setErrorCode(error.code()))
                                        .toList())));
        return result;
    }

    private void write(long producerId, Integer... partitions) {
        Markers markers = new Markers(
                0,
                7,
                new Producer(producerId, (short) 1),
                true,
                (short) 2,
                0,
                new TreeMap<>(Map.of("t", List.of(partitions))));
        sender.write(markers, topics -> written.add(producerId + ":" + topics.get("t")));
    }

    private MarkerRequest nextRequest() {
        return Objects.requireNonNull(requests.poll(), "No request was sent");
    }

    private void runRetry() {
        Objects.requireNonNull(retries.poll(), "No retry is scheduled").run();
    }

    @Test
    void sendsMarkersToTheLeadersOfThePartitions() {
        write(1, 0, 1);

        assertThat(requests).extracting(MarkerRequest::broker).containsExactlyInAnyOrder(0, 1);
        requests.forEach(request -> request.response().complete(Errors.NONE));
        assertThat(written).containsExactlyInAnyOrder("1:[0]", "1:[1]");
        assertThat(retries).isEmpty();
    }

    @Test
    void sendsMarkersTogetherThatArriveDuringARequest() {
        write(1, 0);
        write(2, 0);
        write(3, 0);
        assertThat(requests).hasSize(1);

        nextRequest().response().complete(Errors.NONE);

        assertThat(nextRequest().markers()).containsExactly("2:[0]", "3:[0]");
    }

    @Test
    void sendsMarkerToNewLeader() {
        write(1, 0);
        nextRequest().response().complete(Errors.NOT_LEADER_OR_FOLLOWER);
        long epoch = Objects.requireNonNull(image.brokers().get(0)).epoch();
        apply(new ChangeBrokerState(0, epoch, BrokerState.FENCED));

        runRetry();

        MarkerRequest retried = nextRequest();
        assertThat(retried.broker()).isEqualTo(1);
        retried.response().complete(Errors.NONE);
        assertThat(written).containsExactly("1:[0]");
    }

    @Test
    void retriesWhenBrokerIsUnreachable() {
        write(1, 0);
        nextRequest().response().completeExceptionally(new IOException("expected by the test"));

        runRetry();

        assertThat(nextRequest().markers()).containsExactly("1:[0]");
    }

    @Test
    void recordsTheOutcomeForADeletedTopicWhoseNameIsTaken() {
        apply(new MetadataCommand.KeepDeletedTopic(TOPIC, 0, Long.MAX_VALUE));
        apply(new CreateTopic("t", new Uuid(6, 6), List.of(List.of(0)), Map.of()));

        write(1, 0);

        assertThat(image.deleted().deletionsOf(TOPIC).getFirst().transactions().values())
                .containsExactly(new Deletion.TransactionOutcome(1, (short) 1, true, 7, (short) 2));
        assertThat(nextRequest().markers()).containsExactly("1:[0]");
    }

    @Test
    void treatsMarkersOfDeletedPartitionsAsWritten() {
        write(1, 0);
        apply(new DeleteTopic(TOPIC));
        nextRequest().response().complete(Errors.UNKNOWN_TOPIC_OR_PARTITION);

        runRetry();

        assertThat(written).containsExactly("1:[0]");
        assertThat(requests).isEmpty();
    }

    @Test
    void stopsWhenFencedByNewerCoordinator() {
        write(1, 0);
        nextRequest().response().complete(Errors.TRANSACTION_COORDINATOR_FENCED);

        assertThat(written).isEmpty();
        assertThat(retries).isEmpty();
    }

    @Test
    void stopsRetryingAfterLosingTheShard() {
        write(1, 0);
        sender.forget(0);
        nextRequest().response().complete(Errors.NOT_ENOUGH_REPLICAS);

        runRetry();

        assertThat(requests).isEmpty();
    }

    @Test
    void ignoresResponsesForReplacedTransaction() {
        write(1, 0);
        write(1, 0);
        nextRequest().response().complete(Errors.NONE);
        assertThat(written).isEmpty();

        nextRequest().response().complete(Errors.NONE);

        assertThat(written).containsExactly("1:[0]");
    }

    @Test
    void stopsSendingMarkersOfCompletedTransaction() {
        write(1, 0);
        nextRequest().response().complete(Errors.NOT_LEADER_OR_FOLLOWER);
        sender.write(
                new Markers(0, 7, new Producer(1, (short) 1), true, (short) 2, 0, new TreeMap<>()),
                partitions -> written.add("nothing"));

        runRetry();

        assertThat(requests).isEmpty();
        assertThat(written).isEmpty();
    }
}
