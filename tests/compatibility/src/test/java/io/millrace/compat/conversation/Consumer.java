package io.millrace.compat.conversation;

import io.millrace.compat.RawConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/** Sends the fetches of one consumer of all partitions, and keeps its session. */
final class Consumer implements AutoCloseable {
    private static final int NO_SESSION = 0;

    private final Run run;
    private final ConsumerSettings settings;
    private final RawConnection connection;
    private List<Long> sentOffsets = List.of();
    private int sessionId = NO_SESSION;
    private int sessionEpoch;

    Consumer(Run run, ConsumerSettings settings, String clientId) throws IOException {
        this.run = run;
        this.settings = settings;
        this.connection = run.connect(clientId);
        connection.timeoutMs(120_000);
    }

    FetchResponseData fetch(List<Long> offsets, int maxWaitMs) throws IOException {
        send(offsets, maxWaitMs);
        return receive();
    }

    /** @param offsets one for each partition. In a session, only those are sent that have changed */
    void send(List<Long> offsets, int maxWaitMs) throws IOException {
        var topic = new FetchTopic().setTopic(run.topic()).setTopicId(run.topicId());
        for (int index = 0; index < offsets.size(); index++) {
            if (sessionId == NO_SESSION || !offsets.get(index).equals(sentOffsets.get(index))) {
                topic.partitions()
                        .add(new FetchPartition()
                                .setPartition(index)
                                .setFetchOffset(offsets.get(index))
                                .setPartitionMaxBytes(settings.maxPartitionFetchBytes()));
            }
        }
        sentOffsets = List.copyOf(offsets);
        var request = new FetchRequestData()
                .setMaxWaitMs(maxWaitMs)
                .setMinBytes(settings.fetchMinBytes())
                .setMaxBytes(settings.fetchMaxBytes())
                .setIsolationLevel(settings.isolation().id())
                .setSessionId(sessionId)
                .setSessionEpoch(settings.usesSession() ? sessionEpoch : -1)
                .setTopics(topic.partitions().isEmpty() ? List.of() : List.of(topic));
        connection.sendOnly(ApiKeys.FETCH, settings.version(), request);
    }

    FetchResponseData receive() throws IOException {
        var response = (FetchResponseData) connection.receive(ApiKeys.FETCH, settings.version());
        sessionId = response.sessionId();
        sessionEpoch = sessionId == NO_SESSION ? 0 : sessionEpoch + 1;
        return response;
    }

    RawConnection connection() {
        return connection;
    }

    static List<PartitionData> partitions(FetchResponseData response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /** Returns the whole batches. Apache Kafka may send a part of one more. */
    static List<RecordBatch> batches(PartitionData partition) {
        var batches = new ArrayList<RecordBatch>();
        FetchResponse.recordsOrFail(partition).batches().forEach(batches::add);
        return batches;
    }

    static Set<String> errors(FetchResponseData response) {
        var errors = new TreeSet<String>();
        if (response.errorCode() != 0) {
            errors.add(Errors.forCode(response.errorCode()).name());
        }
        partitions(response).stream()
                .filter(partition -> partition.errorCode() != 0)
                .forEach(partition -> errors.add(partition.partitionIndex() + "="
                        + Errors.forCode(partition.errorCode()).name()));
        return errors;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
