package io.millrace.registry.rest;

import static io.millrace.registry.rest.Rest.avro;
import static io.millrace.registry.rest.Rest.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.registry.state.CompatibilityLevel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests compatibility levels and modes. */
class EvolutionTest {
    private final MemoryRegistry registry = new MemoryRegistry();
    private final Rest rest = new Rest(registry::send);

    @AfterEach
    void close() {
        registry.close();
    }

    /** Version 1 has the required field "old". In version 2 it has a default, and so has the new field "added". */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            old:int=0 added:int=0 more:int=0 | NONE BACKWARD BACKWARD_TRANSITIVE FORWARD FORWARD_TRANSITIVE FULL FULL_TRANSITIVE
            old:int=0 added:int              | NONE BACKWARD FORWARD FORWARD_TRANSITIVE FULL
            added:int=0                      | NONE BACKWARD BACKWARD_TRANSITIVE FORWARD FULL
            old:long=0 added:int=0           | NONE BACKWARD BACKWARD_TRANSITIVE
            old:int=0 added:int=0 more:int   | NONE FORWARD FORWARD_TRANSITIVE
            old:string                       | NONE
            """)
    void acceptsAChangeAtExactlyTheseLevels(String fields, String levels) {
        String schema = avro("R", fields.split(" ", -1));
        List<String> accepting = new ArrayList<>();
        for (CompatibilityLevel level : CompatibilityLevel.values()) {
            String subject = level.name();
            rest.put("/config/" + subject, "{'compatibility':'" + level + "'}").is("{'compatibility':'" + level + "'}");
            rest.register(subject, avro("R", "old:int")).json();
            rest.register(subject, avro("R", "old:int=0", "added:int=0")).json();

            boolean compatible = rest.post("/compatibility/subjects/" + subject + "/versions", schema)
                    .json()
                    .get("is_compatible")
                    .booleanValue();

            assertThat(rest.register(subject, schema).status()).isEqualTo(compatible ? 200 : 409);
            if (compatible) {
                accepting.add(subject);
            }
        }
        assertThat(String.join(" ", accepting)).isEqualTo(levels);
    }

    @Test
    void namesTheFieldTheReasonAndTheVersion() {
        String next = avro("R", "a:int", "price:int");
        rest.post("/compatibility/subjects/s/versions?verbose=True", next).is("{'is_compatible':true,'messages':[]}");
        rest.post("/compatibility/subjects/s/versions/latest", next).is("{'is_compatible':true}");
        rest.post("/compatibility/subjects/s/versions/latest", avro("R", "a:nope"))
                .fails(42201);
        rest.post("/compatibility/subjects/s/versions/1", next).fails(40401);
        rest.register("s", avro("R", "a:int")).json();

        rest.register("s", next).fails(409, "subject 's'", "BACKWARD", "version 1", "price", "default");
        rest.register("s", "message M {}", "'schemaType':'PROTOBUF'").fails(409, "PROTOBUF", "AVRO");
        rest.post("/compatibility/subjects/s/versions/1", next).is("{'is_compatible':false}");
        assertThat(rest.post("/compatibility/subjects/s/versions/latest?verbose=true", next)
                        .json()
                        .get("messages")
                        .toString())
                .contains("price");
    }

    @Test
    void takesEachValueFromTheSubjectOrElseFromTheGlobalConfiguration() {
        rest.put("/config", "{'compatibility':'full','validateFields':false}").is("{'compatibility':'FULL'}");
        rest.get("/config/s?defaultToGlobal=true").is("{'compatibilityLevel':'FULL'}");
        rest.put("/config/s", "{'normalize':true}").json();
        rest.get("/config/s").is("{'compatibilityLevel':'FULL','normalize':true}");
        rest.put("/config/s", "{'compatibilityLevel':'NONE'}").json();

        rest.delete("/config/s").is("{'compatibilityLevel':'NONE','normalize':true}");
        rest.delete("/config").is("{'compatibilityLevel':'FULL'}");
        rest.get("/config/s?defaultToGlobal=true").is("{'compatibilityLevel':'BACKWARD'}");
    }

    @Test
    void changesNothingInReadOnlyModeButFindsRegisteredSchemas() {
        rest.register("s", avro("R")).json();
        rest.put("/mode", "{'mode':'READONLY'}").is("{'mode':'READONLY'}");

        rest.register("s", avro("R")).has("{'id':1}");
        rest.register("t", avro("R")).fails(42205, "read-only");
        rest.delete("/subjects/s").fails(42205);
        rest.put("/config/s", "{'compatibility':'NONE'}").fails(42205);
        rest.get("/mode/t?defaultToGlobal=true").is("{'mode':'READONLY'}");

        rest.put("/mode/t", "{'mode':'READWRITE'}").json();
        rest.register("t", avro("R")).json();
        rest.put("/mode", "{'mode':'READONLY_OVERRIDE'}").json();
        rest.delete("/subjects/t").fails(42205);
        rest.delete("/mode/t").is("{'mode':'READWRITE'}");
    }

    @Test
    void takesIdsAndVersionsFromTheClientInImportMode() {
        rest.register("s", avro("R")).json();
        rest.put("/mode?force=False", "{'mode':'IMPORT'}").fails(42205, "force=true");
        rest.put("/mode/empty", "{'mode':'IMPORT'}").json();
        rest.put("/mode?force=True", "{'mode':'IMPORT'}").json();

        rest.register("s", avro("A")).fails(42205, "import mode");
        rest.register("s", avro("A"), "'id':100", "'version':7").has("{'id':100,'version':7}");
        rest.register("s", avro("A"), "'id':100", "'version':7").has("{'id':100,'version':7}");
        rest.register("s", avro("B"), "'id':50").has("{'id':50,'version':8}");
        rest.register("s", avro("C"), "'id':100").fails(42205, "another schema");
        rest.register("s", avro("C"), "'id':101", "'version':7").fails(42205, "id 100");

        rest.delete("/mode").is("{'mode':'IMPORT'}");
        rest.register("t", avro("C")).has("{'id':101}");
        rest.register("u", avro("B")).has("{'id':50}");
    }

    @Test
    void findsAnImportedSchemaThatWouldBeRejectedAsANewOne() {
        String invalidDefault = avro("R", "a:int=null");
        rest.put("/mode/s", "{'mode':'IMPORT'}").json();
        rest.register("s", invalidDefault, "'id':1").json();
        rest.delete("/mode/s").json();

        rest.register("s", invalidDefault.replace(",", ", ")).has("{'id':1}");
        rest.register("t", invalidDefault).fails(42201, "default");
    }

    @Test
    void refusesNewSchemasAfterTheHighestPossibleIdOrVersion() {
        rest.importPage(quoted("{'versions':[")
                        + Rest.body(avro("R"), "'subject':'s'", "'id':2147483647", "'version':2147483647") + "]}")
                .json();

        rest.get("/schemas/ids/2147483647").json();
        rest.register("s", avro("R", "a:int=0")).fails(42205, "highest possible version");
        rest.register("t", avro("Other")).fails(42205, "no further id");
    }
}
