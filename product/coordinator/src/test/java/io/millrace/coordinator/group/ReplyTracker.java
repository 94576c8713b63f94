package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Checks the responses of a randomized test: each request must get exactly one, and none may violate an invariant. */
public final class ReplyTracker {
    private final List<Throwable> violations = new ArrayList<>();
    private int requests;
    private int responses;

    /** @param check runs when the response arrives; may throw an assertion error */
    public <T> void expect(CompletableFuture<T> response, Consumer<T> check) {
        requests++;
        var _ = response.thenAccept(value -> {
            responses++;
            try {
                check.accept(value);
            } catch (AssertionError | RuntimeException violation) {
                // The future would swallow it.
                violations.add(violation);
            }
        });
    }

    public void assertNoViolations() {
        if (!violations.isEmpty()) {
            throw new AssertionError("A response violated an invariant", violations.getFirst());
        }
    }

    public void assertAllAnswered() {
        assertThat(responses).as("responses to all requests").isEqualTo(requests);
    }

    public int responses() {
        return responses;
    }
}
