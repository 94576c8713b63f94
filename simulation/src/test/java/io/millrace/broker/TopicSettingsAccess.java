package io.millrace.broker;

import io.millrace.broker.settings.TopicSettingsResolver;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.replication.TopicSettingsSource;

/** Makes the broker's resolver of topic settings available to the simulation. */
public final class TopicSettingsAccess {
    private TopicSettingsAccess() {}

    public static TopicSettingsSource resolver(int brokerId, EffectiveConfig effective) {
        return new TopicSettingsResolver(brokerId, effective);
    }
}
