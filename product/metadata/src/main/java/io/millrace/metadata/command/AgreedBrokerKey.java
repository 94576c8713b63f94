package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.StateScope.Single;
import java.util.Optional;

/** The key with which brokers authenticate each other if they use no TLS. Any of them may propose one; the first is final. */
public final class AgreedBrokerKey {
    private AgreedBrokerKey() {}

    /** The key in text form; empty as long as the brokers have none. */
    public static Optional<String> in(ClusterImage image) {
        return image.state().get(StateParts.BROKER_KEY);
    }

    public static ChangeState propose(String key) {
        return new ChangeState(StateParts.BROKER_KEY.set(Single.KEY, key));
    }
}
