package io.millrace.server;

import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.UrlSecrets;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.BrokerSaslKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.network.SaslListener;
import io.millrace.security.ClientFile;
import io.millrace.security.ClusterKey;
import io.millrace.security.oidc.OidcSettings;
import io.millrace.security.oidc.ProviderTrust;
import io.millrace.security.sasl.BearerTokens;
import io.millrace.security.sasl.SaslExchange;
import io.millrace.security.sasl.SaslServers;
import io.millrace.security.sasl.TokenSettings;
import io.millrace.security.sasl.UserCredentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up SASL authentication. This class is loaded only if a listener uses it. */
final class SaslSetup {
    private static final Logger LOG = LoggerFactory.getLogger(SaslSetup.class);

    /**
     * Used without TLS, when brokers share no secret. It determines the salts that unknown users seem to have, which
     * then differ between brokers and after a restart.
     */
    private static final ClusterKey RANDOM_KEY = ClusterKey.random();

    private SaslSetup() {}

    static SaslListener listener(
            BrokerConfig config,
            ListenerConfig listener,
            @Nullable TlsSetup tls,
            @Nullable BearerTokens tokens,
            Supplier<ClusterImage> image) {
        return new SaslListener(
                mechanisms(config, listener.name()),
                sessionMsMax(config),
                new SaslServers(
                        tls == null
                                ? new UserCredentials(() -> image.get().users(), RANDOM_KEY)
                                : new UserCredentials(
                                        () -> image.get().users(),
                                        () -> tls.keys().secrets().key()),
                        ListenerConfigParser.configuredUsers(
                                listener.name(), config.properties().values()),
                        tokens,
                        DelegationTokenSetup.secrets(config.values(), image)));
    }

    /** Null if the listener accepts no tokens. */
    static @Nullable BearerTokens bearerTokens(BrokerConfig config, String listener) {
        if (!mechanisms(config, listener).contains(SaslExchange.OAUTHBEARER)) {
            return null;
        }
        ConfigValues values = ListenerKeys.values(config.properties(), listener, SaslExchange.OAUTHBEARER);
        if (OidcSettings.of(values).isEmpty()) {
            require(values, BrokerBearerTokenKeys.KEYS_URL, ", or " + BrokerBearerTokenKeys.OIDC_ISSUER);
        }
        if (!values.bool(BrokerBearerTokenKeys.ANY_AUDIENCE)) {
            require(values, BrokerBearerTokenKeys.AUDIENCE, ", or " + BrokerBearerTokenKeys.ANY_AUDIENCE + "=true");
        }
        if (!values.bool(BrokerBearerTokenKeys.ANY_ISSUER)) {
            require(values, BrokerBearerTokenKeys.ISSUER, ", or " + BrokerBearerTokenKeys.ANY_ISSUER + "=true");
        }
        if (values.list(BrokerBearerTokenKeys.AUDIENCE).isEmpty()
                || values.find(BrokerBearerTokenKeys.ISSUER).isEmpty()) {
            LOG.warn(
                    "Listener {} can accept tokens that were issued for other services. Set both {} and {}",
                    listener,
                    BrokerBearerTokenKeys.AUDIENCE,
                    BrokerBearerTokenKeys.ISSUER);
        }
        notices(values).forEach(notice -> LOG.warn("Listener {}: {}", listener, notice));
        return new BearerTokens(bearerTokenSettings(values));
    }

    /** Names the settings that let in more or less than they seem to. */
    static List<String> notices(ConfigValues values) {
        List<String> notices = new ArrayList<>();
        if (values.bool(BrokerBearerTokenKeys.ANY_AUDIENCE)
                && !values.list(BrokerBearerTokenKeys.AUDIENCE).isEmpty()) {
            notices.add(
                    OidcSettings.of(values).isPresent() && !isSet(values, BrokerBearerTokenKeys.AUDIENCE_SCOPE)
                            ? BrokerBearerTokenKeys.ANY_AUDIENCE + " accepts every token of the provider that names no"
                                    + " audience, also one for another service. Prefer "
                                    + BrokerBearerTokenKeys.AUDIENCE_SCOPE
                            : BrokerBearerTokenKeys.ANY_AUDIENCE
                                    + " has no effect, because an audience is set. Remove it");
        }
        if (values.bool(BrokerBearerTokenKeys.ANY_ISSUER) && isSet(values, BrokerBearerTokenKeys.ISSUER)) {
            notices.add(
                    BrokerBearerTokenKeys.ANY_ISSUER + " has no effect, because an issuer is set. Name further ones in "
                            + BrokerBearerTokenKeys.OTHER_ISSUERS);
        }
        return notices;
    }

    private static boolean isSet(ConfigValues values, String key) {
        return values.find(key).filter(value -> !value.equals("")).isPresent();
    }

    /** The values of all keys for OAUTHBEARER that have one. */
    static Map<String, Object> bearerTokenSettings(ConfigValues values) {
        Map<String, Object> settings = new HashMap<>();
        for (ConfigKey key : BrokerBearerTokenKeys.bearerTokens()) {
            values.find(key.name()).ifPresent(value -> settings.put(key.name(), value));
        }
        for (String key : List.of(
                BrokerBearerTokenKeys.OIDC_ISSUER,
                BrokerBearerTokenKeys.OIDC_SCOPES,
                BrokerBearerTokenKeys.OIDC_CA_FILE)) {
            values.find(key).ifPresent(value -> settings.put(key, value));
        }
        return settings;
    }

