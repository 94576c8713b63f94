package io.millrace.connect.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.connector.HarmlessSettings;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretMaskTest {
    private static SecretMask mask(Map<String, String> config) {
        var declared = new SecretMask.Declared(Set.of("pin"), Set.of("depth")).withShownKeys(config);
        return new SecretMask(declared, () -> SecretMask.valuesIn(config, config, declared));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pin                               | 1234                              | [hidden]
            database.password                 | hunter2                           | [hidden]
            aws.secret.access.key             | abc                               | [hidden]
            producer.override.sasl.jaas.config | Module required password="x";    | [hidden]
            database.password                 | ${env:CONNECT_SECRET_DB}          | ${env:CONNECT_SECRET_DB}
            database.password                 | x${env:CONNECT_SECRET_DB}         | [hidden]
            connection.uri                    | mongodb://ann:p@ss@db:27017/shop  | mongodb://ann:[hidden]@db:27017/shop
            connection.url                    | jdbc:x://db:1;Password={a;b};a=b  | jdbc:x://db:1;Password=[hidden];a=b
            connection.url                    | jdbc:x://db?password=${env:A}&a=b | jdbc:x://db?password=${env:A}&a=b
            connection.url                    | jdbc:oracle:thin:ann/tiger@db:1521/x | jdbc:oracle:thin:ann/[hidden]@db:1521/x
            http.headers                      | Authorization: Bearer abc.def     | Authorization: Bearer [hidden]
            http.headers                      | Authorization: Bearer ${env:A}    | Authorization: Bearer ${env:A}
            http.url                          | https://h/p?api_key=abc&a=b       | https://h/p?api_key=[hidden]&a=b
            blob.url                          | https://h/p?sv=1&sig=abc          | https://h/p?sv=1&sig=[hidden]
            http.headers                      | [{"name":"Authorization","value":"Bearer abc"}] | [{"name":"Authorization","value":[hidden]}]
            body                              | {'password': 'abc'}               | {'password': [hidden]}
            body                              | {"credentials":{"key":"abc"}}     | {"credentials":[hidden]}
            body                              | {"api_keys":["abc"],"pwd":123}    | {"api_keys":[hidden],"pwd":[hidden]}
            body                              | {"a":"{\\"password\\":\\"b c\\"}"} | {"a":"{\\"password\\":[hidden]}"}
            body                              | <password>abc</password>          | <password>[hidden]</password>
            body                              | password: abc                     | password: [hidden]
            http.url                          | https://0123456789abcdef@h/       | https://[hidden]@h/
            http.url                          | https://h?password=${env:A}abc    | https://h?password=[hidden]
            http.headers                      | X-Auth-Token: abc                 | X-Auth-Token: [hidden]
            http.headers                      | {"X-Auth-Token":"abc"}            | {"X-Auth-Token":[hidden]}
            sasl.jaas.config                  | M required password="${env:A}" pin="1"; | [hidden]
            sasl.jaas.config                  | M required username="${env:A}" password="b"; | [hidden]
            basic.auth.user.info              | ${env:A}:word                     | [hidden]
            connection.uri                    | x://${env:A}:word@db              | x://${env:A}:[hidden]@db
            query                             | SELECT * FROM scan('host=db password=abc') | SELECT * FROM scan('host=db password=[hidden]')
            http.headers                      | X-Auth-Token:abc,Accept:text/csv  | X-Auth-Token:[hidden],Accept:text/csv
            http.headers                      | api_key:abc,Accept:text/csv       | api_key:[hidden],Accept:text/csv
            extra                             | Cookie: a=b; session=c            | Cookie: [hidden]
            extra                             | Authorization=Bearer abc          | Authorization=Bearer [hidden]
            extra                             | {"X-Api-Key" : "abc"}             | {"X-Api-Key" : [hidden]}
            extra                             | Ocp-Apim-Subscription-Key: abc    | Ocp-Apim-Subscription-Key: [hidden]
            body                              | {"user":"a","password":"b\\"c"}    | {"user":"a","password":[hidden]}
            keyfile                           | {"private_key":"abc"}             | {"private_key":[hidden]}
            connection.uri                    | x://ann.smith@mail.example:word@db | x://ann.smith@mail.example:[hidden]@db
            connection.url                    | jdbc:x://db?password=a;b,c&ssl=true | jdbc:x://db?password=[hidden]&ssl=true
            connection.url                    | jdbc:x://db;password=a&b;c;ssl=true | jdbc:x://db;password=[hidden];ssl=true
            connection                        | Password=abc;Initial Catalog=shop | Password=[hidden];Initial Catalog=shop
            connection.url                    | jdbc:x://db?password=;abc&a=b     | jdbc:x://db?password=[hidden]&a=b
            connection.url                    | jdbc:x://db?password=&a=b         | jdbc:x://db?password=&a=b
            connection.uri                    | x://ann:a/b@db/shop               | x://ann:[hidden]@db/shop
            connection                        | host=h password = abc             | host=h password = [hidden]
            ssl.key.pem                       | abc                               | [hidden]
            db.pass                           | hunter2                           | [hidden]
            key.converter                     | Json                              | Json
            oauth.token.endpoint.url          | https://id:8443/a@b               | https://id:8443/a@b
            """)
    void hidesRecognizedSecretsAlsoInKeysThatTheUserShows(String key, String value, String shown) {
        assertThat(mask(Map.of(HarmlessSettings.SHOWN_KEYS, key)).hide(key, value))
                .isEqualTo(shown);
        assertThat(mask(Map.of()).standsFor(key, shown, value)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            basic.auth.user.info | ${env:A}:${env:B}
            basic.auth.user.info | ann:${file:/run/my-secret:password}
            sasl.jaas.config     | a.ScramLoginModule required username="ann" password="${env:A}";
            http.authorization   | Bearer ${env:A}
            connection.uri       | mongodb://${env:A}:${env:B}@db/shop
            connection.url       | jdbc:x://db?password="${dir:/run/secrets:db-password}"
            http.headers         | X-Auth-Token:${env:A},Accept:text/plain
            http.headers         | Authorization: Bearer ${env:A}, Content-Type: application/json
            colour               | ${env:A}
            http.url             | https://${env:A}/run?code=${env:B}
            topic.prefix         | shop-${env:A}
            bootstrap.servers    | my-token:9092
            query                | SELECT id FROM users u WHERE token='abcd' AND u.password=v.password
            query                | /* nightly */ SELECT a FROM t WHERE reset_token=1
            filter               | status=1 AND token=7
            pipeline             | [{"$match":{"token":"ETH"}},{"$project":{"password":0}}]
            http.url             | https://h/api/v2/order-lines?limit=100
            connection.url       | jdbc:postgresql://db:5432/Shop7?sslmode=require&ssl=true
            transforms.r.type    | org.apache.kafka.connect.transforms.RegexRouter
            depth                | 100000
            anything.enabled     | true
            query.suffix         | AND token=3
            table.map            | authorization:auth_v1,orders:orders_v1
            renames              | access-token:tok,api_key:k
            message.key.columns  | public.api_key:id;public.b:id
            connection.url       | jdbc:x://db:${env:PORT}/shop?user=ann@example.com
            snapshot.select.statement.overrides.public.token | SELECT * FROM public.token
            table.where          | reset_token='abcd' OR url LIKE '%token=%'
            """)
    void showsValuesWithoutASecretUnchanged(String key, String value) {
        assertThat(mask(Map.of()).hide(key, value)).isEqualTo(value);
        assertThat(mask(Map.of()).hideInTask(key, value)).isEqualTo(value);
    }

    @Test
    void restoresAWholeHiddenValueOnlyForASecretKey() {
        SecretMask mask = mask(Map.of());

        assertThat(mask.standsFor("pin", "[hidden]", "${env:A}:${env:B}")).isTrue();
        assertThat(mask.standsFor("url", "[hidden]", "x://ann:word@db")).isFalse();
    }

    @Test
    void removesTheSecretsOfAConfigurationFromMessages() {
        SecretMask mask = mask(Map.of("pin", "1234", "url", "x://ann:123456@db", "user", "anna"));

        assertThat(mask.scrub("anna has used 123456 and 1234")).isEqualTo("anna has used [hidden] and [hidden]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            azure.sas.key | c2FzLWtleQ                              | [hidden]
            ssl.key       | -----BEGIN PRIVATE KEY-----MIIE         | [hidden]
            key.file      | -----BEGIN PRIVATE KEY-----MIIE         | [hidden]
            http.headers  | X-Signature: abc                        | [hidden]
            colour        | plain-secret${env:A}                    | [hidden]
            http.headers  | X-Token: ${env:A},X-Signature: abc      | [hidden]
            http.url      | https://h/run?code=abc${env:A}          | https://h/run?code=[hidden]
            http.url      | https://h/x9Yz${env:A}/${env:B}         | https://h/[hidden]/${env:B}
            code          | 4711                                    | [hidden]
            webhook.url   | https://h/services/T01/B02/x9Yz         | https://h/services/[hidden]/[hidden]/[hidden]
            http.url      | https://h/run?code=abc&user=ann         | https://h/run?code=[hidden]&user=ann
            http.url      | https://h/run?next=https://i/A1&n=1     | https://h/run?next=[hidden]
            db.url        | jdbc:x://db?password=a;b=c              | jdbc:x://db?password=[hidden]
            db.url        | jdbc:x://db?password=;b=c               | jdbc:x://db?password=[hidden]
            db.url        | jdbc:x://db?n=1&password=a&b=1&ssl=true | jdbc:x://db?n=1&password=[hidden]&ssl=true
            db.url        | jdbc:x://db;code=a;user=b;c;user=ann    | jdbc:x://db;code=[hidden];user=ann
            db.url        | jdbc:db2://db:1/shop:code=a;user=ann;   | jdbc:db2://db:1/shop:code=[hidden];user=ann;
            db.url        | x://to;ken@db                           | [hidden]
            redis.uri     | redis://word@cache:6379                 | redis://[hidden]@cache:6379
            nats.servers  | nats://one@a:4222,nats://two@b:4222     | nats://[hidden]@a:4222,nats://[hidden]@b:4222
            http.url      | https://sk_4eC3:@h/v1                   | https://[hidden]:@h/v1
            http.url      | https://t_4eC39HqLyjWDarjtT1zd:x@h/     | https://[hidden]:[hidden]@h/
            stream.url    | wss://h/v3/4eC39                        | wss://h/v3/[hidden]
            http.url      | https://h/x?4eC39HqLyjWDarjt            | https://h/x?[hidden]
            http.url      | https://h/#4eC39HqLyjWDarjt             | https://h/#[hidden]
            db.url        | x://ann.smith@mail.example:word@db      | x://ann.smith@mail.example:[hidden]@db
            db.url        | x://ann:two words@db                    | [hidden]
            db.url        | x://ann:1234/word@db                    | [hidden]
            db.url        | x://ann:p@ss/word@db                    | [hidden]
            db.url        | jdbc:x://db?password=two words          | jdbc:x://db?password=[hidden]
            db.url        | ann/word@db:1521/shop                   | ann/[hidden]@db:1521/shop
            db.url        | ann@corp:word@tcp(db:3306)/shop         | ann@corp:[hidden]@tcp(db:3306)/shop
            db.url        | ann:word@tcp(db:3306)/shop              | ann:[hidden]@tcp(db:3306)/shop
            """)
    void hidesWhatIsNotKnownToBeHarmless(String key, String value, String shown) {
        assertThat(mask(Map.of()).hide(key, value)).isEqualTo(shown);
        assertThat(mask(Map.of()).standsFor(key, shown, value)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            lake.uri  | abfss://container@account/tables
            db.url    | x://debezium_replication_user:${env:A}@db
            db.url    | jdbc:sqlserver://db;user=ann@corp
            db.url    | ann:${env:A}@db
            redis.uri | redis://${env:A}@cache
            db.url    | x://ann@corp:${env:A}@db
            db.url    | jdbc:oracle:thin:@//db:1521/shop
            db.url    | jdbc:oracle:thin:ann/${env:A}@db:1521/shop
            db.url    | jdbc:sqlserver://db;applicationName=Order feed;user=ann
            db.hosts  | a:1,b:2
            principal | User:ann@REALM
            """)
    void showsAnAddressWithoutASecret(String key, String value) {
        assertThat(mask(Map.of()).hide(key, value)).isEqualTo(value);
    }

    @Test
    void removesAnAddressWithAnAmbiguousPasswordFromMessages() {
        String url = "x://ann:1234/word@db";

        assertThat(mask(Map.of("db.url", url)).scrub("No driver for " + url)).isEqualTo("No driver for [hidden]");
    }

    @Test
    void removesAPasswordBeforeAParameterWithoutAValueFromMessages() {
        assertThat(mask(Map.of("db.url", "x://db?password=word&compress")).scrub("Refused: word"))
                .isEqualTo("Refused: [hidden]");
    }

    @Test
    void removesEachUnknownParameterFromMessages() {
        assertThat(mask(Map.of("db.url", "x://db?a=first-code&b=second-code")).scrub("second-code, first-code"))
                .isEqualTo("[hidden], [hidden]");
    }

    @Test
    void findsTheTextBesideAReference() {
        assertThat(SecretMask.valuesIn(
                        Map.of("colour", "plain-secret${env:A}"),
                        Map.of("colour", "plain-secretprovided"),
                        new SecretMask.Declared(Set.of(), Set.of())))
                .containsExactlyInAnyOrder("plain-secret", "provided");
    }

    @Test
    void findsWhatProvidersHaveGivenAndTheLinesOfAKey() {
        assertThat(SecretMask.valuesIn(
                        Map.of("url", "x://${env:A}/${env:B}", "ssl.key", "${dir:d:k}", "topic", "all-orders"),
                        Map.of("url", "x://first/second", "ssl.key", "line-one\nline-two\n", "topic", "all-orders"),
                        new SecretMask.Declared(Set.of(), Set.of())))
                .contains("first", "second", "line-one", "line-two")
                .doesNotContain("all-orders");
    }
}
