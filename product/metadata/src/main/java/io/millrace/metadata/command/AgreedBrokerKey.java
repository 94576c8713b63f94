package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pcollections.PMap;

/**
 * The key with which brokers authenticate each other if they use no TLS. Any of them may propose one; the first is final.
 *
 * <p>It is stored with the configuration of all brokers, under a name that clients neither see nor set.
 */
public final class AgreedBrokerKey {
    private static final String NAME = "millrace.broker.key";

    private AgreedBrokerKey() {}

    /** The key in text form; empty as long as the brokers have none. */
    public static Optional<String> in(ClusterImage image) {
        return Optional.ofNullable(image.configs(ElectionSettings.ALL_BROKERS).get(NAME));
    }

    public static ChangeConfigs propose(String key) {
        return new ChangeConfigs(List.of(new ConfigChange(ElectionSettings.ALL_BROKERS, Map.of(NAME, key), List.of())));
    }

    /** Undoes the change of a key. */
    static PMap<String, String> keep(PMap<String, String> before, PMap<String, String> after) {
        String key = before.get(NAME);
        return key == null ? after : after.plus(NAME, key);
    }
}
