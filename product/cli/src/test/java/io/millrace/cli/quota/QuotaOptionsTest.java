package io.millrace.cli.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.command.CliException;
import io.millrace.insight.change.InvalidChangeException;
import io.millrace.insight.change.QuotaValues;
import io.millrace.metadata.access.QuotaKey;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Test;

class QuotaOptionsTest {
    @Test
    void readsByteRates() {
        Function<String, Double> rate = text -> QuotaValues.parse(QuotaKey.PRODUCER_BYTE_RATE, text);
        assertThat(rate.apply("1500")).isEqualTo(1500);
        assertThat(rate.apply("500k")).isEqualTo(500 * 1024);
        assertThat(rate.apply("10M")).isEqualTo(10 << 20);
        assertThat(rate.apply("1G")).isEqualTo(1 << 30);
        assertThatThrownBy(() -> rate.apply("10MB/s")).isInstanceOf(InvalidChangeException.class);
        assertThatThrownBy(() -> rate.apply("-1")).isInstanceOf(InvalidChangeException.class);
    }

    @Test
    void namesTheClientsOfAQuota() {
        QuotaTarget target = new QuotaTarget();
        assertThatThrownBy(target::entity).isInstanceOf(CliException.class).hasMessageContaining("--user");
        target.user = "ann";
        target.defaultClientId = true;
        assertThat(QuotaTarget.describe(target.entity())).isEqualTo("user ann, default client-id");
        target.defaultUser = true;
        assertThatThrownBy(target::entity).isInstanceOf(CliException.class).hasMessageContaining("not both");
        target.defaultUser = false;
        target.ip = "10.0.0.1";
        assertThatThrownBy(target::entity).isInstanceOf(CliException.class).hasMessageContaining("address");
    }

    @Test
    void listsOneQuotaPerLine() {
        assertThat(QuotaListCommand.table(Map.of(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann")),
                        Map.of("producer_byte_rate", 1e7, "request_percentage", 12.5))))
                .isEqualTo("""
                    CLIENTS   QUOTA               PER SECOND
                    user ann  producer_byte_rate    10000000
                    user ann  request_percentage        12.5
                    """);
    }
}
