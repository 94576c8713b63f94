package io.millrace.compat.conversation;

import java.io.IOException;
import java.util.Map;

/** A part of a conversation. All that it has caused is finished when it returns, so the next step finds the same state in each run. */
interface Step {
    /** @param clientId that of this step alone */
    void perform(Run run, String clientId) throws IOException;

    /** The quotas of the step's client id. */
    default Map<String, Integer> quotas() {
        return Map.of();
    }
}
