package io.millrace.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.protocol.TokenPrincipal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each relaxation of the rules for tokens lets in, and what it does not. Both issuers use the same key id. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TokenNamesTest {
    private final JsonWebKey mainKey = TokenIssuer.named("k", EcJwkGenerator.generateJwk(EllipticCurves.P256));
    private final JsonWebKey otherKey = TokenIssuer.named("k", EcJwkGenerator.generateJwk(EllipticCurves.P256));
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final String other = "http://127.0.0.1:" + server.getAddress().getPort();

    TokenNamesTest() throws IOException, JoseException {
        serve("/main", TokenIssuer.keySet(mainKey));
        serve("/other", TokenIssuer.keySet(otherKey));
        serve(
                "/.well-known",
                "{'issuer':'%1$s','jwks_uri':'%1$s/other','subject_types_supported':['public']}"
                        .formatted(other)
                        .replace('\'', '"'));
        server.start();
    }

    private void serve(String path, String json) {
        server.createContext(path, exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(Utils.utf8(json));
            }
        });
    }

    @AfterAll
    void stop() {
        server.stop(0);
    }

    /** @param changes KEY=VALUE with spaces between them. Keys lack the start sasl.oauthbearer */
    private ConfigValues settings(String changes) {
        Map<String, String> all = new HashMap<>(Map.of(
                "oidc.issuer", "https://login.test",
                "oidc.client.id", "streams",
                "sasl.oauthbearer.jwks.endpoint.url", other + "/main"));
        Stream.of(changes.split(" +", -1))
                .map(each -> each.split("=", 2))
                .forEach(pair -> all.put((pair[0].startsWith("oidc.") ? "" : "sasl.oauthbearer.") + pair[0], pair[1]));
        return ListenerKeys.values(StaticConfig.parse(all), "SASL");
    }

    /** Returns the user and the groups, or the reason for the refusal. Claims are NAME=JSON with spaces between them, and ~ for a space. */
    private String logIn(String settings, JsonWebKey key, String claims) throws JoseException {
        String[] changes = Stream.of(claims.replace('\'', '"').split(" +", -1))
                .flatMap(each -> Stream.of(each.replace('~', ' ').split("=", 2)))
                .toArray(String[]::new);
        try (var tokens = new BearerTokens(settings(settings), 1)) {
            TokenPrincipal user = tokens.verify(TokenIssuer.token(key, "ES256", TokenIssuer.claims(changes)))
                    .principal();
            return "as " + user.getName() + ' ' + new TreeSet<>(TokenPrincipal.groups(user));
        } catch (InvalidTokenException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Test
    void acceptsOnlyTheIssuerOfGoogleWithoutItsScheme() throws JoseException {
        assertThat(logIn("oidc.issuer=https://accounts.google.com", mainKey, "iss='accounts.google.com'"))
                .startsWith("as ann");
        assertThat(logIn("oidc.issuer=https://login.test", mainKey, "iss='login.test'"))
                .doesNotStartWith("as ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            groups.claim.name=g                                   | x=1                               | lacks the claim g
            groups.claim.name=g groups.claim.required=all         | x=1                               | lacks the claim g
            oidc.groups.claim=g                                   | x=1                               | lacks the claim g
            oidc.groups.claim=g                                   | g=null                            | lacks the claim g
            oidc.groups.claim=g                                   | client_id='ann'                   | lacks the claim g
            oidc.groups.claim=g                                   | g=[]                              | as ann []
            oidc.groups.claim=g                                   | g=['a']                           | as ann [a]
            oidc.groups.claim=g groups.claim.required=none        | x=1                               | as ann []
            oidc.groups.claim=g groups.claim.required=people      | x=1                               | lacks the claim g
            oidc.groups.claim=g groups.claim.required=people      | azp='wiki'                        | lacks the claim g
            oidc.groups.claim=g groups.claim.required=people      | appid='a' tid='t' oid='o'         | lacks the claim g
            oidc.groups.claim=g groups.claim.required=people      | appid='a' tid='t' oid='ann'       | as ann []
            oidc.groups.claim=g groups.claim.required=people      | sub='a' cid='a'                   | as a []
            oidc.groups.claim=g groups.claim.required=people      | sub='a@clients' azp='a'           | as a@clients []
            """)
    void requiresTheGroupsWhereTheSettingsSaySo(String settings, String claims, String result) throws JoseException {
        assertThat(logIn(settings, mainKey, claims)).contains(result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            sub       | email='a@b' azp='streams'          | as a@b []
            sub       | sub='7f' azp='billing'             | as app:7f []
            client_id | sub='billing' client_id='billing'  | as app:billing []
            sub       | email='app:7f'                     | reserves those that begin with 'app:'
            sub       | email='~app:7f'                    | reserves those that begin with 'app:'
            sub       | azp='streams'                      | can be the token of a person
            sub       | x=1                                | can be the token of a person
            client_id | client_id='billing'                | can be the token of a person
            cid       | sub='a' cid='a' uid='00u'          | can be the token of a person
            sub       | email='a@b' email_verified=false   | is not verified
            name      | azp='billing'                      | no user name in its claim email or name
            ""        | sub='billing' client_id='billing'  | no user name in its claim email
            """)
    void fallbackClaimNamesOnlyApplications(String fallback, String claims, String result) throws JoseException {
        assertThat(logIn("sub.claim.name=email fallback.claim.name=" + fallback, mainKey, claims))
                .contains(result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            allow.unverified.audience=false                    | aud= scope='m/a'          | audience (none)
            allow.unverified.audience=true                     | aud=                      | as ann
            allow.unverified.audience=true                     | aud='wiki'                | audience 'wiki'
            allow.unverified.audience=true                     | aud=[]                    | audience '[]'
            audience.scope=m/a                                 | aud= scope='openid~m/a'   | as ann
            audience.scope=m/a                                 | x=1                       | as ann
            audience.scope=m/a                                 | aud= scope='m/ab'         | nor the scope m/a
            audience.scope=m/a                                 | aud=                      | nor the scope m/a
            audience.scope=m/a                                 | aud='wiki' scope='m/a'    | audience 'wiki'
            audience.scope=m/a allow.unverified.audience=true  | aud=                      | nor the scope m/a
            """)
    void acceptsAMissingAudienceButNeverAnotherOne(String settings, String claims, String result) throws JoseException {
        assertThat(logIn(settings, mainKey, claims)).contains(result);
    }

    @Test
    void issuersCannotSpeakForEachOther() throws JoseException {
        String settings = "groups.claim.name=g groups.claim.required=none other.issuers=partner=" + other;
        String ofOther = "iss='" + other + "' g=['admins']";

        assertThat(logIn(settings, mainKey, "g=['admins']")).isEqualTo("as ann [admins]");
        assertThat(logIn(settings, otherKey, ofOther)).isEqualTo("as partner:ann [partner:admins]");
        assertThat(logIn(settings, otherKey, "g=['admins']")).contains("wrong signature");
        assertThat(logIn(settings, mainKey, ofOther)).contains("wrong signature");
        assertThat(logIn(settings, otherKey, ofOther + " aud='wiki'")).contains("audience 'wiki'");
        assertThat(logIn(settings, otherKey, ofOther + " exp=1")).doesNotStartWith("as ");
        assertThat(logIn(settings, mainKey, "iss='https://third.test'")).contains("issuer 'https://third.test'");
        assertThat(logIn(settings, mainKey, "iss=")).contains("issuer (none)");
        assertThat(logIn(settings, mainKey, "sub='partner:ann'")).contains("reserves those");
        assertThat(logIn(settings, mainKey, "g=['partner:admins']")).contains("reserves those");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            other.issuers=https://b.test                          | must be NAME=URL
            other.issuers=a:b=https://b.test                      | must be NAME=URL
            other.issuers=b=http://b.test                         | must be an https URL
            other.issuers=b=https://b.test,b=https://c.test       | only once
            other.issuers=b=https://b.test,c=https://b.test       | only once
            other.issuers=b=https://login.test                    | the main issuer has that URL
            other.issuers=app=https://b.test                      | uses that name as a prefix
            other.issuers=sso=https://b.test user.prefix=sso:     | uses that name as a prefix
            other.issuers=b=https://b.test oidc.issuer=           | needs sasl.oauthbearer.expected.issuer
            fallback.claim.name=sub user.prefix=app:              | uses that prefix
            audience.scope=openid                                 | only this cluster uses
            audience.scope=m/a oidc.issuer=                       | needs sasl.oauthbearer.expected.audience
            groups.claim.required=all                             | needs oidc.groups.claim
            oidc.groups.claim=a groups.claim.name=b               | contradicts oidc.groups.claim
            """)
    void refusesSettingsThatConfuseUsersOrDoNothing(String settings, String problem) {
        assertThatThrownBy(() -> TokenSettings.of(settings(settings))).hasMessageContaining(problem);
    }
}
