package io.millrace.compat.conversation;

import io.millrace.compat.RawConnection;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A client uses up minutes of a quota with one request, ignores the throttle time, and closes its connection while the next request waits. The
 * quota may also be that of the other direction, which must not delay it.
 */
record ExceedQuota(boolean produces, String quota) implements Step {
    private static final int BYTE_RATE = 100;
    private static final int RECORD_BYTES = 50_000;
    private static final ConsumerSettings CONSUMER =
            new ConsumerSettings((short) 12, 1, 1 << 20, 1 << 20, IsolationLevel.READ_UNCOMMITTED, false);

    static ExceedQuota draw(Draw draw) {
        return new ExceedQuota(draw.percent(50), draw.oneOf(List.of("producer_byte_rate", "consumer_byte_rate")));
    }

    @Override
    public Map<String, Integer> quotas() {
        return Map.of(quota, BYTE_RATE);
    }

    @Override
    public void perform(Run run, String clientId) throws IOException {
        byte[] value = new Draw(1).bytes(RECORD_BYTES, 256);
        if (produces) {
            try (var connection = run.connect(clientId)) {
                var response =
                        (ProduceResponseData) connection.send(ApiKeys.PRODUCE, (short) 9, run.oneRecordEach(1, value));
                run.transcript().add("produced " + Run.outcome(response));
                sendNext(run, connection, response.throttleTimeMs());
            }
        } else {
            List<Long> offsets = run.endOffsets();
            run.appendToAll(value);
            try (var consumer = new Consumer(run, CONSUMER, clientId)) {
                // Only Millrace sends records with a throttle time. The manual lists that.
                sendNext(run, consumer.connection(), consumer.fetch(offsets, 0).throttleTimeMs());
            }
        }
    }

    private static void sendNext(Run run, RawConnection connection, int throttleMs) throws IOException {
        run.transcript().add(throttleMs > 0 ? "throttled" : "not throttled");
        run.transcript().addWhetherItWaits(waitMs -> {
            connection.sendOnly(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData());
            connection.awaitResponse(waitMs);
        });
    }
}
