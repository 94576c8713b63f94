package io.millrace.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.replication.follower.ReplicationConfig.FetchLimits;
import io.millrace.replication.partition.FollowerPosition;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class FollowerFetchSessionTest {
    private static final Uuid A = new Uuid(1, 1);
    private static final Uuid B = new Uuid(2, 2);

    private final FollowerFetchSession session = new FollowerFetchSession(new FetchLimits(500, 1, 100, 1000));

    @Test
    void firstRequestHasAllPartitionsAndLaterOnesOnlyChanged() {
        put(A, 0, 10);
        put(A, 1, 20);
        put(B, 0, 30);
        assertThat(positions(session.nextRequest())).containsExactly("1-0@10", "1-1@20", "2-0@30");
        respond(7);

        put(A, 1, 21);
        FetchRequestData next = session.nextRequest();
        assertThat(positions(next)).containsExactly("1-1@21");
        assertThat(next.sessionId()).isEqualTo(7);
        assertThat(next.sessionEpoch()).isEqualTo(1);
        respond(7);
        assertThat(positions(session.nextRequest())).isEmpty();
    }

    @Test
    void firstRequestDoesNotWaitForRecords() {
        put(A, 0, 10);
        assertThat(session.nextRequest().maxWaitMs()).isZero();
        respond(7);
        assertThat(session.nextRequest().maxWaitMs()).isEqualTo(500);
    }

    @Test
    void forgetsRemovedPartitions() {
        put(A, 0, 10);
        put(A, 1, 20);
        session.nextRequest();
        respond(7);
        session.remove(new ReplicaId(A, 0));

        FetchRequestData next = session.nextRequest();
        assertThat(positions(next)).isEmpty();
        assertThat(next.forgottenTopicsData()).hasSize(1);
        assertThat(next.forgottenTopicsData().getFirst().partitions()).containsExactly(0);
    }

    @Test
    void sendsAllPartitionsAgainAfterError() {
        put(A, 0, 10);
        session.nextRequest();
        respond(7);
        session.nextRequest();
        assertThat(session.handleResponse(
                        new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code())))
                .isFalse();

        FetchRequestData next = session.nextRequest();
        assertThat(positions(next)).containsExactly("1-0@10");
        assertThat(next.sessionEpoch()).isZero();
        assertThat(next.sessionId()).as("ends the old session").isEqualTo(7);
    }

    @Test
    void sendsAllPartitionsEachTimeWhenLeaderHasNoRoomForSession() {
        put(A, 0, 10);
        session.nextRequest();
        respond(0);

        FetchRequestData next = session.nextRequest();
        assertThat(positions(next)).containsExactly("1-0@10");
        assertThat(next.maxWaitMs()).isEqualTo(500);
    }

    private void respond(int sessionId) {
        assertThat(session.handleResponse(new FetchResponseData().setSessionId(sessionId)))
                .isTrue();
    }

    private void put(Uuid topic, int partition, long offset) {
        session.put(
                new ReplicaId(topic, partition),
                () -> new FetchPosition(new FollowerPosition(3, 0, offset, offset), 3, null));
    }

    private static List<String> positions(FetchRequestData request) {
        return request.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(each -> topic.topicId().getMostSignificantBits() + "-" + each.partition() + "@"
                                + DurableOffsetField.read(each)))
                .toList();
    }
}
