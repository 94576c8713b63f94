package io.millrace.server.settings;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.replication.TopicSettingsSource;
import java.util.function.IntSupplier;

/**
 * The current {@code max.message.bytes} of one topic. Follows the metadata log on its thread; {@link #getAsInt} is safe
 * for any thread.
 */
public final class MaxMessageBytes implements MetadataLog.ImageListener, IntSupplier {
    private final String topic;
    private final TopicSettingsSource settings;
    private volatile int bytes;

    public MaxMessageBytes(String topic, TopicSettingsSource settings, ClusterImage image) {
        this.topic = topic;
        this.settings = settings;
        this.bytes = read(image);
    }

    private int read(ClusterImage image) {
        return settings.settings(image, topic).log().maxMessageBytes();
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (!delta.configs().isEmpty() || delta.topics().contains(topic)) {
            bytes = read(after);
        }
    }

    @Override
    public int getAsInt() {
        return bytes;
    }
}
