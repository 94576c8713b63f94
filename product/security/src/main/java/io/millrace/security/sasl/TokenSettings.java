package io.millrace.security.sasl;

import io.millrace.metadata.config.InvalidSettingsException;
import io.millrace.metadata.config.UrlSecrets;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.security.oidc.OidcSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The settings that decide which tokens a listener accepts, and as which users. A text is empty if its key is not set.
 *
 * @param otherIssuers their URLs by name
 */
public record TokenSettings(ConfigValues values, Map<String, String> otherIssuers) {
    /** The tokens for every service can have these. */
    private static final Set<String> COMMON_SCOPES = Set.of(
            "openid",
            "profile",
            "email",
            "phone",
            "address",
            "groups",
            "offline_access",
            "aws.cognito.signin.user.admin");

    /** @throws InvalidSettingsException if the settings cannot work, or would confuse users with each other */
    public static TokenSettings of(ConfigValues values) {
        var settings = new TokenSettings(values, otherIssuers(values));
        settings.checkNames();
        String scope = settings.audienceScope();
        if (COMMON_SCOPES.contains(scope) || scope.contains(" ")) {
            throw InvalidSettingsException.invalid(
                    BrokerBearerTokenKeys.AUDIENCE_SCOPE, scope, "it must be one scope that only this cluster uses");
        }
        if (!scope.isEmpty() && settings.audiences().isEmpty()) {
            throw needs(BrokerBearerTokenKeys.AUDIENCE_SCOPE, BrokerBearerTokenKeys.AUDIENCE);
        }
        if (settings.groupsClaim().isBlank()
                && Set.of(BrokerBearerTokenKeys.OF_ALL, BrokerBearerTokenKeys.OF_PEOPLE)
                        .contains(settings.groupsRequired())) {
            throw needs(BrokerBearerTokenKeys.GROUPS_REQUIRED, BrokerBearerTokenKeys.OIDC_GROUPS_CLAIM);
        }
        return settings;
    }

    private static Map<String, String> otherIssuers(ConfigValues values) {
        String key = BrokerBearerTokenKeys.OTHER_ISSUERS;
        Map<String, String> issuers = new LinkedHashMap<>();
        for (String entry : values.find(key).isEmpty() ? List.<String>of() : values.list(key)) {
            String[] parts = entry.split("=", 2);
            String shown = UrlSecrets.hide(entry);
            if (parts.length < 2 || !parts[0].matches("[\\w-]{1,32}")) {
                throw InvalidSettingsException.invalid(
                        key, shown, "it must be NAME=URL, with a name of letters, digits, dashes and underscores");
            }
            if (!OidcSettings.isValidIssuer(parts[1])) {
                throw InvalidSettingsException.invalid(key, shown, OidcSettings.ISSUER_RULE);
            }
            if (issuers.containsValue(parts[1]) || issuers.put(parts[0], parts[1]) != null) {
                throw InvalidSettingsException.invalid(key, shown, "each name and each URL may appear only once");
            }
        }
        return issuers;
    }

    private void checkNames() {
        String key = BrokerBearerTokenKeys.OTHER_ISSUERS;
        if (!otherIssuers.isEmpty() && issuer().isEmpty()) {
            throw needs(key, BrokerBearerTokenKeys.ISSUER);
        }
        otherIssuers.forEach((name, url) -> {
            String prefix = name + ':';
            if (url.equals(issuer())
                    || userPrefix().startsWith(prefix)
                    || prefix.equals(TokenNames.APPLICATION_PREFIX)) {
                throw InvalidSettingsException.invalid(
                        key,
                        name + '=' + url,
                        "the main issuer has that URL or uses that name as a prefix. Choose another");
            }
        });
        if (!fallbackClaim().isEmpty() && userPrefix().startsWith(TokenNames.APPLICATION_PREFIX)) {
            throw InvalidSettingsException.invalid(
                    BrokerBearerTokenKeys.USER_PREFIX,
                    userPrefix(),
                    BrokerBearerTokenKeys.FALLBACK_CLAIM + " uses that prefix. Choose another");
        }
    }

    private static InvalidSettingsException needs(String key, String other) {
        return new InvalidSettingsException(key + " needs " + other + ". Set both, or neither", key);
    }

    String text(String key) {
        return values.find(key).map(Object::toString).orElse("");
    }

    String issuer() {
        return text(BrokerBearerTokenKeys.ISSUER);
    }

    List<String> audiences() {
        return values.list(BrokerBearerTokenKeys.AUDIENCE);
    }

    String audienceScope() {
        return text(BrokerBearerTokenKeys.AUDIENCE_SCOPE);
    }

    /** Single sign-on always has an audience, so Kafka's switch cannot mean that none is checked. */
    boolean acceptsAllWithoutAudience() {
        return isSingleSignOn() && text(BrokerBearerTokenKeys.ANY_AUDIENCE).equals("true");
    }

    boolean isSingleSignOn() {
        return !text(BrokerBearerTokenKeys.OIDC_ISSUER).isEmpty();
    }

    String userClaim() {
        return values.string(BrokerBearerTokenKeys.USER_CLAIM);
    }

    String userPrefix() {
        return text(BrokerBearerTokenKeys.USER_PREFIX);
    }

    String fallbackClaim() {
        return text(BrokerBearerTokenKeys.FALLBACK_CLAIM);
    }

    String groupsClaim() {
        return text(BrokerBearerTokenKeys.GROUPS_CLAIM);
    }

    /** A claim that is read is also required by default, because a token without it would escape the ACLs that deny a group. */
    String groupsRequired() {
        String chosen = text(BrokerBearerTokenKeys.GROUPS_REQUIRED);
        return chosen.isEmpty() && !groupsClaim().isBlank() ? BrokerBearerTokenKeys.OF_ALL : chosen;
    }
}
