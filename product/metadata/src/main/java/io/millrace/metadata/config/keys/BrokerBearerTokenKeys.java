package io.millrace.metadata.config.keys;

import static io.millrace.metadata.config.keys.ConfigKey.broker;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.List;

/** Broker keys for clients that log in with tokens of an identity provider (OAUTHBEARER), and for single sign-on. */
public final class BrokerBearerTokenKeys {
    public static final String KEYS_URL = "sasl.oauthbearer.jwks.endpoint.url";
    public static final String AUDIENCE = "sasl.oauthbearer.expected.audience";
    public static final String ANY_AUDIENCE = "sasl.oauthbearer.allow.unverified.audience";
    public static final String ISSUER = "sasl.oauthbearer.expected.issuer";
    public static final String ANY_ISSUER = "sasl.oauthbearer.allow.unverified.issuer";
    public static final String REFRESH_MS = "sasl.oauthbearer.jwks.endpoint.refresh.ms";
    public static final String BACKOFF_MS = "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms";
    public static final String BACKOFF_MS_MAX = "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms";
    public static final String CLOCK_SKEW_SECONDS = "sasl.oauthbearer.clock.skew.seconds";
    public static final String USER_CLAIM = "sasl.oauthbearer.sub.claim.name";
    public static final String GROUPS_CLAIM = "sasl.oauthbearer.groups.claim.name";
    public static final String USER_PREFIX = "sasl.oauthbearer.user.prefix";
    public static final String GROUPS_REQUIRED = "sasl.oauthbearer.groups.claim.required";
    public static final String FALLBACK_CLAIM = "sasl.oauthbearer.fallback.claim.name";
    public static final String AUDIENCE_SCOPE = "sasl.oauthbearer.audience.scope";
    public static final String OTHER_ISSUERS = "sasl.oauthbearer.other.issuers";
    public static final String OIDC_ISSUER = "oidc.issuer";
    public static final String OIDC_CLIENT_ID = "oidc.client.id";
    public static final String OIDC_CLIENT_SECRET = "oidc.client.secret";
    public static final String OIDC_SCOPES = "oidc.scopes";
    public static final String OIDC_GROUPS_CLAIM = "oidc.groups.claim";
    public static final String OIDC_LOGIN_PARAMETERS = "oidc.login.parameters";
    public static final String OIDC_CA_FILE = "oidc.ca.file";

    /** The values of {@link #GROUPS_REQUIRED} that refuse tokens. */
    public static final String OF_ALL = "all";

    public static final String OF_PEOPLE = "people";

    public static final String DEFAULT_CLIENT_ID = "millrace";
    public static final String DEFAULT_SCOPES = "openid,profile,email";

    private BrokerBearerTokenKeys() {}

    static List<ConfigKey> singleSignOn() {
        return List.of(
                broker(OIDC_ISSUER, STRING, null, ValidValues.any())
                        .doc("URL of an OpenID Connect provider. Set it for single sign-on: the console logs people in"
                                + " there, and SASL listeners and HTTP ports accept its tokens for oidc.client.id."),
                broker(OIDC_CLIENT_ID, STRING, DEFAULT_CLIENT_ID, ValidValues.any())
                        .doc(
                                "Id under which this cluster is registered at oidc.issuer. Tokens must name it as their"
                                        + " audience. Give each cluster its own, so that they do not accept each other's tokens."),
                broker(OIDC_CLIENT_SECRET, PASSWORD, null, ValidValues.any())
                        .doc("Secret of oidc.client.id. Set it if the provider does not allow a public client."),
                broker(OIDC_SCOPES, LIST, DEFAULT_SCOPES, ValidValues.any())
                        .doc(
                                "Scopes that the console and 'millrace login' ask for. Add groups or offline_access if the provider needs"
                                        + " them to send groups or a refresh token."),
                broker(OIDC_GROUPS_CLAIM, STRING, null, ValidValues.claimPath())
                        .doc(
                                "Claim of a token that lists the groups of the user, such as groups. Set it to use ACLs for"
                                        + " Group:NAME. It is another name for sasl.oauthbearer.groups.claim.name."),
                broker(OIDC_LOGIN_PARAMETERS, LIST, null, ValidValues.any())
                        .doc("Further parameters with which the console sends people to oidc.issuer, as NAME=VALUE. Set"
                                + " it if the provider needs some, such as access_type=offline at Google."),
                broker(OIDC_CA_FILE, STRING, null, ValidValues.any())
                        .doc(
                                "PEM file with certificate authorities that are trusted for identity providers, in addition"
                                        + " to those of Java. Set it if the provider has a private CA."));
    }

