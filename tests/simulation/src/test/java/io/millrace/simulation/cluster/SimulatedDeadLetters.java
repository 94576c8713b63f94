package io.millrace.simulation.cluster;

import io.millrace.protocol.BrokerRequests;
import io.millrace.simulation.runtime.Timeline;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Stands in for the leader of the dead-letter topic. It responds at once, because the writer of dead letters blocks, and the simulation has
 * one thread. Until the faults are repaired, some requests fail before their letters are stored, and some afterwards.
 */
public final class SimulatedDeadLetters {
    private final Timeline timeline;
    private final List<Letter> letters = new ArrayList<>();
    private boolean isFaulty = true;

    /** Names a record that a share group has given up. The position is the offset of the letter itself. */
    public record Letter(int position, int partition, int offset, int deliveryCount) {}

    SimulatedDeadLetters(Timeline timeline) {
        this.timeline = timeline;
    }

    public List<Letter> letters() {
        return List.copyOf(letters);
    }

    /** Ends the failures. A series of them would make a writer back off for longer than a cluster may take to recover. */
    public void repair() {
        isFaulty = false;
    }

    /** Serves Produce, and passes other requests on. */
    BrokerRequests before(BrokerRequests others) {
        return new BrokerRequests() {
            @Override
            public <T extends ApiMessage> CompletableFuture<T> send(
                    int brokerId, ApiKeys key, short version, ApiMessage request, T response) {
                if (request instanceof ProduceRequestData produce && response instanceof ProduceResponseData produced) {
                    var result = new ProduceResponseData.PartitionProduceResponse()
                            .setErrorCode(store(produce).code());
                    produced.responses()
                            .add(new ProduceResponseData.TopicProduceResponse().setPartitionResponses(List.of(result)));
                    return CompletableFuture.completedFuture(response);
                }
                return others.send(brokerId, key, version, request, response);
            }
        };
    }

    private Errors store(ProduceRequestData request) {
        if (isFaulty && timeline.oneIn(10)) {
            return Errors.NOT_ENOUGH_REPLICAS;
        }
        var batch = (MemoryRecords)
                request.topicData().iterator().next().partitionData().getFirst().records();
        for (var record : batch.records()) {
            RecordHeaders headers = new RecordHeaders(record.headers());
            letters.add(new Letter(
                    letters.size(),
                    number(headers, "partition"),
                    number(headers, "offset"),
                    number(headers, "delivery.count")));
        }
        return isFaulty && timeline.oneIn(20) ? Errors.REQUEST_TIMED_OUT : Errors.NONE;
    }

    private static int number(RecordHeaders headers, String name) {
        return Integer.parseInt(
                new String(headers.lastHeader("__dlq.errors." + name).value(), StandardCharsets.UTF_8));
    }
}
