package io.millrace.metadata.move;

import java.util.List;
import java.util.Optional;

/**
 * A plan that an operator has asked the controller to execute.
 *
 * @param id the version of the image that added the request
 * @param plan has no steps after the end
 * @param started the number of steps that were started or skipped
 * @param result present after the end
 */
public record MoveRequest(long id, MovePlan plan, int started, Optional<Progress> result) {
    public enum State {
        RUNNING,
        ENDED,
        CANCELLED
    }

    /** @param bytes copied by the steps that are done */
    public record Progress(State state, int total, int done, long bytes) {
        public static final Progress NONE = new Progress(State.ENDED, 0, 0, 0);

        public boolean isRunning() {
            return state == State.RUNNING;
        }

        public int remaining() {
            return total - done;
        }
    }

    public boolean isRunning() {
        return result.isEmpty();
    }

    public List<MovePlan.Step> startedSteps() {
        return plan.steps().subList(0, started);
    }
}
