package io.millrace.compat.conversation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * A consumer sends one fetch. The number of batches in the response is not compared: each broker may send fewer than fit.
 *
 * @param seed chooses the offset in each partition
 * @param arrivingBytes the size of a record that each partition gets during the fetch, if its position is {@link Position#LAST_RECORD}
 */
record Poll(ConsumerSettings settings, Position position, long seed, int arrivingBytes) implements Step {
    enum Position {
        /** Offset 0, which may have been deleted. */
        ZERO,
        LOG_START,
        ANYWHERE,
        ONE_PARTITION_BEHIND,
        /** Unlike at the log end, a new segment has the same effect whether it comes before the fetch or during it. */
        LAST_RECORD,
        LOG_END
    }

    static Poll draw(Draw draw) {
        return new Poll(
                ConsumerSettings.draw(draw),
                draw.oneOf(List.of(Position.values())),
                draw.seed(),
                draw.between(100, 200_000));
    }

    @Override
    public void perform(Run run, String clientId) throws IOException {
        // Only Millrace lets a fetch behind the last stable offset wait. The manual lists that.
        List<Long> ends = run.offsets(
                ListOffsetsRequest.LATEST_TIMESTAMP, settings.isolation().id());
        List<Long> offsets = offsets(run.startOffsets(), ends);
        var responses = new ArrayList<FetchResponseData>();
        try (var consumer = new Consumer(run, settings, clientId)) {
            if (settings.usesSession()) {
                consumer.fetch(ends, 0);
            }
            run.transcript().addWhetherItWaits(waitMs -> {
                consumer.send(offsets, waitMs);
                if (position == Position.LAST_RECORD) {
                    run.appendToAll(new Draw(seed).bytes(arrivingBytes, 256));
                }
                responses.add(consumer.receive());
            });
        }
        FetchResponseData response = responses.getFirst();
        run.transcript().add("errors " + Consumer.errors(response));
        if (position != Position.LAST_RECORD) {
            boolean hasRecords = Consumer.partitions(response).stream()
                    .anyMatch(partition -> !Consumer.batches(partition).isEmpty());
            run.transcript().add(hasRecords ? "has records" : "has no records");
        }
    }

    private List<Long> offsets(List<Long> starts, List<Long> ends) {
        var draw = new Draw(seed);
        int behind = draw.below(ends.size());
        var offsets = new ArrayList<Long>();
        for (int index = 0; index < ends.size(); index++) {
            long start = starts.get(index);
            long end = ends.get(index);
            long anywhere = start + draw.below((int) (end - start) + 1);
            offsets.add(
                    switch (position) {
                        case ZERO -> 0L;
                        case LOG_START -> start;
                        case ANYWHERE -> anywhere;
                        case ONE_PARTITION_BEHIND -> index == behind ? anywhere : end;
                        case LAST_RECORD -> Math.max(start, end - 1);
                        case LOG_END -> end;
                    });
        }
        return offsets;
    }
}
