package io.millrace.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.operation.OperationCall;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class OperationTransportTest {
    private final List<ApiMessage> sent = new ArrayList<>();

    @Test
    void sendsNothingButARequestWithoutResourcesToApacheKafka() {
        var call = new OperationCall("AdoptTopic", false, bytes("{}"));

        OperationTransport kafka = (_, _, request, response) -> {
            sent.add(request);
            return CompletableFuture.completedFuture(response);
        };

        assertThat(kafka.exchange(call).join()).isEmpty();
        assertThat(sent).singleElement().asString().contains("resources=[]");
        assertThat(OperationCall.in(sent.getFirst())).contains(call);
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(Utils.utf8(text.replace('\'', '"')));
    }
}
