package io.millrace.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.ApiRegistry;
import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.RequestDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestUtils;

/** Decodes the input as a request frame. The only permitted failure is an {@link InvalidRequestException} with a message. */
public final class RequestTarget {
    private static final RequestDecoder DECODER = new RequestDecoder(new ApiRegistry(ApiKeys.brokerApis().stream()
            .map(key -> ApiRegistry.VersionRange.of(key, key.oldestVersion(), key.latestVersion()))
            .toList()));

    private RequestTarget() {}

    /** An empty request for the oldest and the latest version of each API key, with spare bytes for arrays to grow into. */
    static List<byte[]> firstInputs() {
        return ApiKeys.brokerApis().stream()
                .filter(ApiKeys::hasValidVersion)
                .flatMap(key -> Stream.of(frame(key, key.oldestVersion()), frame(key, key.latestVersion())))
                .toList();
    }

    private static byte[] frame(ApiKeys key, short version) {
        var header = new RequestHeaderData().setRequestApiKey(key.id).setRequestApiVersion(version);
        ByteBuffer request = RequestUtils.serialize(
                header, key.requestHeaderVersion(version), key.messageType.newRequest(), version);
        return ByteBuffer.allocate(request.remaining() + 32).put(request).array();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        try {
            ApiRequest request = DECODER.decode(ByteBuffer.wrap(input));
            assertThat(request.body().apiKey()).isEqualTo(ByteBuffer.wrap(input).getShort());
        } catch (InvalidRequestException rejected) {
            assertThat(rejected.getMessage()).isNotBlank();
        }
    }
}
