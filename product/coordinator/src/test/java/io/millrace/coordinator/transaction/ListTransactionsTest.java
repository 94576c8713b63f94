package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ShardRouter.ShardList;
import java.util.List;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ListTransactionsTest {
    @Test
    void rejectsAPatternThatWouldTakeTooMuchMemory() {
        ListTransactionsRequestData request =
                new ListTransactionsRequestData().setTransactionalIdPattern("((a{1000}){1000}){1000}");

        assertThat(ListTransactions.of(request, new ShardList<>(Errors.NONE, List.of()), 0)
                        .errorCode())
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
    }
}
