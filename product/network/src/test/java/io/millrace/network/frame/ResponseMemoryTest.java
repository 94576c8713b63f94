package io.millrace.network.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.registry.RegistryCall;
import io.millrace.protocol.ApiRequest;
import io.millrace.protocol.RequestHeader;
import io.millrace.security.admission.Requester;
import io.millrace.security.admission.SharedBudget;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
    private static final int MB = 1 << 20;
    private static final RequestHeader HEADER =
            new RequestHeader(ApiKeys.INCREMENTAL_ALTER_CONFIGS, (short) 1, (short) 1, 0, "");

    private final ResponseMemory memory = new ResponseMemory(32 * MB);
    private final SharedBudget.Account account = memory.account(Requester.BROKERS);

    @Test
    void largeResponseOfTheRegistryDoesNotMultiplyTheEstimatesOfLargerRequests() {
        var registry = new ApiRequest(
                HEADER,
                RegistryCall.TYPE
                        .call(new RegistryCall("", "GET", "/", ""), false)
                        .request());
        ResponseMemory.Reservation export = memory.reservationForLarge(registry, 60, account);
        export.measured(MB);
        export.release();

        memory.reservationForLarge(new ApiRequest(HEADER, new IncrementalAlterConfigsRequestData()), 1_000, account)
                .reserve();
        assertThat(memory.usage().usedBytes()).isLessThan(MB);

        memory.reservationForLarge(registry, 10_000, account).reserve();
        assertThat(memory.usage().usedBytes()).isBetween(4L * MB, 5L * MB);
    }
}
