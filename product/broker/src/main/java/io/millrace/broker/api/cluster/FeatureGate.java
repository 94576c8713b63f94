package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ForwardingHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** Refuses the requests of a feature that an operator has turned off, with UNSUPPORTED_VERSION. */
public final class FeatureGate<Q extends ApiMessage> extends ForwardingHandler<Q> {
    private static final Map<ApiKeys, KafkaFeature> FEATURES = Map.of(
            ApiKeys.CONSUMER_GROUP_HEARTBEAT, KafkaFeature.GROUP,
            ApiKeys.CONSUMER_GROUP_DESCRIBE, KafkaFeature.GROUP,
            ApiKeys.SHARE_GROUP_HEARTBEAT, KafkaFeature.SHARE,
            ApiKeys.SHARE_GROUP_DESCRIBE, KafkaFeature.SHARE,
            ApiKeys.SHARE_FETCH, KafkaFeature.SHARE,
            ApiKeys.SHARE_ACKNOWLEDGE, KafkaFeature.SHARE,
            ApiKeys.STREAMS_GROUP_HEARTBEAT, KafkaFeature.STREAMS,
            ApiKeys.STREAMS_GROUP_DESCRIBE, KafkaFeature.STREAMS);

    private final KafkaFeature feature;
    private final Supplier<ClusterImage> image;

    private FeatureGate(ApiHandler<Q> handler, KafkaFeature feature, Supplier<ClusterImage> image) {
        super(handler);
        this.feature = feature;
        this.image = image;
    }

    /** Returns the handlers in their order, with a gate before those that need a feature. */
    public static List<ApiHandler<?>> before(Collection<ApiHandler<?>> handlers, Supplier<ClusterImage> image) {
        return handlers.stream()
                .<ApiHandler<?>>map(handler -> before(handler, image))
                .toList();
    }

    static <Q extends ApiMessage> ApiHandler<Q> before(ApiHandler<Q> handler, Supplier<ClusterImage> image) {
        KafkaFeature feature = FEATURES.get(handler.key());
        return feature == null ? handler : new FeatureGate<>(handler, feature, image);
    }

    @Override
    public CompletionStage<? extends @Nullable ApiMessage> handle(RequestContext context, Q request) {
        if (feature.isTurnedOff(image.get())) {
            throw new UnsupportedVersionException("The cluster has " + feature.name()
                    + "=0, because an administrator has turned the feature off." + " Set " + feature.name() + "="
                    + feature.served() + " with the same tool, or with updateFeatures of an admin client");
        }
        return handler.handle(context, request);
    }
}
