package io.millrace.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.api.fetch.FetchSessions;
import io.millrace.broker.api.produce.StorageLimit;
import io.millrace.broker.api.records.RecordApis;
import io.millrace.protocol.ApiRegistry.VersionRange;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.replication.validation.SchemaValidator;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiVersionsHandlerTest {
    private BrokerFixture broker;
    private ApiVersionsHandler handler;
    private List<ApiHandler<?>> otherHandlers;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        otherHandlers = RecordApis.handlers(
                broker.cluster.metadata,
                broker.replication,
                broker.verifier,
                SchemaValidator.ABSENT,
                StorageLimit.NONE,
                50 << 20,
                new FetchSessions(10, StateBudget.unlimited(StateKind.FETCH_SESSIONS)));
        handler = new ApiVersionsHandler(0, otherHandlers, broker.cluster.metadata::image);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void advertisesTheSameVersionsAsKafka() throws Exception {
        var kafka = ApiVersionsResponse.brokerApiVersions(ListenerType.BROKER, false, true);

        ApiVersionsResponseData response = send(5, request());

        assertThat(response.apiKeys()).hasSize(otherHandlers.size() + 1);
        for (ApiVersion advertised : response.apiKeys()) {
            assertThat(advertised).isEqualTo(kafka.find(advertised.apiKey()));
        }
    }

    @Test
    void servesAllAdvertisedVersions() throws Exception {
        List<ApiHandler<?>> all = new ArrayList<>(otherHandlers);
        all.add(handler);
        RequestDispatcher dispatcher = new RequestDispatcher(all);

        for (ApiVersion advertised : send(5, request()).apiKeys()) {
            VersionRange range = Objects.requireNonNull(dispatcher.registry().range(advertised.apiKey()));
            assertThat(advertised.maxVersion()).isEqualTo(range.latest());
            if (range.key() != ApiKeys.PRODUCE) {
                assertThat(advertised.minVersion()).isEqualTo(range.oldest());
            }
        }
    }

    @Test
    void respondsToUnsupportedVersionWithSupportedRange() throws Exception {
        for (int version : new int[] {6, -1}) {
            ApiVersionsResponseData response = send(version, new ApiVersionsRequestData());

            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
            assertThat(response.apiKeys())
                    .containsExactly(new ApiVersion()
                            .setApiKey(ApiKeys.API_VERSIONS.id)
                            .setMinVersion((short) 0)
                            .setMaxVersion((short) 5));
        }
    }

    @Test
    void rejectsInvalidClientSoftwareNameAndVersion() throws Exception {
        for (String name : new String[] {"", "-a", "a b", "a-", "ä"}) {
            assertThat(error(send(3, request().setClientSoftwareName(name)))).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(error(send(3, request().setClientSoftwareVersion(name)))).isEqualTo(Errors.INVALID_REQUEST);
        }
        assertThat(error(send(2, new ApiVersionsRequestData()))).isEqualTo(Errors.NONE);
    }

    @Test
    void requestsRebootstrapFromClientThatExpectsAnotherBroker() throws Exception {
        String cluster = broker.cluster.clusterId.toString();

        assertThat(error(send(5, request().setClusterId(cluster).setNodeId(0)))).isEqualTo(Errors.NONE);
        assertThat(error(send(5, request().setClusterId(cluster).setNodeId(1)))).isEqualTo(Errors.REBOOTSTRAP_REQUIRED);
        assertThat(error(send(5, request().setClusterId("x").setNodeId(0)))).isEqualTo(Errors.REBOOTSTRAP_REQUIRED);
        assertThat(error(send(5, request().setNodeId(0)))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(send(5, request().setClusterId(cluster)))).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void reportsOwnFeatureLevelAsFinalized() throws Exception {
        ApiVersionsResponseData response = send(4, request());

        assertThat(response.finalizedFeaturesEpoch()).isPositive();
        assertThat(Objects.requireNonNull(response.finalizedFeatures().find(ApiVersionsHandler.FEATURE))
                        .maxVersionLevel())
                .isEqualTo((short) broker.cluster.metadata.image().featureLevel());
        assertThat(response.supportedFeatures().find(ApiVersionsHandler.FEATURE))
                .isNotNull();
    }

    private static ApiVersionsRequestData request() {
        return new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1.0");
    }

    private static Errors error(ApiVersionsResponseData response) {
        return Errors.forCode(response.errorCode());
    }

    private ApiVersionsResponseData send(int version, ApiVersionsRequestData request) throws Exception {
        return broker.send(handler, version, request, ApiVersionsResponseData.class);
    }
}
