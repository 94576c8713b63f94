package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.ListenerView;
import io.millrace.broker.api.OfflineReplicas;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.CommandProcessor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * UpdateFeatures, versions 0 to 2 (KIP-584, 778, 1022): changes Millrace's own feature level, which can only be raised,
 * and the levels of Kafka's features. If one update is invalid, none is made.
 */
public record UpdateFeaturesHandler(MetadataLog metadata) implements ApiHandler<UpdateFeaturesRequestData> {
    private static final byte UPGRADE = 1;
    private static final byte SAFE_DOWNGRADE = 2;
    private static final byte UNSAFE_DOWNGRADE = 3;
    private static final short FIRST_VERSION_WITH_UPGRADE_TYPE = 1;
    private static final short FIRST_VERSION_WITHOUT_RESULTS = 2;
    private static final String NO_DOWNGRADE = "Can't downgrade to a newer version.";

    @Override
    public Class<UpdateFeaturesRequestData> requestType() {
        return UpdateFeaturesRequestData.class;
    }

    @Override
    public CompletionStage<UpdateFeaturesResponseData> handle(
            RequestContext context, UpdateFeaturesRequestData request) {
        return CommandResults.latestImage(metadata)
                .thenCompose(image -> update(
                        context.apiVersion(),
                        request,
                        new ListenerView(image, context.listenerName(), OfflineReplicas.NONE).controllerId()))
                .thenApply(error -> response(context.apiVersion(), request, error));
    }

    private CompletableFuture<ApiError> update(short version, UpdateFeaturesRequestData request, int controller) {
        Optional<ApiError> invalid = request.featureUpdates().stream()
                .flatMap(update -> updateError(version, update, controller).stream())
                .findFirst();
        if (invalid.isPresent() || request.featureUpdates().isEmpty()) {
            return CompletableFuture.completedFuture(invalid.orElse(ApiError.NONE));
        }
        List<MetadataCommand> commands = request.featureUpdates().stream()
                .map(UpdateFeaturesHandler::command)
                .toList();
        if (request.validateOnly()) {
            return CompletableFuture.completedFuture(commands.stream()
                    .map(command -> CommandResults.toError(
                            CommandProcessor.apply(metadata.image(), command).result()))
                    .filter(ApiError::isFailure)
                    .findFirst()
                    .orElse(ApiError.NONE));
        }
        CompletableFuture<ApiError> done = CompletableFuture.completedFuture(ApiError.NONE);
        for (MetadataCommand command : commands) {
            done = done.thenCompose(error -> error.isFailure()
                    ? CompletableFuture.completedFuture(error)
                    : CommandResults.submit(metadata, command, request.timeoutMs()));
        }
        return done;
    }

    private static MetadataCommand command(FeatureUpdateKey update) {
        return KafkaFeature.byName(update.feature())
                .<MetadataCommand>map(feature -> feature.changeCommand(update.maxVersionLevel()))
                .orElseGet(() -> new RaiseFeatureLevel(update.maxVersionLevel()));
    }

    /** @param controller id of the broker that clients see as the controller */
    private Optional<ApiError> updateError(short version, FeatureUpdateKey update, int controller) {
        byte type = upgradeType(version, update);
        short level = update.maxVersionLevel();
        Optional<String> reason;
        if (type < UPGRADE || type > UNSAFE_DOWNGRADE) {
            reason = Optional.of("The controller does not support the given upgrade type.");
        } else if (level < 0) {
            reason = Optional.of("A feature version cannot be less than 0.");
        } else if (update.feature().equals(ApiVersionsHandler.FEATURE)) {
            reason = ownLevelError(type, level);
        } else {
            reason = KafkaFeature.byName(update.feature())
                    .map(feature -> levelError(feature, type, level, controller))
                    .orElseGet(() -> Optional.of(
                            level == 0
                                    ? "Feature " + update.feature() + " not found."
                                    : "Local controller " + controller + " does not support this feature."));
        }
        return reason.map(text -> new ApiError(
                Errors.INVALID_UPDATE_VERSION,
                "The update failed for all features since the following feature had an error: Invalid update version "
                        + level + " for feature " + update.feature() + ". " + text));
    }

    private Optional<String> ownLevelError(byte type, short level) {
        int current = metadata.image().featureLevel();
        if (level < current) {
            return Optional.of("Can't downgrade the version of this feature. It is " + current + ".");
        }
        return level > current && type != UPGRADE ? Optional.of(NO_DOWNGRADE) : Optional.empty();
    }

    private Optional<String> levelError(KafkaFeature feature, byte type, short level, int controller) {
        short current = feature.level(metadata.image());
        if (level < feature.oldest() || level > feature.latest()) {
            return Optional.of("Local controller " + controller + " only supports versions " + feature.oldest() + "-"
                    + feature.latest());
        }
        if (level == current) {
            return Optional.empty();
        }
        if (level > current) {
            return type == UPGRADE ? upgradeError(feature, level) : Optional.of(NO_DOWNGRADE);
        }
        if (!feature.canDowngrade()) {
            return Optional.of("Can't downgrade the version of this feature.");
        }
        return type == UPGRADE
                ? Optional.of("Can't downgrade the version of this feature without setting the upgrade type to either"
                        + " safe or unsafe downgrade.")
                : Optional.empty();
    }

    private static Optional<String> upgradeError(KafkaFeature feature, short level) {
        return level > feature.served()
                ? Optional.of("This version of Millrace does not have this feature yet.")
                : Optional.empty();
    }

    private static byte upgradeType(short version, FeatureUpdateKey update) {
        if (version >= FIRST_VERSION_WITH_UPGRADE_TYPE) {
            return update.upgradeType();
        }
        return update.allowDowngrade() ? SAFE_DOWNGRADE : UPGRADE;
    }

    private static UpdateFeaturesResponseData response(
            short version, UpdateFeaturesRequestData request, ApiError error) {
        UpdateFeaturesResponseData response = new UpdateFeaturesResponseData()
                .setErrorCode(error.error().code())
                .setErrorMessage(CommandResults.errorMessage(error));
        if (!error.isFailure() && version < FIRST_VERSION_WITHOUT_RESULTS) {
            request.featureUpdates()
                    .forEach(update -> response.results()
                            .add(new UpdatableFeatureResult()
                                    .setFeature(update.feature())
                                    .setErrorMessage(Errors.NONE.message())));
        }
        return response;
    }
}
