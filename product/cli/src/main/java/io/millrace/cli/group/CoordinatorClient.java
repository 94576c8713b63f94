package io.millrace.cli.group;

import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.MetadataProbe;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.RequestRetries;
import io.millrace.insight.lag.OffsetWriter;
import io.millrace.protocol.operation.OperationClient;
import java.io.IOException;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;

/** Carries the requests of an {@link OffsetWriter} from a command to the coordinator of a group. */
record CoordinatorClient(MetadataProbe probe, Admin admin, String group) implements OffsetWriter.Coordinator {
    interface Change {
        ApiError apply(OffsetWriter writer) throws IOException;
    }

    /** Makes the change, and repeats it while the coordinator moves or loads. Throws its error. */
    static void change(ClientOptions client, Admin admin, String group, boolean isShare, Change change) {
        var writer = new OffsetWriter(new CoordinatorClient(new MetadataProbe(client), admin, group), group, isShare);
        RequestRetries.call(Duration.ofMillis(client.timeoutMs()), () -> {
            try {
                ApiError error = change.apply(writer);
                if (error.isFailure()) {
                    throw error.exception();
                }
                return error;
            } catch (IOException e) {
                throw new TimeoutException(e.getMessage(), e);
            }
        });
    }

    /** @param version the highest one to use, because the broker can be an older Apache Kafka */
    @Override
    public <T extends ApiMessage> T send(short version, ApiMessage request, T response) throws IOException {
        ApiKeys key = ApiKeys.forId(request.apiKey());
        var builder = new AbstractRequest.Builder<AbstractRequest>(key, key.oldestVersion(), version) {
            @Override
            public AbstractRequest build(short agreed) {
                return AbstractRequest.parseRequest(key, agreed, MessageUtil.toByteBufferAccessor(request, agreed))
                        .request;
            }
        };
        Node node = find();
        response.read(MessageUtil.toByteBufferAccessor(probe.ask(node.host(), node.port(), builder), version), version);
        return response;
    }

    /** The search for the coordinator creates the topic of the offsets in a new cluster. */
    @Override
    public OperationClient operations() {
        var _ = find();
        return ClusterAdmin.operations(admin);
    }

    private Node find() {
        var request = new FindCoordinatorRequestData()
                .setKeyType(FindCoordinatorRequest.CoordinatorType.GROUP.id())
                .setKey(group);
        var response = (FindCoordinatorResponseData) probe.askAny(new FindCoordinatorRequest.Builder(request));
        var found = new FindCoordinatorResponse(response).coordinators().getFirst();
        Errors.forCode(found.errorCode()).maybeThrow();
        return new Node(found.nodeId(), found.host(), found.port());
    }
}
