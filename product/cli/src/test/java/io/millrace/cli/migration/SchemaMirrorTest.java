package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.migration.MigrationException;
import io.millrace.migration.schemas.SchemaMirror;
import io.millrace.registry.rest.MemoryRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies one registry to another as a standby does, and compares the two through the requests of clients. */
class SchemaMirrorTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final List<String> SUBJECTS = List.of("a", "b", "c");

    private final List<String> warnings = new ArrayList<>();
    private MemoryRegistry primary = new MemoryRegistry();
    private MemoryRegistry standby = new MemoryRegistry();

    @AfterEach
    void close() {
        primary.close();
        standby.close();
    }

    private SchemaMirror mirror() {
        return new SchemaMirror(primary, standby, warnings::add);
    }

    private static RegistryResponse send(MemoryRegistry registry, String method, String target, String body) {
        return registry.send(new RegistryRequest(method, target, body));
    }

    private static JsonNode get(MemoryRegistry registry, String target) {
        RegistryResponse response = send(registry, "GET", target, "");
        assertThat(response.status()).as("%s: %s", target, response.body()).isEqualTo(200);
        try {
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new AssertionError(response.body(), e);
        }
    }

    /** @param referenced the subject whose first version the schema uses, or empty */
    private static ObjectNode body(String subject, int number, String referenced) {
        ObjectNode body = JSON.createObjectNode()
                .put("schema", """
                {"type": "record", "name": "%s", "fields": [{"name": "f%d", "type": ["null", "%s"], "default": null}]}\
                """.formatted(subject, number, referenced.isEmpty() ? "int" : referenced));
        if (!referenced.isEmpty()) {
            body.putArray("references")
                    .addObject()
                    .put("name", referenced)
                    .put("subject", referenced)
                    .put("version", 1);
        }
        return body;
    }

    private RegistryResponse register(String subject, int number, String referenced) {
        ObjectNode body = body(subject, number, referenced);
        return send(primary, "POST", "/subjects/" + subject + "/versions?normalize=" + (number == 3), body.toString());
    }

    private void purge(String path) {
        var _ = send(primary, "DELETE", path, "");
        var _ = send(primary, "DELETE", path + "?permanent=true", "");
    }

    private void exchangeRoles() {
        MemoryRegistry former = primary;
        primary = standby;
        standby = former;
    }

    /** Returns what clients see of the subjects and of the whole registry. */
    private static Map<String, String> view(MemoryRegistry registry) {
        Map<String, String> view = new TreeMap<>();
        List<String> targets = new ArrayList<>(List.of("/config", "/mode"));
        for (String subject : SUBJECTS) {
            targets.addAll(List.of("/config/" + subject, "/mode/" + subject));
        }
        targets.forEach(target -> {
            RegistryResponse response = send(registry, "GET", target, "");
            view.put(target, response.status() == 200 ? response.body() : "none");
        });
        for (JsonNode version : get(registry, "/schemas")) {
            if (SUBJECTS.contains(version.path("subject").asText())) {
                view.put(version.path("subject").asText() + version.path("version"), version.toString());
            }
        }
        return view;
    }

    /** Returns the text of a schema in the standby, and the texts to which its references lead. */
    private String meaning(int id) {
        return meaning(standby, id);
    }

    private static String meaning(MemoryRegistry registry, int id) {
        JsonNode schema = get(registry, "/schemas/ids/" + id);
        return schema.path("schema").asText()
                + schema.path("references")
                        .valueStream()
                        .map(reference -> get(
                                registry,
                                "/subjects/" + reference.path("subject").asText() + "/versions/"
                                        + reference.path("version") + "?deleted=true"))
                        .map(version -> meaning(registry, version.path("id").asInt()))
                        .toList();
    }

    /** The registry refuses many of these changes, as it does those of careless users. */
    private void change(Random random) {
        int index = random.nextInt(SUBJECTS.size());
        String subject = SUBJECTS.get(index);
        String scope = random.nextBoolean() ? "" : "/" + subject;
        String path = "/subjects/" + subject + (random.nextBoolean() ? "" : "/versions/" + (1 + random.nextInt(3)));
        switch (random.nextInt(12)) {
            case 0 -> send(primary, "DELETE", path, "");
            case 1, 2, 3 -> purge(path);
            case 4 ->
                send(
                        primary,
                        "PUT",
                        "/config" + scope,
                        "{\"compatibility\":\"" + (random.nextBoolean() ? "FULL" : "NONE") + "\"}");
            case 5 ->
                send(
                        primary,
                        "PUT",
                        "/mode" + scope,
                        "{\"mode\":\"" + (random.nextInt(4) == 0 ? "READONLY" : "READWRITE") + "\"}");
            case 6 -> send(primary, "DELETE", (random.nextBoolean() ? "/config" : "/mode") + scope, "");
            default ->
                register(subject, random.nextInt(4), index > 0 && random.nextBoolean() ? SUBJECTS.get(index - 1) : "");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void standbyEqualsThePrimaryThroughChangesRestartsAndFailovers(long seed) {
        var random = new Random(seed);
        SchemaMirror mirror = mirror();
        Map<Integer, String> copied = new HashMap<>();
        for (int round = 0; round < 100; round++) {
            for (int count = random.nextInt(8); count > 0; count--) {
                change(random);
            }
            int event = round == 0 ? -1 : random.nextInt(12);
            if (event == 0) {
                exchangeRoles(); // the last changes are lost
                copied.clear();
                change(random);
                change(random);
            }
            if (event == 0 || event == 1) {
                mirror = mirror();
                mirror.check();
            }

            var _ = mirror.copyChanges(false);

            assertThat(view(standby)).as("round %d", round).isEqualTo(view(primary));
            get(standby, "/schemas")
                    .valueStream()
                    .forEach(version -> copied.put(
                            version.path("id").asInt(),
                            meaning(version.path("id").asInt())));
            for (var each : copied.entrySet()) {
                assertThat(meaning(each.getKey())).isEqualTo(each.getValue());
            }
            for (JsonNode version : get(primary, "/schemas?deleted=true")) {
                int id = version.path("id").asInt();
                assertThat(meaning(primary, id)).isEqualTo(meaning(id));
            }
        }
        try (var restored = new MemoryRegistry()) {
            RegistryResponse response = send(
                    restored,
                    "POST",
                    "/millrace/import",
                    get(standby, "/millrace/export").toString());
            assertThat(response.status()).as(response.body()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void schemaKeepsItsMeaningIfThePrimaryReplacesTheVersionThatItRefersTo(int newField) {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(register("b", 1, "a").status()).isEqualTo(200);
        assertThat(mirror().copyChanges(false)).isTrue();
        String before = meaning(2);
        purge("/subjects/b");
        purge("/subjects/a");
        assertThat(register("a", newField, "").status()).isEqualTo(200);
        assertThat(register("b", 1, "a").status()).isEqualTo(200);

        assertThat(mirror().copyChanges(false)).isTrue();

        assertThat(view(standby)).isEqualTo(view(primary));
        assertThat(meaning(2)).isEqualTo(before);
        assertThat(get(standby, "/subjects")).hasSize(2);
        assertThat(warnings).hasSize(2).first().asString().contains("a.rewound");
        exchangeRoles();
        assertThat(mirror().copyChanges(false)).isTrue();
        assertThat(meaning(2)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void standbyFollowsAPrimaryThatRestoresDeletedSchemas(boolean isDeletedInStandby) {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(register("b", 1, "a").status()).isEqualTo(200);
        SchemaMirror mirror = mirror();
        assertThat(mirror.copyChanges(false)).isTrue();
        String backup = get(primary, "/millrace/export").toString();
        purge("/subjects/b");
        purge("/subjects/a");
        assertThat(register("a", 2, "").status()).isEqualTo(200);
        assertThat(mirror.copyChanges(false)).isTrue();
        purge("/subjects/a");
        if (isDeletedInStandby) {
            assertThat(send(standby, "DELETE", "/subjects/b?permanent=true", "").status())
                    .isEqualTo(200);
        }
        assertThat(send(primary, "POST", "/millrace/import", backup).status()).isEqualTo(200);

        assertThat(mirror.copyChanges(false)).isTrue();

        assertThat(view(standby)).isEqualTo(view(primary));
    }

    @Test
    void primaryThatTakesItsRoleBackSkipsTheIdsOfTheOtherCluster() {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(mirror().copyChanges(false)).isTrue();
        exchangeRoles();
        assertThat(register("a", 2, "").body()).contains("\"id\":100002");
        exchangeRoles();

        assertThat(mirror().copyChanges(false)).isTrue();

        assertThat(view(standby)).isEqualTo(view(primary));
        assertThat(meaning(100002)).contains("f2");
        assertThat(register("a", 3, "").body()).contains("\"id\":100003");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkRefusesAStandbyThatHasOrHadAnotherSchemaUnderAnIdOfThePrimary(boolean isDeleted) {
        assertThat(register("b", 1, "").status()).isEqualTo(200);
        if (isDeleted) {
            purge("/subjects/b");
        }
        exchangeRoles();
        assertThat(register("a", 1, "").status()).isEqualTo(200);

        assertThatThrownBy(mirror()::check).hasMessageContaining("another schema here");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idThatThePrimaryGivesToAnotherSchemaIsAConflictUntilItIsReplaced(boolean isDeletedInStandby) {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(register("b", 1, "").status()).isEqualTo(200);
        SchemaMirror mirror = mirror();
        assertThat(mirror.copyChanges(false)).isTrue();
        purge("/subjects/b");
        assertThat(mirror.copyChanges(false)).isTrue();
        if (isDeletedInStandby) {
            assertThat(send(standby, "DELETE", "/subjects/b?permanent=true", "").status())
                    .isEqualTo(200);
        }
        String page = """
                {"versions": [{"subject": "c", "version": 1, "id": 2, "schema": "[\\"null\\", \\"a\\"]",
                               "references": [{"name": "a", "subject": "a", "version": 1}]}]}\
                """;
        assertThat(send(primary, "POST", "/millrace/import?force=true", page).status())
                .isEqualTo(200);

        assertThatThrownBy(() -> mirror.copyChanges(false))
                .isInstanceOfSatisfying(
                        MigrationException.class,
                        failure -> assertThat(SchemaMirror.isConflict(failure)).isTrue());
        assertThat(mirror.copyChanges(true)).isTrue();
        assertThat(meaning(2)).isEqualTo(meaning(primary, 2));
    }

    /** Imports into the primary: the same text with another GUID or other referenced schemas, another text, and a GUID that another id had. */
    private void reuseId(Random random) {
        int index = random.nextInt(SUBJECTS.size());
        ObjectNode version = JSON.createObjectNode()
                .put("subject", SUBJECTS.get(index))
                .put("version", 1 + random.nextInt(2))
                .put("id", 1 + random.nextInt(6));
        version.setAll(body(
                SUBJECTS.get(index),
                random.nextInt(2),
                index > 0 && random.nextBoolean() ? SUBJECTS.get(index - 1) : ""));
        if (random.nextBoolean()) {
            version.put("guid", new UUID(1, random.nextInt(3)).toString());
        }
        var _ = send(
                primary, "POST", "/millrace/import?force=" + random.nextBoolean(), "{\"versions\":[" + version + "]}");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void standbyFollowsImportsThatUseIdsAgain(long seed) {
        var random = new Random(seed);
        SchemaMirror mirror = mirror();
        for (int round = 0; round < 100; round++) {
            for (int count = random.nextInt(8); count > 0; count--) {
                if (random.nextBoolean()) {
                    reuseId(random);
                } else {
                    purge("/subjects/" + SUBJECTS.get(random.nextInt(SUBJECTS.size())));
                }
            }

            var _ = mirror.copyChanges(true);

            assertThat(view(standby)).as("round %d", round).isEqualTo(view(primary));
            for (JsonNode version : get(standby, "/schemas?deleted=true")) {
                int id = version.path("id").asInt();
                if (send(primary, "GET", "/schemas/ids/" + id, "").status() == 200) {
                    assertThat(meaning(id)).isEqualTo(meaning(primary, id));
                }
                assertThat(meaning(id)).isNotEmpty();
            }
            mirror().check();
            if (random.nextInt(10) == 0) {
                exchangeRoles();
                mirror = mirror();
                var _ = mirror.copyChanges(true);
            }
        }
    }

    @Test
    void standbyDropsASchemaWithMovedReferencesWhoseIdThePrimaryHasUsedAgain() {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(register("b", 1, "a").status()).isEqualTo(200);
        assertThat(mirror().copyChanges(false)).isTrue();
        purge("/subjects/b");
        purge("/subjects/a");
        assertThat(register("a", 2, "").status()).isEqualTo(200);
        assertThat(mirror().copyChanges(false)).isTrue();
        ObjectNode version =
                body("b", 1, "a").put("subject", "b").put("version", 1).put("id", 2);
        String page = "{\"versions\":[" + version + "]}";
        assertThat(send(primary, "POST", "/millrace/import", page).status())
                .as("the reference has another meaning")
                .isEqualTo(409);
        assertThat(send(primary, "POST", "/millrace/import?force=true", page).status())
                .isEqualTo(200);
        purge("/subjects/b");

        assertThat(mirror().copyChanges(true)).isTrue();

        assertThat(send(standby, "GET", "/schemas/ids/2", "").status()).isEqualTo(404);
        assertThat(warnings.getLast()).contains("the id 2", "Restart");
    }

    @Test
    void conflictWithASchemaThatThePrimaryHasDeletedLastsUntilTheStandbyDeletesItsOwn() {
        assertThat(register("b", 1, "").status()).isEqualTo(200);
        exchangeRoles();
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        purge("/subjects/a");

        assertThatThrownBy(mirror()::check).hasMessageContainingAll("the id 1", "another schema here", "subject 'b'");
        assertThatThrownBy(() -> mirror().copyChanges(false)).hasMessageContaining("another schema here");

        exchangeRoles();
        purge("/subjects/b");
        exchangeRoles();
        mirror().check();
        assertThat(mirror().copyChanges(false)).isTrue();
        exchangeRoles();
        assertThat(mirror().copyChanges(false)).isTrue();
    }

    /** The two registries compute their fingerprints from different texts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVRO     | {"fields": [{"type": {"type": "int"}, "name": "f", "z": 1, "y": 2}], "name": "R", "type": "record"}
            JSON     | {"type": "object", "properties": {"z": {"type": "string"}, "a": {"type": "number"}}}
            PROTOBUF | syntax = "proto3"; /* note */ message R { string z = 2; map<string, int32> a = 1; }
            """)
    void permanentDeletionIsNoConflict(String type, String schema) {
        String body = JSON.createObjectNode()
                .put("schemaType", type)
                .put("schema", schema)
                .toString();
        assertThat(send(primary, "POST", "/subjects/a/versions?normalize=true", body)
                        .status())
                .isEqualTo(200);
        assertThat(send(primary, "POST", "/subjects/b/versions", body).status()).isEqualTo(200);
        assertThat(mirror().copyChanges(false)).isTrue();
        for (int switches = 0; switches < 3; switches++) {
            purge("/subjects/a");
            purge("/subjects/b");

            assertThat(mirror().copyChanges(false)).isTrue();

            assertThat(get(primary, "/schemas?deleted=true")).isEmpty();
            exchangeRoles();
            assertThat(mirror().copyChanges(false)).isTrue();
            assertThat(get(standby, "/schemas?deleted=true")).hasSize(2);
        }
    }

    @Test
    void formerPrimaryThatIsPromotedBeforeItsFirstCopyAvoidsTheIdsOfTheOtherCluster() {
        assertThat(mirror().copyChanges(false)).isTrue();
        exchangeRoles();
        assertThat(register("a", 1, "").body()).contains("\"id\":100001,");

        mirror().separateIds();

        exchangeRoles();
        assertThat(register("b", 1, "").body()).contains("\"id\":200002,");
        mirror().separateIds();
        exchangeRoles();
        assertThat(register("c", 1, "").body()).contains("\"id\":300003,");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void newPrimaryGetsTheSchemasThatAFailoverHasLost(int fieldAfterFailover) {
        assertThat(register("c", 1, "").status()).isEqualTo(200);
        assertThat(mirror().copyChanges(false)).isTrue();
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(register("b", 1, "a").status()).isEqualTo(200);
        String lost = meaning(primary, 3);
        exchangeRoles();
        assertThat(register("a", fieldAfterFailover, "").status()).isEqualTo(200);
        Map<String, String> before = view(primary);
        SchemaMirror mirror = mirror();

        assertThat(mirror.copyChanges(false)).isTrue();
        assertThat(mirror.copyChanges(false)).isTrue();

        assertThat(mirror.copyChanges(false)).isFalse();
        assertThat(meaning(primary, 3)).isEqualTo(lost).isEqualTo(meaning(3));
        assertThat(view(primary)).isEqualTo(before).isEqualTo(view(standby));
        assertThat(get(primary, "/subjects")).hasSize(2);
        assertThat(register("a", fieldAfterFailover, "").body()).contains("\"id\":100002");
    }

    @Test
    void primaryDoesNotGetBackWhatItHasDeletedPermanently() {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(mirror().copyChanges(false)).isTrue();
        assertThat(register("b", 1, "a").status()).isEqualTo(200);
        exchangeRoles();
        purge("/subjects/a");

        assertThat(mirror().copyChanges(false)).isTrue();

        assertThat(get(primary, "/schemas?deleted=true")).isEmpty();
        assertThat(warnings).singleElement().asString().contains("the id 2", "deleted permanently");
    }

    @Test
    void schemaThatThePrimaryCannotTakeIsNamedUntilItIsDeletedInTheStandby() {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(mirror().copyChanges(false)).isTrue();
        assertThat(register("b", 1, "a").status()).isEqualTo(200);
        assertThat(register("c", 1, "").status()).isEqualTo(200);
        exchangeRoles();
        purge("/subjects/a");
        SchemaMirror mirror = mirror();

        follow(mirror);
        assertThat(mirror.refusedVersions()).containsExactly("version 1 of subject 'b' with the id 2");

        assertThat(send(standby, "DELETE", "/subjects/b?permanent=true", "").status())
                .isEqualTo(200);
        follow(mirror);
        assertThat(mirror.refusedVersions()).isEmpty();
    }

    @Test
    void schemasThatThePrimaryRefusesAreNamedAndOfferedAgain() {
        assertThat(mirror().copyChanges(false)).isTrue();
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        exchangeRoles();
        var refuses = new AtomicBoolean(true);
        var mirror = new SchemaMirror(
                request -> refuses.get() && request.target().equals(RegistryRequest.LOST_VERSIONS)
                        ? new RegistryResponse(422, "{\"error_code\": 42205, \"message\": \"The registry is full.\"}")
                        : primary.send(request),
                standby,
                warnings::add);

        follow(mirror);
        assertThat(mirror.refusedVersions()).containsExactly("version 1 of subject 'a' with the id 1");

        refuses.set(false);
        assertThat(register("c", 1, "").status()).isEqualTo(200);
        follow(mirror);
        assertThat(mirror.refusedVersions()).isEmpty();
        assertThat(meaning(primary, 1)).isEqualTo(meaning(1));
    }

    @Test
    void fullStandbyFollowsDeletionsSoThatRoomCanBeMade() {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        var isFull = new AtomicBoolean();
        var mirror = new SchemaMirror(
                primary,
                request -> isFull.get() && request.body().contains("\"schema\"")
                        ? new RegistryResponse(422, "{\"error_code\": 42205, \"message\": \"The registry is full.\"}")
                        : standby.send(request),
                warnings::add);
        follow(mirror);
        isFull.set(true);
        assertThat(register("b", 1, "").status()).isEqualTo(200);
        purge("/subjects/a");

        assertThatThrownBy(() -> mirror.copyChanges(false))
                .hasMessageContainingAll("is full", "To make room")
                .hasMessageNotContaining("empty data directories");

        assertThat(send(standby, "DELETE", "/subjects/a?permanent=true", "").status())
                .isEqualTo(200);
        isFull.set(false);
        follow(mirror);
        assertThat(view(standby)).isEqualTo(view(primary));
    }

    @Test
    void standbyThatIsNotFullIsNotToldToMakeRoom() {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        var mirror = new SchemaMirror(
                primary,
                _ -> new RegistryResponse(403, "{\"error_code\": 40301, \"message\": \"Not allowed.\"}"),
                warnings::add);

        assertThatThrownBy(() -> mirror.copyChanges(false))
                .hasMessageContainingAll("Not allowed.", "millrace doctor")
                .hasMessageNotContaining("make room");
    }

    /** Copies as a link does, until nothing is left. */
    private static void follow(SchemaMirror mirror) {
        for (int round = 0; mirror.hasChanges(); round++) {
            assertThat(round).isLessThan(5);
            assertThat(mirror.copyChanges(false)).isTrue();
        }
    }

    @Test
    void emptyPrimarySkipsTheIdsOfTheStandby() {
        assertThat(register("b", 1, "").status()).isEqualTo(200);
        exchangeRoles();

        assertThat(mirror().copyChanges(false)).isTrue();

        assertThat(get(standby, "/subjects")).isEmpty();
        assertThat(register("a", 1, "").body()).contains("\"id\":2,");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void primarySkipsTheIdOfAVersionThatTheStandbyHasDeleted(boolean isPermanent) {
        assertThat(register("a", 1, "").status()).isEqualTo(200);
        assertThat(register("b", 1, "").status()).isEqualTo(200);
        assertThat(send(primary, "DELETE", "/subjects/b", "").status()).isEqualTo(200);
        if (isPermanent) {
            purge("/subjects/b");
        }
        exchangeRoles();
        assertThat(register("a", 1, "").status()).isEqualTo(200);

        assertThat(mirror().copyChanges(false)).isTrue();

        assertThat(register("c", 1, "").body()).contains("\"id\":3,");
    }
}
