package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ClientSoftware;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.protocol.ApiRegistry.VersionRange;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.Errors;

/**
 * ApiVersions, versions 0 to 5: client name and version, and a response to versions that are not served (KIP-511),
 * features (KIP-584), the cluster and node that the client expects (KIP-1242, version 5).
 *
 * <p>It reports Millrace's own feature level, and those of all features of Kafka.
 */
public final class ApiVersionsHandler implements ApiHandler<ApiVersionsRequestData> {
    /** Name of Millrace's own feature level. */
    public static final String FEATURE = "millrace.version";
    /** Levels that this release supports. */
    private static final short FEATURE_LEVEL_MIN = 1;

    private static final short FEATURE_LEVEL_MAX = (short) FeatureLevel.LATEST;

    private static final short FIRST_VERSION_WITH_SOFTWARE_NAME = 3;
    private static final int NO_NODE = -1;
    private static final Pattern SOFTWARE_NAME_PATTERN = Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

    private final int brokerId;
    private final List<VersionRange> served;
    private final Supplier<ClusterImage> image;

    /** @param otherHandlers every handler except this one */
    public ApiVersionsHandler(
            int brokerId, Collection<? extends ApiHandler<?>> otherHandlers, Supplier<ClusterImage> image) {
        this.brokerId = brokerId;
        this.served = Stream.concat(otherHandlers.stream(), Stream.of(this))
                .map(ApiHandler::versions)
                .sorted((first, second) -> Short.compare(first.key().id, second.key().id))
                .toList();
        this.image = image;
    }

    @Override
    public Class<ApiVersionsRequestData> requestType() {
        return ApiVersionsRequestData.class;
    }

    @Override
    public CompletionStage<ApiVersionsResponseData> handle(RequestContext context, ApiVersionsRequestData request) {
        ApiVersionsResponseData response = response(context.apiVersion(), request);
        if (response.errorCode() == Errors.NONE.code() && context.apiVersion() >= FIRST_VERSION_WITH_SOFTWARE_NAME) {
            context.identify(new ClientSoftware(request.clientSoftwareName(), request.clientSoftwareVersion()));
        }
        return CompletableFuture.completedFuture(response);
    }

    private ApiVersionsResponseData response(short version, ApiVersionsRequestData request) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        if (version < oldestVersion() || version > latestVersion()) {
            served.stream().filter(range -> range.key() == key()).forEach(range -> add(response, range));
            return response.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        }
        Errors error = requestError(version, request);
        if (error != Errors.NONE) {
            return response.setErrorCode(error.code());
        }
        served.forEach(range -> add(response, range));
        addFeatures(response);
        return response;
    }

    private static void add(ApiVersionsResponseData response, VersionRange range) {
        response.apiKeys()
                .add(new ApiVersion()
                        .setApiKey(range.key().id)
                        .setMinVersion(range.advertisedOldest())
                        .setMaxVersion(range.latest()));
    }

    private Errors requestError(short version, ApiVersionsRequestData request) {
        String cluster = request.clusterId();
        boolean isNameValid = version < FIRST_VERSION_WITH_SOFTWARE_NAME
                || (SOFTWARE_NAME_PATTERN.matcher(request.clientSoftwareName()).matches()
                        && SOFTWARE_NAME_PATTERN
                                .matcher(request.clientSoftwareVersion())
                                .matches());
        if (!isNameValid || (cluster == null) != (request.nodeId() == NO_NODE)) {
            return Errors.INVALID_REQUEST;
        }
        boolean isExpectedNode = cluster == null
                || (request.nodeId() == brokerId
                        && cluster.equals(image.get().clusterId().toString()));
        return isExpectedNode ? Errors.NONE : Errors.REBOOTSTRAP_REQUIRED;
    }

    private void addFeatures(ApiVersionsResponseData response) {
        addSupported(response, FEATURE, FEATURE_LEVEL_MIN, FEATURE_LEVEL_MAX);
        KafkaFeature.ALL.forEach(feature -> addSupported(response, feature.name(), feature.oldest(), feature.latest()));
        ClusterImage currentImage = image.get();
        short level = (short) currentImage.featureLevel();
        if (level >= FEATURE_LEVEL_MIN) {
            response.setFinalizedFeaturesEpoch(currentImage.version());
            addFinalized(response, FEATURE, level);
            KafkaFeature.ALL.forEach(feature -> addFinalized(response, feature.name(), feature.level(currentImage)));
        }
    }

    private static void addSupported(
            ApiVersionsResponseData response, String name, short minVersion, short maxVersion) {
        response.supportedFeatures()
                .add(new SupportedFeatureKey()
                        .setName(name)
                        .setMinVersion(minVersion)
                        .setMaxVersion(maxVersion));
    }

    private static void addFinalized(ApiVersionsResponseData response, String name, short level) {
        if (level > 0) {
            response.finalizedFeatures()
                    .add(new FinalizedFeatureKey()
                            .setName(name)
                            .setMinVersionLevel(level)
                            .setMaxVersionLevel(level));
        }
    }
}
