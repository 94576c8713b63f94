package io.millrace.security.oidc;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.Prompt;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderConfigurationRequest;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenClaimsVerifier;
import io.millrace.system.UntrustedText;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one client to an OpenID Connect provider. It keeps nothing about a login, so any broker can continue what another has
 * begun. Its methods block for some seconds at most, and fail with an {@link OidcRefusalException} if the provider refuses. Safe for any thread.
 */
public final class OidcClient {
    private static final int CONNECT_TIMEOUT_MS = 5_000;

    /** Longer, because a provider that answers too late may have replaced the refresh token all the same. */
    private static final int READ_TIMEOUT_MS = 20_000;

    private static final Duration DISCOVERY_INTERVAL = Duration.ofMinutes(10);
    private static final Duration SLOW_DOWN = Duration.ofSeconds(5);
    private static final String OFFLINE_ACCESS = "offline_access";

    /** The listener checks the times of the token that is used, with the configured tolerance. */
    private static final int ID_TOKEN_SKEW_SECONDS = 3_600;

    private final OidcSettings settings;
    private volatile @Nullable Discovered discovered;

    private record Discovered(OIDCProviderMetadata metadata, long atNanos) {}

    /** A code flow that has begun. The browser goes to the URL, and keeps the other values until it returns. */
    public record CodeRequest(String url, String state, String nonce, String verifier) {}

    /** The page that a person opens in a device flow, and the code that it asks for or shows. */
    public record DevicePrompt(String url, String code) {}

    public OidcClient(OidcSettings settings) {
        this.settings = settings;
    }

    public String issuer() {
        return settings.issuer();
    }

    /** Asks a provider where it publishes its keys. */
    public static String keysUrl(String issuer) throws IOException {
        return endpoint(discover(issuer).getJWKSetURI(), "keys").toString();
    }

    private static OIDCProviderMetadata discover(String issuer) throws IOException {
        HTTPRequest request = new OIDCProviderConfigurationRequest(new Issuer(issuer)).toHTTPRequest();
        HTTPResponse response = exchange(request);
        OIDCProviderMetadata metadata;
        try {
            response.ensureStatusCode(HTTPResponse.SC_OK);
            metadata = OIDCProviderMetadata.parse(response.getBodyAsJSONObject());
        } catch (ParseException e) {
            throw new IOException(
                    request.getURI() + " does not describe an OpenID Connect provider (" + line(e.getMessage())
                            + "). Check the issuer",
                    e);
        }
        if (!metadata.getIssuer().getValue().equals(issuer)) {
            throw new IOException("The identity provider calls itself " + line(metadata.getIssuer()) + ", not " + issuer
                    + ". Set the issuer to exactly that");
        }
        return metadata;
    }

    private OIDCProviderMetadata provider() throws IOException {
        Discovered known = discovered;
        if (known == null || System.nanoTime() - known.atNanos() > DISCOVERY_INTERVAL.toNanos()) {
            known = new Discovered(discover(settings.issuer()), System.nanoTime());
            discovered = known;
        }
        return known.metadata();
    }

    private static URI endpoint(@Nullable URI url, String purpose) throws OidcRefusalException {
        if (url == null || !OidcSettings.isProtected(url.toString())) {
            throw new OidcRefusalException(
                    "no_endpoint",
                    "The identity provider names no https endpoint for " + purpose + ". Enable it at the provider");
        }
        return url;
    }

    private ClientID clientId() {
        return new ClientID(settings.clientId());
    }

    private Scope scope() {
        var scope = new Scope("openid");
        settings.scopes().stream().filter(name -> !name.isBlank()).forEach(scope::add);
        return scope;
    }

