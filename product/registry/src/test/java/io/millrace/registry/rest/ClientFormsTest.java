package io.millrace.registry.rest;

import static io.millrace.registry.rest.RandomProtoFile.blockIndexes;
import static io.millrace.registry.rest.RandomProtoFile.descriptorIndexes;
import static io.millrace.registry.rest.Rest.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the forms in which clients send one schema find it, and that producers and consumers agree on message indexes. */
class ClientFormsTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 12);
    private static final String PROTOBUF = "'schemaType':'PROTOBUF'";
    private static final String EVENTS =
            "syntax = \"proto3\"; message Order { map<string, string> labels = 1; message Paid {} }";
    private static final String NORMALIZE = "?normalize=true";

    private final Random random = new Random(SEED);
    private final MemoryRegistry registry = new MemoryRegistry();
    private final Rest rest = new Rest(registry::send);

    /** @param indexes those that the producer puts into records */
    private record Form(String text, String query, Map<String, List<Integer>> indexes) {}

    @AfterEach
    void close() {
        registry.close();
    }

    private List<Form> forms(RandomProtoFile file) {
        var withEntries = blockIndexes(file.generated());
        var withoutEntries = blockIndexes(file.source());
        List<Form> forms = new ArrayList<>(List.of(
                new Form(file.source(), "", withoutEntries),
                new Form(file.source(), NORMALIZE, withoutEntries),
                new Form(file.generated(), "", withEntries),
                new Form(file.generated(), NORMALIZE, withoutEntries),
                new Form(file.descriptor(), "", withEntries),
                new Form(file.descriptor(), "?skipMapEntries=true", withoutEntries),
                new Form(file.descriptor(), NORMALIZE, withEntries)));
        Collections.shuffle(forms, random);
        return forms;
    }

    private int post(String path, Form form) {
        Rest.Reply reply = rest.post("/subjects/" + path + form.query(), form.text(), PROTOBUF);
        assertThat(reply.status()).as("seed %d: %s: %s", SEED, form, reply).isEqualTo(200);
        return reply.id();
    }

    private String served(String idAndQuery) {
        return rest.get("/schemas/ids/" + idAndQuery).json().get("schema").textValue();
    }

    private static ParsedSchema parse(String text) throws Exception {
        return SchemaParser.parse(new SchemaText(SchemaType.PROTOBUF, text));
    }

    /** Checks the descriptor that the registry serves, and Millrace's own reading of the text. */
    private void assertIndexes(int id, Map<String, List<Integer>> expected) throws Exception {
        String text = served("" + id);
        assertThat(descriptorIndexes(served(id + "?format=serialized")))
                .as("seed %d: %s", SEED, text)
                .isEqualTo(expected);
        ParsedSchema schema = parse(text);
        for (var message : expected.entrySet()) {
            assertThat(schema.messageIndexes(message.getKey())).isEqualTo(message.getValue());
            assertThat(schema.recordName(message.getValue()).orElseThrow()).endsWith(message.getKey());
        }
    }

    @Test
    void everyConsumerCountsMessagesAsTheProducerThatRegisteredTheSchema() throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            String subject = "s" + i;
            rest.put("/config/" + subject, "{'compatibility':'FULL','normalize':" + random.nextBoolean() + "}")
                    .json();
            for (Form form : forms(new RandomProtoFile(random, subject))) {
                int id = post(subject + "/versions", form);

                assertThat(blockIndexes(served("" + id)))
                        .as("seed %d: %s", SEED, form)
                        .isEqualTo(form.indexes());
                assertIndexes(id, form.indexes());
                assertThat(post(subject, form)).isEqualTo(id);
                rest.post("/subjects/" + subject, served(id + "?format=serialized"), PROTOBUF)
                        .has("{'id':" + id + "}");
            }
        }
    }

    @Test
    void everyFormOfAProtobufSchemaFindsItsVersionAndAnIdWithItsOwnIndexes() throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            String subject = "s" + i;
            var file = new RandomProtoFile(random, subject);
            List<Form> forms = forms(file);
            int original = post("original" + i + "/versions", forms.getFirst());
            post(subject + "/versions", i % 2 == 0 ? forms.getFirst() : new Form(served("" + original), "", Map.of()));

            for (Form form : forms) {
                Rest.Reply reply = rest.post("/subjects/" + subject + form.query(), form.text(), PROTOBUF);
                reply.has("{'subject':'" + subject + "','version':1}");
                assertThat(blockIndexes(served("" + reply.id())))
                        .as("seed %d: %s", SEED, form)
                        .isEqualTo(form.indexes());
                assertIndexes(reply.id(), form.indexes());
            }
            rest.post("/subjects/" + subject, file.source() + " message More {}", PROTOBUF)
                    .fails(40403);
        }
    }

    @Test
    void schemaOfAnEarlierReleaseKeepsItsIdAndIndexes() throws Exception {
        for (int id = 1; id <= ROUNDS; id++) {
            var file = new RandomProtoFile(random, "p" + id);
            ParsedSchema schema = parse(file.descriptor());
            boolean normalized = random.nextBoolean();
            store(id, schema.formerText(normalized).orElse(schema.canonical()));

            assertIndexes(id, blockIndexes(file.generated()));
            for (Form form : forms(file)) {
                boolean registers = !normalized || form.query().equals(NORMALIZE);
                assertThat(post("s" + id + (registers ? "/versions" : ""), form))
                        .as("seed %d: %s", SEED, form)
                        .isEqualTo(id);
            }
        }
    }

    @Test
    void tellsTheTextOfAnEarlierReleaseFromThatOfAnotherRegistry() throws Exception {
        String released = """
                syntax = "proto3";

                message Order {
                  map<string, string> labels = 1;

                  message Paid {
                  }

                  message Refunded {
                  }
                }
                """;
        store(1, released);
        store(2, released.replace("}\n\n", "}\n"));
        var blocks = blockIndexes(released);

        assertIndexes(1, Map.of("Order", List.of(0), "Paid", List.of(0, 1), "Refunded", List.of(0, 2)));
        assertIndexes(2, blocks);
        ParsedSchema imported = parse(served("2"));
        assertThat(imported.chooseMessage(ByteBuffer.allocate(0), List.of(0, 1)).isArbitrary())
                .isTrue();
        assertIndexes(rest.register("new", released, PROTOBUF).id(), blocks);
    }

    @Test
    void companionSharesTheNumberPermissionsAndValidationOfItsVersion() throws Exception {
        var user = new Rest(request -> registry.send(request, new TestCaller(permission -> permission.endsWith(" s"))));
        user.register("s", EVENTS, PROTOBUF).has("{'id':1,'version':1}");

        user.register("s", compiled(EVENTS), PROTOBUF).has("{'id':2,'version':1}");
        user.get("/schemas/ids/2").has("{'id':2}");
        user.get("/subjects/s/versions/latest").has("{'id':1,'version':1}");
        assertThat(user.get("/millrace/subjects/s/ids").json().findValuesAsText("id"))
                .containsExactly("2", "1");
        user.register("s~map-entries", EVENTS + " message More {}", PROTOBUF).fails(42208, "reserved");
        var denied =
                new Rest(request -> registry.send(request, new TestCaller(permission -> !permission.endsWith(" s"))));
        denied.get("/schemas/ids/2").fails(40301);
    }

    @Test
    void companionIsExportedAndDeletedWithItsVersion() throws Exception {
        rest.register("s", EVENTS, PROTOBUF).json();
        try (var target = new MemoryRegistry()) {
            var copy = new Rest(target::send);
            rest.export().forEach(page -> copy.importPage(page).json());
            copy.post("/subjects/s", compiled(EVENTS), PROTOBUF).has("{'id':2,'version':1}");
        }

        rest.delete("/subjects/s/versions/1").is("1");
        rest.get("/subjects").is("[]");
        rest.get("/schemas/ids/2").has("{'id':2}");
        rest.delete("/subjects/s?permanent=true").is("[1]");
        rest.get("/schemas/ids/2").fails(40403);
    }

    @Test
    void deletesEveryListedSubjectInEitherOrder() {
        List<String> listed = List.of("s", "s~map-entries");
        for (List<String> order : List.of(listed, listed.reversed())) {
            rest.register("s", EVENTS, PROTOBUF).json();
            rest.get("/subjects").is("['s','s~map-entries']");
            order.forEach(subject -> rest.delete("/subjects/" + subject).json());
            rest.get("/subjects").is("[]");
            order.forEach(subject ->
                    rest.delete("/subjects/" + subject + "?permanent=true").json());
            rest.get("/subjects?deleted=true").is("[]");
        }
    }

    @Test
    void keepsTheIdOfACompanionWhileItsVersionIsInUse() throws Exception {
        rest.register("s", EVENTS, PROTOBUF).json();

        rest.delete("/subjects/s~map-entries").is("[1]");
        rest.delete("/subjects/s~map-entries?permanent=true").fails(42206, "subject 's'");
        rest.post("/subjects/s", compiled(EVENTS), PROTOBUF).has("{'id':2}");
    }

    @Test
    void findsAFileWhoseMapsTheJavaClientHasMoved() throws Exception {
        String source = EVENTS.replace("map<", "message Opened {} map<");
        String printed = EVENTS.replace("message Paid", "message Opened {} message Paid");
        rest.register("compiled", compiled(source), PROTOBUF).json();
        rest.register("printed", printed, PROTOBUF).json();

        assertIndexes(rest.post("/subjects/compiled", printed, PROTOBUF).id(), blockIndexes(source));
        rest.post("/subjects/printed", compiled(source), PROTOBUF).has("{'version':1}");
    }

    @Test
    void generatedCodeGetsNoIdOfAnotherFileThatWouldMisreadItsRecords() throws Exception {
        String source = EVENTS.replace("message Paid", "message Refunded {} message Paid");
        rest.register("s", parse(source).serialized(), PROTOBUF).json();

        rest.post("/subjects/s", compiled(source), PROTOBUF).fails(40403, "maps in other places");
        rest.register("s", source, PROTOBUF).has("{'id':2}");
        rest.post("/subjects/s", compiled(source), PROTOBUF).has("{'id':3,'version':2}");
    }

    @Test
    void generatedCodeFindsAnImportedFile() throws Exception {
        String source = EVENTS.replace("message Paid", "message Refunded {} message Paid");
        store(1, source);

        rest.post("/subjects/s1", compiled(source), PROTOBUF).has("{'id':1}");
    }

    private static String compiled(String source) throws Exception {
        return parse(parse(source).formerText(false).orElseThrow()).serialized();
    }

    @Test
    void generatedCodeFindsAFileWhoseNestedMessagesAreTypesOfFields() throws Exception {
        String source = """
        syntax = "proto3";
        message Order {
          map<string, Item> items = 1;
          message Item {}
          message Address {}
          Address address = 2;
        }
        """;
        String descriptor = compiled(source);
        int id = rest.register("s", source, PROTOBUF).id();

        assertThat(rest.post("/subjects/s", descriptor, PROTOBUF).id()).isEqualTo(id);
    }

    private void store(int id, String text) {
        rest.importPage(quoted("{'versions':[")
                        + Rest.body(text, PROTOBUF, "'subject':'s" + id + "'", "'id':" + id, "'version':1") + "]}")
                .json();
    }

    /** Each record uses the one before it twice, so that the inlined form has both a definition and a name. */
    @Test
    void inlinedAvroSchemaFindsTheOneWithReferences() {
        List<String> uses = List.of("@", "['null',@]", "{'type':'array','items':@}", "{'type':'map','values':@}");
        for (int i = 0; i < ROUNDS; i++) {
            String name = "base.T" + i;
            String inlined = quoted("{'name':'" + name
                    + (random.nextBoolean() ? "','type':'fixed','size':2}" : "','type':'enum','symbols':['A']}"));
            rest.register(name, inlined).json();
            for (int level = random.nextInt(3); level < 3; level++) {
                String outer = "n" + random.nextInt(2) + ".R" + i + "_" + level;
                String record =
                        quoted("{'type':'record','name':'" + outer + "','doc':'old','fields':[{'name':'a','type':"
                                + uses.get(random.nextInt(uses.size())) + "},{'name':'b','type':'" + name + "'}]}");
                int id = rest.register(outer, record.replace("@", '"' + name + '"'), Rest.reference(name, name, 1))
                        .id();
                inlined = record.replace("@", inlined);
                name = outer;

                for (String path : List.of("", NORMALIZE, "/versions")) {
                    assertThat(rest.post("/subjects/" + name + path, inlined).id())
                            .as("seed %d: %s", SEED, inlined)
                            .isEqualTo(id);
                }
                rest.post("/subjects/" + name, inlined.replace("old", "new")).fails(40403);
                rest.post("/subjects/" + name, inlined.replace("base.", "other."))
                        .fails(40403);
            }
        }
    }
}
