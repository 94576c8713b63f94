package io.millrace.server.settings;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import java.util.List;
import java.util.function.Consumer;

/**
 * Passes the broker's configuration to the parts that can change it while they run: first when it is subscribed, and
 * then after each change. Called on the metadata log's thread, which the parts must not block.
 */
public final class DynamicBrokerConfig implements MetadataLog.ImageListener {
    private final EffectiveConfig effective;
    private final List<Consumer<ConfigValues>> parts;
    private boolean initialized;

    public DynamicBrokerConfig(EffectiveConfig effective, List<Consumer<ConfigValues>> parts) {
        this.effective = effective;
        this.parts = List.copyOf(parts);
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (!initialized || delta.hasBrokerConfigs()) {
            initialized = true;
            ConfigValues values = effective.brokerValues(after);
            parts.forEach(part -> part.accept(values));
        }
    }
}
