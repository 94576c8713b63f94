package io.millrace.registry.rest;

import static io.millrace.registry.rest.Rest.avro;
import static io.millrace.registry.rest.Rest.reference;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PermissionsTest {
    private final MemoryRegistry registry = new MemoryRegistry();
    private final Rest admin = new Rest(registry::send);
    private final List<String> audit = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        registry.close();
    }

    private Rest user(String... permissions) {
        return user(Set.of(permissions)::contains);
    }

    private Rest user(Predicate<String> permitted) {
        return new Rest(request -> registry.send(request, new TestCaller(permitted, audit)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            GET    | /schemas/ids/1                       |                          | READ s
            GET    | /schemas/ids/1/schema                |                          | READ s
            GET    | /schemas/ids/1/subjects              |                          | READ s
            GET    | /schemas/ids/1/versions?subject=t    |                          | READ s
            GET    | /subjects/s/versions                 |                          | READ s
            GET    | /subjects/:.:s/versions/1            |                          | READ s
            GET    | /subjects/s/versions/1/schema        |                          | READ s
            GET    | /subjects/s/versions/1/referencedby  |                          | READ s
            GET    | /subjects/s/metadata                 |                          | READ s
            GET    | /millrace/subjects/s/ids             |                          | READ s
            POST   | /subjects/s                          | {"schema":"\\"int\\""}   | READ s
            POST   | /compatibility/subjects/s/versions   | {"schema":"\\"int\\""}   | READ s
            POST   | /compatibility/subjects/s/versions/1 | {"schema":"\\"int\\""}   | READ s
            POST   | /subjects/s/versions                 | {"schema":"\\"int\\""}   | WRITE s
            DELETE | /subjects/s                          |                          | DELETE s
            DELETE | /subjects/s/versions/1               |                          | DELETE s
            PUT    | /config/s                            | {"compatibility":"NONE"} | ALTER_CONFIGS s
            DELETE | /config/s                            |                          | ALTER_CONFIGS s
            PUT    | /mode/s                              | {"mode":"READONLY"}      | ALTER_CONFIGS s
            DELETE | /mode/s                              |                          | ALTER_CONFIGS s
            GET    | /config                              |                          | DESCRIBE_CONFIGS cluster
            GET    | /mode                                |                          | DESCRIBE_CONFIGS cluster
            PUT    | /config/:.:                          | {"compatibility":"NONE"} | ALTER_CONFIGS cluster
            DELETE | /config                              |                          | ALTER_CONFIGS cluster
            PUT    | /mode                                | {"mode":"READONLY"}      | ALTER_CONFIGS cluster
            GET    | /millrace/export                     |                          | DESCRIBE_CONFIGS cluster
            POST   | /millrace/import                     | {"highestId":9}          | ALTER cluster
            POST   | /millrace/lost                       | {"versions":[]}          | ALTER cluster
            """)
    void needsExactlyOnePermission(String method, String target, @Nullable String body, String permission) {
        admin.register("s", "\"int\"").json();
        admin.put("/config/s", "{'compatibility':'FULL'}").json();
        admin.put("/mode/s", "{'mode':'READWRITE'}").json();
        List<JsonNode> before = admin.export();

        user(other -> !other.equals(permission))
                .send(method, target, body == null ? "" : body)
                .fails(40301, "permission");

        assertThat(audit).containsExactly("denied " + permission);
        assertThat(admin.export()).isEqualTo(before);
        user(permission).send(method, target, body == null ? "" : body).json();
    }

    @Test
    void filtersListsAndReadsASchemaThroughAnyOfItsSubjects() {
        String guid = admin.register("hidden", avro("R")).json().get("guid").textValue();
        admin.register("hidden2", avro("Outer", "r:R"), reference("R", "hidden", 1))
                .json();
        Rest user = user("READ open");
        user.get("/schemas/guids/" + guid).fails(40301);
        user.get("/schemas/guids/" + guid + "/ids").fails(40301);
        user.get("/config/hidden?defaultToGlobal=true").fails(40301);
        user("READ hidden").get("/subjects/hidden/versions/1/referencedby").is("[]");

        admin.register("open", avro("R")).json();

        user.get("/schemas/guids/" + guid).has("{'id':1}");
        user.get("/subjects?limit=1").is("['open']");
        user.get("/schemas/ids/1/subjects").is("['open']");
        user.get("/millrace/subjects").has("{'total':1}");
        assertThat(user.get("/schemas").json().findValuesAsText("subject")).containsExactly("open");
    }

    @Test
    void readersOfASubjectReadItsVersionsThatWerePutAside() {
        admin.send("POST", "/millrace/lost", """
                {"versions": [{"subject": "s", "version": 1, "id": 7, "schema": "\\"int\\""}]}\
                """).has("{'imported':1}");
        admin.register("t.rewound", avro("R")).json();

        user("READ s").get("/schemas/ids/7").has("{'id':7}");
        user("READ s").get("/subjects/s.rewound/versions/7?deleted=true").has("{'id':7}");
        user("READ t").get("/schemas/ids/7").fails(40301);
        user("READ t").get("/subjects/t.rewound/versions/1").fails(40301);
    }

    @Test
    void needsReadOnReferencedSubjects() {
        admin.register("inner", avro("R")).json();

        user("WRITE s")
                .register("s", avro("Outer", "r:R"), reference("R", "inner", 1))
                .fails(40301, "inner");
        user("WRITE s", "READ inner")
                .register("s", avro("Outer", "r:R"), reference("R", "inner", 1))
                .json();
    }

    @Test
    void needsTheClusterToChooseIds() {
        Rest owner = user("ALTER_CONFIGS s", "WRITE s");
        owner.put("/mode/s", "{'mode':'IMPORT'}").fails(40301, "cluster");
        admin.put("/mode/s", "{'mode':'IMPORT'}").json();
        owner.register("s", avro("R"), "'id':5").fails(40301, "cluster");
    }

    @Test
    void letsAProducerConfirmTheLevelAsKafkaJsDoes() {
        Rest producer = user("READ s", "WRITE s");

        producer.get("/config/s").fails(40408);
        producer.register("s", avro("R")).json();
        producer.put("/config/s", "{'compatibility':'BACKWARD'}").is("{'compatibility':'BACKWARD'}");

        admin.get("/config/s").fails(40408);
        producer.put("/config/s", "{'compatibility':'NONE'}").fails(40301);
    }

    @Test
    void auditsOnlyRequestsThatChangeSomething() {
        Rest user = user(_ -> true);
        for (int i = 0; i < 2; i++) {
            user.register("s", avro("R")).json();
            user.put("/mode", "{'mode':'READWRITE'}").json();
        }
        user.delete("/subjects/s/versions/1").json();

        assertThat(audit)
                .containsExactly(
                        "RegisterSchema s: version 1, id 1",
                        "AlterSchemaMode null: READWRITE",
                        "DeleteSchemaVersion s: version 1, soft");
    }
}