    public static List<ConfigKey> bearerTokens() {
        return List.of(
                broker(KEYS_URL, STRING, null, ValidValues.any())
                        .doc(
                                "Address from which the broker reads the public keys of the identity provider (JWKS): an"
                                        + " https:, http: or file: URL. Needed for the mechanism OAUTHBEARER, unless oidc.issuer is set."),
                broker(REFRESH_MS, LONG, "3600000", ValidValues.any())
                        .doc(
                                "Interval in milliseconds at which the broker reads the keys of the identity provider"
                                        + " again. A token with an unknown key makes it read them at once. Lower it to stop accepting withdrawn keys sooner."),
                broker(BACKOFF_MS, LONG, "100", ValidValues.any())
                        .doc("Time in milliseconds before the broker reads the keys of the identity provider again"
                                + " after a first failure. Raise it if the provider limits requests."),
                broker(BACKOFF_MS_MAX, LONG, "10000", ValidValues.any())
                        .doc("Maximum time in milliseconds between attempts to read the keys of the identity provider."
                                + " Raise it if the provider limits requests."),
                broker(AUDIENCE, LIST, "", ValidValues.any())
                        .doc(
                                "Audiences that identify this cluster; a token must have been issued for one of them"
                                        + " (claim aud). Needed for the mechanism OAUTHBEARER. Single sign-on adds oidc.client.id."),
                broker(ANY_AUDIENCE, BOOLEAN, "false", ValidValues.any())
                        .doc(
                                "Accepts tokens that were issued for any audience, if no audience is set. With oidc.issuer, it accepts"
                                        + " those that name none. Enable it only if the identity provider serves nothing but this cluster."),
                broker(AUDIENCE_SCOPE, STRING, null, ValidValues.any())
                        .doc("Scope that identifies this cluster in a token without an audience (claim scope). Set it"
                                + " for the access tokens of Amazon Cognito."),
                broker(OTHER_ISSUERS, LIST, null, ValidValues.any())
                        .doc("Further OpenID Connect providers whose tokens are accepted, as NAME=URL. The names of"
                                + " their users and groups begin with NAME and a colon. Set it for a second issuer."),
                broker(ISSUER, STRING, null, ValidValues.any())
                        .doc("Issuer that a token must name (claim iss), usually the address of the identity provider."
                                + " Needed for the mechanism OAUTHBEARER, unless oidc.issuer is set."),
                broker(ANY_ISSUER, BOOLEAN, "false", ValidValues.any())
                        .doc(
                                "Accepts tokens of any issuer whose signature is valid, if no issuer is set. Enable it only"
                                        + " if the identity provider names none."),
                broker(CLOCK_SKEW_SECONDS, INT, "30", ValidValues.any())
                        .doc("Difference in seconds that is allowed between the clocks of the broker and the identity"
                                + " provider. Raise it if new tokens are rejected."),
                broker("sasl.oauthbearer.scope.claim.name", STRING, "scope", ValidValues.any())
                        .withoutEffect()
                        .doc("Claim of a token that holds its scopes. ACLs alone decide what a user may do."),
                broker(USER_CLAIM, STRING, "sub", ValidValues.any())
                        .doc("Claim of a token that holds the name of the user. Change it to use another name than the"
                                + " subject, such as preferred_username."),
                broker(FALLBACK_CLAIM, STRING, null, ValidValues.any())
                        .doc("Claim that names an application whose token lacks the claim for the name of the user. The"
                                + " name then begins with app:. Set it to sub if only people have that other claim."),
                broker(USER_PREFIX, STRING, null, ValidValues.any())
                        .doc("Text before the name of each user with a token, such as sso:. Set it if people can choose"
                                + " their names. Without it, a token with the name of a user who has a password, such as admin,"
                                + " is refused. With an empty value, such a token is that user."),
                broker(GROUPS_CLAIM, STRING, "", ValidValues.claimPath())
                        .doc("Claim of a token that lists the groups of the user, such as groups or realm_access.roles."
                                + " Set it to use ACLs for Group:NAME. Sessions then end with their token."),
                broker(GROUPS_REQUIRED, STRING, null, ValidValues.oneOf(OF_ALL, OF_PEOPLE, "none"))
                        .doc(
                                "Tokens that are refused if they lack the claim with the groups, because they would escape an"
                                        + " ACL that denies a group. Without it, that is all, if a claim for groups is"
                                        + " set. Set it to people if applications cannot have groups."));
    }
}
