package io.millrace.compat.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.ApacheKafkaAnswers;
import io.millrace.compat.RawConnection;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests ApiVersions: the broker advertises the same API keys and version ranges as Apache Kafka. */
@TestInstance(Lifecycle.PER_CLASS)
final class ApiVersionsIT {
    private final ApacheKafkaAnswers<StartedBroker> kafka;
    private final StartedBroker broker;

    ApiVersionsIT() throws Exception {
        kafka = new ApacheKafkaAnswers<>("api-versions", () -> StartedBroker.startOracle("oracle-versions", Map.of()));
        broker = StartedBroker.start("versions", Map.of());
    }

    @AfterAll
    void stopBoth() throws Exception {
        try (broker) {
            kafka.finish();
        }
    }

    static Stream<Short> versions() {
        return ApiKeys.API_VERSIONS.allVersions().stream();
    }

    @ParameterizedTest
    @MethodSource("versions")
    void advertisesTheVersionRangesOfApacheKafka(short version) throws IOException {
        kafka.assertSameAnswer(
                broker, "ranges v" + version, each -> ranges(send(each, version, request("compat", "1.0"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "-start", "x!"})
    void rejectsInvalidClientSoftwareNamesAndVersions(String name) throws IOException {
        for (short version : versions().filter(each -> each >= 3).toList()) {
            kafka.assertSameAnswer(
                    broker,
                    "name '" + name + "' v" + version,
                    each -> send(each, version, request(name, "1.0")).errorCode());
            kafka.assertSameAnswer(
                    broker,
                    "version '" + name + "' v" + version,
                    each -> send(each, version, request("compat", name)).errorCode());
        }
    }

    /** The response contains the supported versions, so that the client can choose one of them. */
    @ParameterizedTest
    @ValueSource(shorts = {99, -1})
    void answersUnsupportedVersionsWithVersionZero(short version) throws IOException {
        kafka.assertSameAnswer(broker, "unsupported v" + version, each -> {
            try (var connection = new RawConnection(each.port())) {
                var frame = RawConnection.encode(ApiKeys.API_VERSIONS, (short) 3, request("compat", "1.0"), 77);
                frame.putShort(2, version);
                connection.sendFrame(frame);
                var body = connection.receive();
                assertThat(body.getInt()).isEqualTo(77);
                var answer = new ApiVersionsResponseData(new ByteBufferAccessor(body), (short) 0);
                assertThat(answer.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
                assertThat(ranges(answer))
                        .containsEntry(ApiKeys.API_VERSIONS.id, "0-" + ApiKeys.API_VERSIONS.latestVersion());
                assertThat(body.hasRemaining()).isFalse();
                return answer.errorCode();
            }
        });
    }

    private static ApiVersionsRequestData request(String software, String version) {
        return new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion(version);
    }

    private static ApiVersionsResponseData send(StartedBroker broker, short version, ApiVersionsRequestData request)
            throws IOException {
        try (var connection = new RawConnection(broker.port())) {
            return (ApiVersionsResponseData) connection.send(ApiKeys.API_VERSIONS, version, request);
        }
    }

    private static Map<Short, String> ranges(ApiVersionsResponseData answer) {
        var ranges = new TreeMap<Short, String>();
        answer.apiKeys().forEach(k -> ranges.put(k.apiKey(), k.minVersion() + "-" + k.maxVersion()));
        return ranges;
    }
}
