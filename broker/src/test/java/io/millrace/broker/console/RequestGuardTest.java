package io.millrace.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.console.RequestGuard.Sender;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestGuardTest {
    private static final String JSON = "application/json";
    private static final String HOST = "127.0.0.1:9080";

    private final RequestGuard guard = new RequestGuard("millrace.example", false);

    @ParameterizedTest
    @ValueSource(strings = {HOST, "localhost:9080", "[::1]:9080", "10.0.0.7", "MILLRACE.example:9080"})
    void acceptsChangesFromItsOwnPages(String host) {
        assertThat(guard.rejection(new Sender(host, "http://" + host, "same-origin", JSON), true, true))
                .isEmpty();
    }

    @Test
    void acceptsProgramsThatSendNoBrowserHeaders() {
        assertThat(guard.rejection(new Sender(HOST, null, null, JSON), true, true))
                .isEmpty();
        assertThat(guard.rejection(new Sender(HOST, null, null, null), true, false))
                .isEmpty();
    }

    /** With DNS rebinding, the name of another site points to this address. */
    @ParameterizedTest
    @ValueSource(strings = {"other.example:9080", "127.0.0.1.other.example", "localhost.other.example", ""})
    void rejectsNamesOfOtherSites(String host) {
        assertThat(guard.rejection(new Sender(host, "http://" + host, "same-origin", JSON), true, true))
                .isPresent();
        assertThat(guard.rejection(new Sender(host, null, null, null), false, false))
                .isPresent();
    }

    @Test
    void rejectsRequestsOfOtherSites() {
        assertRejected("http://other.example", null, JSON);
        assertRejected("http://127.0.0.1:8080", null, JSON);
        assertRejected("null", null, JSON);
        assertRejected(null, "cross-site", JSON);
        assertRejected(null, "same-site", JSON);
    }

    /** Browsers send forms to other sites without asking them first. */
    @Test
    void rejectsForms() {
        assertRejected(null, null, "text/plain");
        assertRejected(null, null, "application/x-www-form-urlencoded");
        assertRejected(null, null, null);
    }

    private void assertRejected(@Nullable String origin, @Nullable String site, @Nullable String type) {
        assertThat(guard.rejection(new Sender(HOST, origin, site, type), true, true))
                .isPresent();
    }
}