    /** Null for a public client. */
    private @Nullable ClientAuthentication authentication() throws IOException {
        if (settings.secret().isEmpty()) {
            return null;
        }
        List<ClientAuthenticationMethod> methods = provider().getTokenEndpointAuthMethods();
        return methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC)
                ? new ClientSecretBasic(clientId(), new Secret(settings.secret()))
                : new ClientSecretPost(clientId(), new Secret(settings.secret()));
    }

    /**
     * Begins a code flow with PKCE.
     *
     * @param asksAgain whether the provider has to ask who the person is, although it has a session
     */
    public CodeRequest beginCodeFlow(URI redirect, boolean asksAgain) throws IOException {
        var state = new State();
        var nonce = new Nonce();
        var verifier = new CodeVerifier();
        URI url = new AuthenticationRequest.Builder(ResponseType.CODE, scope(), clientId(), redirect)
                .endpointURI(endpoint(provider().getAuthorizationEndpointURI(), "logins"))
                .state(state)
                .nonce(nonce)
                .codeChallenge(verifier, CodeChallengeMethod.S256)
                .prompt(asksAgain ? new Prompt(Prompt.Type.LOGIN) : null)
                .build()
                .toURI();
        return new CodeRequest(url.toString(), state.getValue(), nonce.getValue(), verifier.getValue());
    }

    /**
     * Exchanges a code for tokens. The ID token comes straight from the provider, so only its claims are checked here.
     *
     * @throws IllegalArgumentException if a value is malformed
     */
    public OidcTokens endCodeFlow(URI redirect, String code, String nonce, String verifier) throws IOException {
        var check = new IDTokenClaimsVerifier(
                new Issuer(settings.issuer()), clientId(), new Nonce(nonce), ID_TOKEN_SKEW_SECONDS);
        OIDCTokens issued = tokens(tokenRequest(
                new AuthorizationCodeGrant(new AuthorizationCode(code), redirect, new CodeVerifier(verifier))));
        JWT idToken = issued.getIDToken();
        try {
            if (idToken == null) {
                throw new BadJWTException("it is missing");
            }
            check.verify(idToken.getJWTClaimsSet(), null);
        } catch (BadJWTException | java.text.ParseException e) {
            throw new OidcRefusalException(
                    "invalid_id_token",
                    "The ID token does not belong to this login (" + line(e.getMessage()) + "). Log in again");
        }
        return OidcTokens.of(issued, settings.clientId(), "");
    }

    /**
     * Runs a device flow (RFC 8628), which lasts until the person has answered.
     *
     * @param asksForOfflineAccess whether to ask for a refresh token that outlasts the browser's session, if the provider offers one
     */
    public OidcTokens logInOnDevice(boolean asksForOfflineAccess, Consumer<DevicePrompt> prompt)
            throws IOException, InterruptedException {
        var verifier = new CodeVerifier();
        DeviceAuthorizationSuccessResponse device = beginDeviceFlow(asksForOfflineAccess, verifier);
        URI page = Objects.requireNonNullElse(device.getVerificationURIComplete(), device.getVerificationURI());
        prompt.accept(new DevicePrompt(page.toString(), device.getUserCode().getValue()));
        long endNanos =
                System.nanoTime() + Duration.ofSeconds(device.getLifetime()).toNanos();
        Duration pause = Duration.ofSeconds(Math.max(1, device.getInterval()));
        TokenRequest.Builder poll = tokenRequest(new DeviceCodeGrant(device.getDeviceCode()))
                .customParameter("code_verifier", verifier.getValue());
        IOException last;
        do {
            Thread.sleep(pause);
            try {
                return OidcTokens.of(tokens(poll), settings.clientId(), "");
            } catch (OidcRefusalException e) {
                switch (e.code()) {
                    case "slow_down" -> pause = pause.plus(SLOW_DOWN);
                    case "authorization_pending", "expired_token" -> {}
                    default -> throw e;
                }
                last = new IOException("The code has expired before anybody confirmed it. Log in again", e);
            } catch (IOException e) {
                last = e;
            }
        } while (System.nanoTime() - endNanos < 0);
        throw last;
    }

    /** Keycloak requires PKCE here too, if it does for the client's code flow. Other providers ignore it. */
    private DeviceAuthorizationSuccessResponse beginDeviceFlow(boolean asksForOfflineAccess, CodeVerifier verifier)
            throws IOException {
        Scope scope = scope();
        Scope offered = provider().getScopes();
        if (asksForOfflineAccess && offered != null && offered.contains(OFFLINE_ACCESS)) {
            scope.add(OFFLINE_ACCESS);
        }
        ClientAuthentication secret = authentication();
        var request = (secret == null
                        ? new DeviceAuthorizationRequest.Builder(clientId())
                        : new DeviceAuthorizationRequest.Builder(secret))
                .endpointURI(endpoint(provider().getDeviceAuthorizationEndpointURI(), "the device flow"))
                .scope(scope)
                .customParameter("code_challenge_method", CodeChallengeMethod.S256.getValue())
                .customParameter(
                        "code_challenge",
                        CodeChallenge.compute(CodeChallengeMethod.S256, verifier)
                                .getValue())
                .build();
        try {
            return DeviceAuthorizationSuccessResponse.parse(send(request.toHTTPRequest()));
        } catch (ParseException e) {
            throw malformed(e);
        }
    }

    /**
     * Gets new tokens. The provider may refuse the old refresh token from then on.
     *
     * @throws IllegalArgumentException if the token is blank
     */
    public OidcTokens renew(String refreshToken) throws IOException {
        return OidcTokens.of(
                tokens(tokenRequest(new RefreshTokenGrant(new RefreshToken(refreshToken)))),
                settings.clientId(),
                refreshToken);
    }

    /**
     * Makes a refresh token useless (RFC 7009). Returns false if the provider does not offer that.
     *
     * @throws IllegalArgumentException if the token is blank
     */
    public boolean revoke(String refreshToken) throws IOException {
        if (provider().getRevocationEndpointURI() == null) {
            return false;
        }
        URI url = endpoint(provider().getRevocationEndpointURI(), "revocation");
        ClientAuthentication secret = authentication();
        var token = new RefreshToken(refreshToken);
        var request = secret == null
                ? new TokenRevocationRequest(url, clientId(), token)
                : new TokenRevocationRequest(url, secret, token);
        send(request.toHTTPRequest());
        return true;
    }

    private TokenRequest.Builder tokenRequest(AuthorizationGrant grant) throws IOException {
        URI url = endpoint(provider().getTokenEndpointURI(), "tokens");
        ClientAuthentication secret = authentication();
        return secret == null
                ? new TokenRequest.Builder(url, clientId(), grant)
                : new TokenRequest.Builder(url, secret, grant);
    }

    private static OIDCTokens tokens(TokenRequest.Builder request) throws IOException {
        try {
            return OIDCTokenResponse.parse(send(request.build().toHTTPRequest()))
                    .getOIDCTokens();
        } catch (ParseException e) {
            throw malformed(e);
        }
    }

    /** Returns a successful response. */
    private static HTTPResponse send(HTTPRequest request) throws IOException {
        request.setFollowRedirects(false);
        HTTPResponse response = exchange(request);
        if (response.indicatesSuccess()) {
            return response;
        }
        ErrorObject error = ErrorObject.parse(response);
        if (error.getCode() == null) {
            throw unavailable(request, response);
        }
        throw new OidcRefusalException(
                error.getCode(),
                "The identity provider has refused: " + line(error.getCode())
                        + (error.getDescription() == null ? "" : " (" + line(error.getDescription()) + ')'));
    }

    private static HTTPResponse exchange(HTTPRequest request) throws IOException {
        request.setConnectTimeout(CONNECT_TIMEOUT_MS);
        request.setReadTimeout(READ_TIMEOUT_MS);
        request.setAccept("application/json");
        HTTPResponse response;
        try {
            response = request.send();
        } catch (IOException e) {
            throw new OidcUnavailableException(
                    "Cannot reach the identity provider at " + request.getURI() + ": " + line(e), e);
        }
        if (response.getStatusCode() == 429 || response.getStatusCode() >= 500) {
            throw unavailable(request, response);
        }
        return response;
    }

    private static IOException unavailable(HTTPRequest request, HTTPResponse response) {
        return new OidcUnavailableException(
                "The identity provider is unavailable: " + request.getURI() + " answers with status "
                        + response.getStatusCode(),
                null);
    }

    /** The message of the cause can quote tokens. */
    private static IOException malformed(ParseException cause) {
        return new IOException("The response of the identity provider is not one of OpenID Connect", cause);
    }

    private static String line(@Nullable Object text) {
        return UntrustedText.oneLine(String.valueOf(text));
    }
}
