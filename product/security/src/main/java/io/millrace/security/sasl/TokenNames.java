package io.millrace.security.sasl;

import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.protocol.TokenPrincipal;
import java.util.Map;
import java.util.Optional;

/**
 * Turns the claims of a verified token into a principal. People, applications with the fallback claim and each further issuer have names of their
 * own: a token that would get a name of another kind is refused. Pure.
 */
record TokenNames(TokenSettings settings, TokenClaims reader) {
    static final String APPLICATION_PREFIX = "app:";

    /** @param issuerPrefix empty for the main issuer */
    TokenPrincipal principal(String issuerPrefix, Map<String, Object> claims) throws InvalidTokenException {
        TokenPrincipal principal = reader.principal(issuerPrefix + user(claims), issuerPrefix, claims);
        if (!reader.hasGroups(claims) && needsGroups(claims)) {
            throw InvalidTokenException.withAdvice(
                    "The token of " + TokenRefusals.quote(principal.getName()) + " lacks the claim "
                            + reader.groupsPath()
                            + ", which " + BrokerBearerTokenKeys.GROUPS_REQUIRED
                            + " demands. The user is in no group, or the"
                            + " identity provider sends groups only with a scope that is not in oidc.scopes",
                    "the token names no groups. Log in again, if need be with other --scopes, or ask to be added to a group at the identity provider");
        }
        if (!issuerPrefix.isEmpty()) {
            return principal;
        }
        for (String name : settings.otherIssuers().keySet()) {
            String reason = BrokerBearerTokenKeys.OTHER_ISSUERS;
            requireOtherStart(principal.getName(), name + ':', reason);
            for (String group : TokenPrincipal.groups(principal)) {
                requireOtherStart(group, name + ':', reason);
            }
        }
        return principal;
    }

    private boolean needsGroups(Map<String, Object> claims) {
        return switch (settings.groupsRequired()) {
            case BrokerBearerTokenKeys.OF_ALL -> true;
            case BrokerBearerTokenKeys.OF_PEOPLE -> !new TokenClient(claims).actsForItself();
            default -> false;
        };
    }

    private String user(Map<String, Object> claims) throws InvalidTokenException {
        Optional<String> name = name(claims, settings.userClaim()).map(settings.userPrefix()::concat);
        String fallback = settings.fallbackClaim();
        if (name.isPresent()) {
            if (!fallback.isEmpty()) {
                requireOtherStart(name.get(), APPLICATION_PREFIX, BrokerBearerTokenKeys.FALLBACK_CLAIM);
            }
            return name.get();
        }
        String missing = "The token has no user name in its claim " + settings.userClaim();
        if (fallback.isEmpty()) {
            throw new InvalidTokenException(missing + ". Set " + BrokerBearerTokenKeys.USER_CLAIM
                    + " to a claim that has one, or for applications " + BrokerBearerTokenKeys.FALLBACK_CLAIM);
        }
        if (mayBeOfPerson(new TokenClient(claims))) {
            throw new InvalidTokenException(missing + ", and " + BrokerBearerTokenKeys.FALLBACK_CLAIM
                    + " does not apply, because it can be the token of a person. Check the scopes of the login");
        }
        return APPLICATION_PREFIX
                + name(claims, fallback).orElseThrow(() -> new InvalidTokenException(missing + " or " + fallback));
    }

    /** By leaving out a scope, a person must get neither a second name nor that of the application which they use. */
    private boolean mayBeOfPerson(TokenClient client) {
        return !client.actsForItself()
                && (TokenClient.CLAIMS.contains(settings.fallbackClaim())
                        || (settings.isSingleSignOn() && client.mayBeOneOf(settings.audiences())));
    }

    private Optional<String> name(Map<String, Object> claims, String claim) throws InvalidTokenException {
        if (!(claims.get(claim) instanceof String name) || name.trim().isEmpty()) {
            return Optional.empty();
        }
        if (settings.isSingleSignOn()
                && claim.equals("email")
                && String.valueOf(claims.get("email_verified")).equals("false")) {
            throw new InvalidTokenException(
                    "The email address in the token is not verified. Confirm it at the identity provider");
        }
        return Optional.of(name.trim());
    }

    private static void requireOtherStart(String name, String prefix, String key) throws InvalidTokenException {
        if (name.startsWith(prefix)) {
            throw new InvalidTokenException("The token has the name " + TokenRefusals.quote(name) + ", but " + key
                    + " reserves those that begin with '" + prefix + "'. Rename it at the identity provider");
        }
    }
}
