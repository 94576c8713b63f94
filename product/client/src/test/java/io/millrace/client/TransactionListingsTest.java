package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.Test;

class TransactionListingsTest {
    private static void readWith(RuntimeException failure) {
        var admin = (Admin)
                Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, _, _) -> {
                    throw failure;
                });
        var _ = TransactionListings.read(admin, new ListTransactionsOptions());
    }

    @Test
    void brokerThatTheCachedMetadataLacksIsARetriableFailure() {
        var ofClient = new IllegalArgumentException("Unexpected key set: [BrokerKey(brokerId=OptionalInt[1])]");
        assertThatThrownBy(() -> readWith(ofClient))
                .isInstanceOf(RetriableException.class)
                .hasCause(ofClient);
    }

    @Test
    void otherIllegalArgumentsAreNotHidden() {
        var other = new IllegalArgumentException("another cause");
        assertThatThrownBy(() -> readWith(other)).isSameAs(other);
    }
}
