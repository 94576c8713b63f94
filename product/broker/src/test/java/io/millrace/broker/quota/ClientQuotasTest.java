package io.millrace.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.access.QuotaKey;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClientQuotasTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final InetAddress ADDRESS = InetAddress.ofLiteral("10.0.0.1");

    private final AtomicLong now = new AtomicLong();
    private final ClientQuotas quotas = new ClientQuotas(Runnable::run, now::get, QuotaWindows.DEFAULTS);

    @Test
    void needsNoMeasurementWithoutQuotas() {
        assertThat(quotas.isEmpty()).isTrue();
        set(ClientQuotaEntity.USER, "ann", QuotaKey.PRODUCER_BYTE_RATE, 100);
        assertThat(quotas.isEmpty()).isFalse();
        assertThat(quotas.measuresTime()).isFalse();
        set(ClientQuotaEntity.USER, "ann", QuotaKey.REQUEST_PERCENTAGE, 100);
        assertThat(quotas.measuresTime()).isTrue();
        quotas.update(Map.of());
        assertThat(quotas.isEmpty()).isTrue();
    }

    @Test
    void delaysClientAfterItsBurstUntilItKeepsTheRate() {
        set(ClientQuotaEntity.USER, "ann", QuotaKey.PRODUCER_BYTE_RATE, 100);

        assertThat(produce("ann", 1000)).isZero();
        assertThat(produce("ann", 300)).isEqualTo(3 * SECOND);
        assertThat(produce("bob", 5000)).isZero();
        now.addAndGet(3 * SECOND);
        assertThat(produce("ann", 100)).isEqualTo(SECOND);
        assertThat(produce("ann", 100)).isEqualTo(2 * SECOND);
    }

    @Test
    void appliesChangedRateToWhatWasUsedBefore() {
        set(ClientQuotaEntity.USER, "ann", QuotaKey.PRODUCER_BYTE_RATE, 100);
        assertThat(produce("ann", 2000)).isEqualTo(10 * SECOND);

        set(ClientQuotaEntity.USER, "ann", QuotaKey.PRODUCER_BYTE_RATE, 1000);
        assertThat(produce("ann", 1000)).isZero();
    }

    @Test
    void refusesPartitionChangesAboveTheQuotaOfStrictClientsOnly() {
        set(ClientQuotaEntity.USER, "ann", QuotaKey.CONTROLLER_MUTATION_RATE, 1);

        assertThat(quotas.changePartitions("ann", "", 13, true)).isZero();
        assertThat(quotas.changePartitions("ann", "", 1, true)).isEqualTo(2 * SECOND);
        assertThat(quotas.changePartitions("ann", "", 1, false)).isEqualTo(3 * SECOND);
        now.addAndGet(3 * SECOND);
        assertThat(quotas.changePartitions("ann", "", 1, true)).isZero();
    }

    @Test
    void limitsNewConnectionsOfAnAddress() {
        set(ClientQuotaEntity.IP, ADDRESS.getHostAddress(), QuotaKey.CONNECTION_CREATION_RATE, 2);

        for (int i = 0; i < 2 * QuotaWindows.DEFAULTS.use(); i++) {
            assertThat(quotas.connect(ADDRESS)).isZero();
        }
        assertThat(quotas.connect(ADDRESS)).isEqualTo(SECOND / 2);
        assertThat(quotas.connect(InetAddress.ofLiteral("10.0.0.2"))).isZero();
        now.addAndGet(SECOND / 2);
        assertThat(quotas.connect(ADDRESS)).isZero();
    }

    @Test
    void limitsEachAddressWithoutItsOwnQuotaByTheDefault() {
        set(ClientQuotaEntity.IP, null, QuotaKey.CONNECTION_CREATION_RATE, 1);

        for (int i = 0; i < QuotaWindows.DEFAULTS.use(); i++) {
            assertThat(quotas.connect(ADDRESS)).isZero();
        }
        assertThat(quotas.connect(ADDRESS)).isPositive();
        assertThat(quotas.connect(InetAddress.ofLiteral("10.0.0.2"))).isZero();
    }

    @Test
    void resolvesHostNames() {
        set(ClientQuotaEntity.IP, "localhost", QuotaKey.CONNECTION_CREATION_RATE, 1);

        InetAddress local = InetAddress.ofLiteral("127.0.0.1");
        for (int i = 0; i < QuotaWindows.DEFAULTS.use(); i++) {
            assertThat(quotas.connect(local)).isZero();
        }
        assertThat(quotas.connect(local)).isPositive();
    }

    @Test
    void reportsWhoIsThrottled() {
        set(ClientQuotaEntity.CLIENT_ID, null, QuotaKey.PRODUCER_BYTE_RATE, 100);
        quotas.use(quotas.limits("ann", "slow").produce(), 1100);
        quotas.use(quotas.limits("ann", "fast").produce(), 1);

        Map<QuotaOwner, Long> throttled = new HashMap<>();
        quotas.forEachThrottled(throttled::put);
        assertThat(throttled).isEqualTo(Map.of(new QuotaOwner(QuotaKey.PRODUCER_BYTE_RATE, "", "slow"), 1000L));
    }

    @Test
    void keepsABoundedNumberOfClients() {
        set(ClientQuotaEntity.CLIENT_ID, null, QuotaKey.PRODUCER_BYTE_RATE, 100);
        for (int i = 0; i < ClientQuotas.BUCKETS_MAX; i++) {
            quotas.use(quotas.limits("ann", "client-" + i).produce(), 100);
        }

        quotas.use(quotas.limits("ann", "late").produce(), 1000);
        assertThat(quotas.use(quotas.limits("ann", "later").produce(), 100)).isEqualTo(SECOND);

        now.addAndGet(11 * SECOND);
        quotas.use(quotas.limits("ann", "late").produce(), 1000);
        assertThat(quotas.use(quotas.limits("ann", "later").produce(), 100)).isZero();
    }

    private long produce(String user, int bytes) {
        return quotas.use(quotas.limits(user, "app").produce(), bytes);
    }

    private void set(String type, @Nullable String name, QuotaKey key, double rate) {
        quotas.update(Map.of(QuotaRulesTest.entity(type, name), Map.of(key.key(), rate)));
    }
}
