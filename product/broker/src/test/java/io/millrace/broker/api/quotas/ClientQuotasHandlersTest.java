package io.millrace.broker.api.quotas;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientQuotasHandlersTest {
    private static final byte EXACT = 0;

    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void returnsNoQuotasOfNewCluster() throws Exception {
        for (int version = 0; version <= 1; version++) {
            DescribeClientQuotasResponseData response = quotas(version, "user");
            assertThat(response.errorCode()).isZero();
            assertThat(response.entries()).isEmpty();
        }
    }

    @Test
    void rejectsInvalidFilters() throws Exception {
        assertThat(quotas(1, "planet").errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        assertThat(quotas(1, "").errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(quotas(1, "user", "user").errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(quotas(1, "ip", "user").errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(quotas(1, "user", "client-id").errorCode()).isZero();
    }

    @Test
    void returnsQuotasThatWereSet() throws Exception {
        assertThat(alter(false, entry("user", "x", "producer_byte_rate", 1000))).containsExactly(Errors.NONE);

        assertThat(quotas(1, "user").entries().getFirst().values())
                .containsExactly(new ValueData().setKey("producer_byte_rate").setValue(1000));
        assertThat(quotas(1, "user", "client-id").entries()).isEmpty();
    }

    @Test
    void changesNothingWhenOnlyValidating() throws Exception {
        assertThat(alter(true, entry("user", "x", "producer_byte_rate", 1000))).containsExactly(Errors.NONE);

        assertThat(quotas(1, "user").entries()).isEmpty();
    }

    @Test
    void appliesValidEntriesBesideInvalidOnes() throws Exception {
        assertThat(alter(
                        false,
                        entry("user", "x", "producer_byte_rate", 1000),
                        entry("user", "y", "producer_byte_rate", 0),
                        entry("user", "z", "connection_creation_rate", 1),
                        entry("ip", "::zz", "connection_creation_rate", 1)))
                .containsExactly(Errors.NONE, Errors.INVALID_REQUEST, Errors.INVALID_REQUEST, Errors.INVALID_REQUEST);

        assertThat(quotas(1, "user").entries()).hasSize(1);
    }

    private List<Errors> alter(boolean validateOnly, EntryData... entries) throws Exception {
        AlterClientQuotasRequestData request = new AlterClientQuotasRequestData()
                .setEntries(Arrays.asList(entries))
                .setValidateOnly(validateOnly);
        AlterClientQuotasResponseData response = TestCluster.send(
                new AlterClientQuotasHandler(cluster.metadata), 1, request, AlterClientQuotasResponseData.class);
        List<Errors> errors = new ArrayList<>();
        response.entries().forEach(entry -> errors.add(Errors.forCode(entry.errorCode())));
        return errors;
    }

    private static EntryData entry(String type, @Nullable String name, String key, double value) {
        return new EntryData()
                .setEntity(List.of(new EntityData().setEntityType(type).setEntityName(name)))
                .setOps(List.of(new OpData().setKey(key).setValue(value)));
    }

    private DescribeClientQuotasResponseData quotas(int version, String... entityTypes) throws Exception {
        DescribeClientQuotasRequestData request = new DescribeClientQuotasRequestData()
                .setComponents(Arrays.stream(entityTypes)
                        .map(type -> new ComponentData()
                                .setEntityType(type)
                                .setMatchType(EXACT)
                                .setMatch("x"))
                        .toList());
        return TestCluster.send(
                new DescribeClientQuotasHandler(cluster.metadata),
                version,
                request,
                DescribeClientQuotasResponseData.class);
    }
}