    /** @throws InvalidSettingsException if a listener cannot verify tokens with its settings */
    static void checkTokens(StaticConfig properties, List<ListenerConfig> listeners) {
        for (ListenerConfig listener : listeners) {
            if (acceptsTokens(properties, listener)) {
                ConfigValues values = ListenerKeys.values(properties, listener.name(), SaslExchange.OAUTHBEARER);
                var _ = TokenSettings.of(values);
                try {
                    var _ = ProviderTrust.of(values).sockets();
                } catch (IOException e) {
                    String key = BrokerBearerTokenKeys.OIDC_CA_FILE;
                    throw new InvalidSettingsException(e.getMessage() + ". Correct " + key, key);
                }
            }
        }
    }

    /** @throws InvalidSettingsException if single sign-on cannot work, or would let a person choose the name of another user */
    static void checkSingleSignOn(OidcSettings oidc, StaticConfig properties, List<ListenerConfig> listeners) {
        String issuerKey = BrokerBearerTokenKeys.OIDC_ISSUER;
        if (!OidcSettings.isValidIssuer(oidc.issuer())) {
            throw InvalidSettingsException.invalid(issuerKey, UrlSecrets.hide(oidc.issuer()), OidcSettings.ISSUER_RULE);
        }
        if (!oidc.clientId().matches("[^,\\s]+")) {
            throw InvalidSettingsException.invalid(
                    BrokerBearerTokenKeys.OIDC_CLIENT_ID, oidc.clientId(), "it must be one id, without spaces");
        }
        if (!oidc.hasValidLoginParameters()) {
            throw InvalidSettingsException.invalid(
                    BrokerBearerTokenKeys.OIDC_LOGIN_PARAMETERS,
                    String.join(",", oidc.loginParameters()),
                    "each must be NAME=VALUE, and none of those that the console sets itself, such as scope or state");
        }
        List<ConfigValues> withTokens = listeners.stream()
                .filter(listener -> acceptsTokens(properties, listener))
                .map(listener -> ListenerKeys.values(properties, listener.name(), SaslExchange.OAUTHBEARER))
                .toList();
        if (withTokens.isEmpty()) {
            throw new InvalidSettingsException(
                    issuerKey
                            + " needs a listener that accepts tokens. Use SASL_SSL://HOST:PORT, and add OAUTHBEARER to "
                            + BrokerSaslKeys.MECHANISMS + " if you have set that key",
                    issuerKey);
        }
        for (ConfigValues values : withTokens) {
            String claim = values.string(BrokerBearerTokenKeys.USER_CLAIM);
            if (!claim.equals("sub")
                    && values.find(BrokerBearerTokenKeys.USER_PREFIX).isEmpty()) {
                throw new InvalidSettingsException(
                        BrokerBearerTokenKeys.USER_CLAIM + '=' + claim + " lets a person who can change that claim"
                                + " become another user, such as admin. Set " + BrokerBearerTokenKeys.USER_PREFIX
                                + "=sso: to keep the names apart, or to an empty value if nobody can change it",
                        BrokerBearerTokenKeys.USER_CLAIM);
            }
        }
    }

    static boolean acceptsTokens(StaticConfig properties, ListenerConfig listener) {
        return listener.isSasl()
                && ListenerKeys.values(properties, listener.name())
                        .list(BrokerSaslKeys.MECHANISMS)
                        .contains(SaslExchange.OAUTHBEARER);
    }

    private static void require(ConfigValues values, String key, String alternative) {
        if (values.find(key).filter(value -> !value.equals(List.of())).isEmpty()) {
            throw new InvalidConfigurationException(
                    "The mechanism " + SaslExchange.OAUTHBEARER + " needs " + key + alternative);
        }
    }

    /** The last mechanism of a listener with which users of the cluster can log in; empty if there is none. */
    static Optional<String> passwordMechanism(BrokerConfig config, String listener) {
        return mechanisms(config, listener).stream()
                .filter(mechanism -> !mechanism.equals(SaslExchange.OAUTHBEARER))
                .reduce((_, last) -> last);
    }

    static long sessionMsMax(BrokerConfig config) {
        return Math.max(0, config.values().longValue(BrokerSaslKeys.SESSION_MS_MAX));
    }

    static List<String> mechanisms(BrokerConfig config, String listener) {
        return ListenerKeys.values(config.properties(), listener).list(BrokerSaslKeys.MECHANISMS);
    }

    /**
     * The properties with which a Java client authenticates at a listener. Other clients need the same values.
     */
    static ClientFile clientProperties(
            BrokerConfig config, Endpoint endpoint, @Nullable TlsSetup tls, String user, String password)
            throws IOException {
        String mechanism = passwordMechanism(config, endpoint.listener()).orElseThrow();
        var file = new ClientFile(endpoint.protocol(), mechanism, user, password);
        for (ListenerConfig listener : config.listeners()) {
            if (tls != null && listener.isTls() && listener.name().equals(endpoint.listener())) {
                file.trust(tls.issuer(listener));
            }
        }
        return file;
    }
}
