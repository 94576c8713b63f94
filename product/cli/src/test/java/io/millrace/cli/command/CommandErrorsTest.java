package io.millrace.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.CertificateNotYetValidException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class CommandErrorsTest {
    @Test
    void namesTheClockIfACertificateIsNotValidYet() {
        var cause = new CertificateNotYetValidException("NotBefore: 2046");

        assertThat(CommandErrors.explain(new SslAuthenticationException("SSL handshake failed", cause)))
                .hasMessageContaining("NotBefore: 2046")
                .hasMessageContaining("Check the clocks");
    }

    @Test
    void namesAFullDiskAsAPossibleCauseOfExpiredRecords() {
        assertThat(CommandErrors.explain(new TimeoutException("Expiring 2 record(s) for a-0:11001 ms has passed")))
                .hasMessageContaining("A disk may be full")
                .hasMessageNotContaining("is running");
    }

    @Test
    void tellsAMissingLeaderFromAnUnreachableBroker() {
        assertThat(CommandErrors.explain(new TimeoutException("Call(callName=listOffsets(api=METADATA)) timed out")))
                .hasMessageStartingWith("Cannot find the leader");
        assertThat(CommandErrors.explain(new TimeoutException("Call(callName=listTopics) timed out")))
                .hasMessageStartingWith("No response from the broker");
    }
}
