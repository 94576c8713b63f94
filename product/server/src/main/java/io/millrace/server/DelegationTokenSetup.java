package io.millrace.server;

import io.millrace.broker.api.tokens.TokenRequests;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.keys.BrokerDelegationTokenKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.security.sasl.DelegationTokens;
import java.util.function.Supplier;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** Sets up delegation tokens, which are disabled without {@code delegation.token.secret.key}. */
final class DelegationTokenSetup {
    private DelegationTokenSetup() {}

    static @Nullable DelegationTokens secrets(ConfigValues values, Supplier<ClusterImage> image) {
        return values.find(BrokerDelegationTokenKeys.SECRET_KEY)
                .map(key -> new DelegationTokens(
                        ((Password) key).value(), () -> image.get().access().tokens()))
                .orElse(null);
    }

    static TokenRequests requests(ConfigValues values, MetadataLog metadata) {
        return new TokenRequests(
                metadata,
                secrets(values, metadata::image),
                values.longValue(BrokerDelegationTokenKeys.LIFETIME_MS_MAX),
                values.longValue(BrokerDelegationTokenKeys.EXPIRY_MS));
    }
}
