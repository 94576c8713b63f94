package io.millrace.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.RequestHeader;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequestDispatcherTest {
    private static final short VERSION = 4;

    private final HeartbeatsOfOneGroup heartbeats = new HeartbeatsOfOneGroup();
    private final RequestDispatcher dispatcher = new RequestDispatcher(List.of(heartbeats, new EmptyGroupList()));

    /** Authorizes requests for the group "allowed" only. */
    private static final class HeartbeatsOfOneGroup implements ApiHandler<HeartbeatRequestData> {
        private int handled;

        @Override
        public Class<HeartbeatRequestData> requestType() {
            return HeartbeatRequestData.class;
        }

        @Override
        public void authorize(RequestContext context, HeartbeatRequestData request) {
            if (!request.groupId().equals("allowed")) {
                throw GroupAuthorizationException.forGroupId(request.groupId());
            }
        }

        @Override
        public CompletionStage<HeartbeatResponseData> handle(RequestContext context, HeartbeatRequestData request) {
            handled++;
            return CompletableFuture.completedFuture(new HeartbeatResponseData());
        }
    }

    private static final class EmptyGroupList implements ApiHandler<ListGroupsRequestData> {

        @Override
        public Class<ListGroupsRequestData> requestType() {
            return ListGroupsRequestData.class;
        }

        @Override
        public CompletionStage<ListGroupsResponseData> handle(RequestContext context, ListGroupsRequestData request) {
            return CompletableFuture.completedFuture(new ListGroupsResponseData());
        }
    }

    private CompletableFuture<? extends @Nullable ApiMessage> dispatch(ApiKeys key, ApiMessage body) {
        RequestHeader header = new RequestHeader(key, VERSION, VERSION, 0, "test-client");
        return dispatcher
                .dispatch(new TestRequestContext(VERSION), new ApiRequest(header, body))
                .toCompletableFuture();
    }

    @Test
    void passesRequestToTheHandlerOfItsKey() {
        assertThat(dispatch(ApiKeys.HEARTBEAT, new HeartbeatRequestData().setGroupId("allowed"))
                        .join())
                .isInstanceOf(HeartbeatResponseData.class);
        assertThat(dispatch(ApiKeys.LIST_GROUPS, new ListGroupsRequestData()).join())
                .isInstanceOf(ListGroupsResponseData.class);
        assertThat(heartbeats.handled).isEqualTo(1);
    }

    @Test
    void doesNotHandleRequestThatIsNotAuthorized() {
        assertThat(dispatch(ApiKeys.HEARTBEAT, new HeartbeatRequestData().setGroupId("forbidden")))
                .failsWithin(60, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(GroupAuthorizationException.class);
        assertThat(heartbeats.handled).isZero();
    }

    @Test
    void restrictedDispatcherServesOnlyTheGivenKeys() {
        RequestDispatcher restricted = dispatcher.only(Set.of(ApiKeys.LIST_GROUPS));
        assertThat(restricted.registry().ranges())
                .extracting(range -> range.key())
                .containsExactly(ApiKeys.LIST_GROUPS);
    }

    @Test
    void findsTheKeyOfEveryRequestClass() {
        assertThat(ApiKeys.values())
                .filteredOn(ApiKeys::hasValidVersion)
                .isNotEmpty()
                .allMatch(key -> RequestTypes.key(key.messageType.newRequest().getClass()) == key);
    }
}
