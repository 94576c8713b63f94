package io.millrace.coordinator.share;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link ShareStateRequest}.
 *
 * @param message details of an error; null without one
 * @param state {@link ShareState#NONE} with an error, or if the request does not return the state
 */
public record ShareStateResult(Errors error, @Nullable String message, ShareState state) {
    public static final ShareStateResult DONE = of(ShareState.NONE);

    public static ShareStateResult of(ShareState state) {
        return new ShareStateResult(Errors.NONE, null, state);
    }

    public static ShareStateResult failed(Errors error) {
        return new ShareStateResult(error, error.message(), ShareState.NONE);
    }
}
