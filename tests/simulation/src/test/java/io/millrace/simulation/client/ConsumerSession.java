package io.millrace.simulation.client;

import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;

/** The fetch session of a consumer with one partition. An incremental request names the partition only if its position has changed. */
final class ConsumerSession {
    private int broker = -1;
    private int id;
    private int epoch;
    private List<FetchTopic> sent = List.of();

    /** Turns a full request into the next one of the session. */
    void prepare(int leader, FetchRequestData request) {
        if (leader != broker) {
            broker = leader;
            id = 0;
            epoch = 0;
        }
        boolean isUnchanged = epoch > 0 && request.topics().equals(sent);
        sent = request.topics();
        request.setSessionId(id).setSessionEpoch(epoch).setTopics(isUnchanged ? List.of() : sent);
    }

    void onResponse(FetchResponseData response) {
        id = response.sessionId();
        epoch = id == 0 ? 0 : epoch + 1;
    }

    /** The next request closes the session and creates another. */
    void onFailure() {
        epoch = 0;
    }
}
