package io.millrace.rest.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.rest.RestException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestWriteTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            403 | 0 | false | 403 | cause
            403 | 2 | false | 422 | cause (2 of the 5 records are stored)
            413 | 0 | true  | 422 | cause (0 of the 5 records are stored, and others may be)
            503 | 0 | true  | 503 | cause
            503 | 2 | true  | 503 | cause (2 of the 5 records are stored, and others may be)
            """)
    void keepsARefusalOnlyIfNothingCanBeStored(
            int status, int stored, boolean isInDoubt, int expected, String message) {
        RestException outcome = RequestWrite.outcome(new RestException(status, "cause"), stored, isInDoubt, 5);

        assertThat(outcome.status()).isEqualTo(expected);
        assertThat(outcome).hasMessage(message);
    }
}
