package io.millrace.connect.converter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaType;
import io.millrace.registry.rest.MemoryRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.storage.Converter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(ConverterContract.LOCK)
class RegistryConverterTest {
    private final MemoryRegistry server = new MemoryRegistry();
    private final AutoCloseable installed = WorkerRegistry.install(server);
    private final RegistryClient registry = new RegistryClient(server);

    @AfterEach
    void stop() throws Exception {
        installed.close();
        server.close();
    }

    private static Converter converter(boolean isKey, Map<String, String> settings) {
        var converter = new MillraceAvroConverter();
        converter.configure(settings, isKey);
        return converter;
    }

    private static Converter converter() {
        return converter(false, Map.of());
    }

    @Test
    void namesSubjectsByTheStrategy() throws IOException {
        Schema schema = SchemaBuilder.struct().name("shop.Order").build();
        String prefix = "io.confluent.kafka.serializers.subject.";

        for (Converter converter : List.of(
                converter(),
                converter(true, Map.of("value.subject.name.strategy", "RecordNameStrategy")),
                converter(true, Map.of("key.subject.name.strategy", prefix + "RecordNameStrategy")),
                converter(false, Map.of("value.subject.name.strategy", prefix + "TopicRecordNameStrategy")))) {
            converter.fromConnectData("orders", schema, new Struct(schema));
        }

        assertThat(registry.subjects("", false))
                .containsExactly("orders-key", "orders-shop.Order", "orders-value", "shop.Order");
    }

    @Test
    void writesNoRecordThatARuleOfItsSubjectHasToEncrypt() throws IOException {
        String body = "{'schema':'\\'int\\'','ruleSet':{'domainRules':[{'name':'pii','mode':'WRITEREAD'}]}}";
        var _ = server.send(new RegistryRequest("POST", "/subjects/t-value/versions", body.replace('\'', '"')));

        assertThatThrownBy(() -> converter().fromConnectData("t", Schema.INT64_SCHEMA, 1L))
                .hasMessageContaining("[pii], which Millrace cannot run");
    }

    @Test
    void keepsTombstones() {
        assertThat(converter()
                        .fromConnectData(
                                "t",
                                SchemaBuilder.string()
                                        .optional()
                                        .defaultValue("a")
                                        .build(),
                                null))
                .isNull();
        assertThat(converter().toConnectData("t", null)).isEqualTo(SchemaAndValue.NULL);
    }

    @Test
    void writesOnlyPrimitivesWithoutASchema() {
        assertThat(converter().toConnectData("t", converter().fromConnectData("t", null, 5L)))
                .isEqualTo(new SchemaAndValue(SchemaBuilder.int64().version(1).build(), 5L));
        assertThatThrownBy(() -> converter().fromConnectData("t", null, Map.of()))
                .hasMessageContaining("use JsonConverter");
    }

    @Test
    void readsTheSchemaIdFromAHeader() throws IOException {
        int id = registry.register("t-key", new SchemaSource(SchemaType.AVRO, "\"int\""), false);
        var headers = new RecordHeaders().add("__key_schema_id", FramedBytes.withPrefix(id, List.of(), new byte[0]));

        assertThat(converter(true, Map.of())
                        .toConnectData("t", headers, new byte[] {14})
                        .value())
                .isEqualTo(7);
    }

    @Test
    void looksSchemasUpIfItMustNotRegisterThem() {
        Converter careful = converter(false, Map.of("auto.register.schemas", "false"));
        assertThatThrownBy(() -> careful.fromConnectData("t", Schema.INT32_SCHEMA, 1))
                .hasMessageContaining("Register it: \"int\"");

        byte[] registered = converter().fromConnectData("t", Schema.INT32_SCHEMA, 1);

        assertThat(careful.fromConnectData("t", Schema.INT32_SCHEMA, 1)).isEqualTo(registered);
    }

    @Test
    void explainsRecordsThatItCannotConvert() throws IOException {
        converter().fromConnectData("t", Schema.INT32_SCHEMA, 1);
        int json = registry.register("json", new SchemaSource(SchemaType.JSON, "{}"), false);

        assertThatThrownBy(() -> converter().fromConnectData("t", Schema.STRING_SCHEMA, "a"))
                .hasMessageContainingAll("subject 't-value'", "millrace schema compatibility");
        assertThatThrownBy(() -> converter().toConnectData("t", Utils.utf8("{\"id\":1}")))
                .hasMessageContainingAll(
                        "does not start with a schema id",
                        "value.converter",
                        "errors.tolerance=all",
                        "errors.log.include.messages=true");
        assertThatThrownBy(() -> converter().toConnectData("t", FramedBytes.withPrefix(99, List.of(), new byte[1])))
                .hasMessageContainingAll("no schema 99", "value.converter.schema.registry.url");
        assertThatThrownBy(() -> converter().toConnectData("t", FramedBytes.withPrefix(json, List.of(), new byte[1])))
                .hasMessageContaining("is JSON");
    }

    @Test
    void refusesSettingsThatItDoesNotImplement() {
        Map.of(
                        "use.latest.version",
                        "true",
                        "use.schema.id",
                        "4",
                        "ignore.default.for.nullables",
                        "false",
                        "enhanced.avro.schema.support",
                        "true",
                        "auto.register.schema",
                        "false",
                        "value.subject.name.strategy",
                        "com.acme.Own")
                .forEach((key, value) -> assertThatThrownBy(() -> converter(false, Map.of(key, value)))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining(key));
    }

    @Test
    void acceptsCommonSettingsThatChangeNoRecord() {
        Converter converter = converter(
                false,
                Map.of(
                        "schemas.enable", "true",
                        "plugin.version", "1",
                        "enhanced.avro.schema.support", "false",
                        "schemas.cache.config", "100",
                        "schema.registry.ssl.truststore.type", "PEM",
                        "schema.registry.basic.auth.user.info", "a:b"));

        assertThat(converter.fromConnectData("t", Schema.INT32_SCHEMA, 1)).isNotEmpty();
    }

    @Test
    void givesASinkTheVersionInTheSubjectOfItsTopic() throws IOException {
        converter().fromConnectData("wide", Schema.INT32_SCHEMA, 1);
        byte[] record = converter().fromConnectData("wide", Schema.INT64_SCHEMA, 1L);
        converter().fromConnectData("new", Schema.INT64_SCHEMA, 1L);
        registry.deleteVersion("wide-value", 2, false);
        byte[] own = converter()
                .fromConnectData("own", SchemaBuilder.int32().version(7).build(), 1);
        Converter sink = converter();

        assertThat(sink.toConnectData("wide", record).schema().version()).isEqualTo(2);
        assertThat(sink.toConnectData("new", record).schema().version()).isEqualTo(1);
        assertThat(sink.toConnectData("own", own).schema().version()).isEqualTo(7);
        assertThat(sink.toConnectData("copy", record)).isEqualTo(new SchemaAndValue(Schema.INT64_SCHEMA, 1L));
    }

    @Test
    void waitsForAnUnavailableRegistryButNotForAForbiddenSubjectToLearnAVersion() throws Exception {
        Converter converter = converter();
        byte[] record = converter.fromConnectData("t", Schema.INT32_SCHEMA, 1);
        converter.toConnectData("other", record);

        try (var _ = WorkerRegistry.install(
                _ -> new RegistryResponse(503, "{\"error_code\":50301,\"message\":\"No leader\"}"))) {
            assertThatThrownBy(() -> converter.toConnectData("t", record)).isInstanceOf(RetriableException.class);
        }
        try (var _ = WorkerRegistry.install(
                _ -> new RegistryResponse(403, "{\"error_code\":40301,\"message\":\"Denied\"}"))) {
            assertThat(converter.toConnectData("t", record)).isEqualTo(new SchemaAndValue(Schema.INT32_SCHEMA, 1));
        }
    }

    @Test
    void needsTheRegistryOnlyForNewSchemas() throws Exception {
        Converter converter = converter();
        byte[] record = converter.fromConnectData("t", Schema.INT32_SCHEMA, 1);
        converter.toConnectData("t", record);

        try (var _ = WorkerRegistry.install(
                _ -> new RegistryResponse(503, "{\"error_code\":50301,\"message\":\"No leader\"}"))) {
            assertThat(converter
                            .toConnectData("t", converter.fromConnectData("t", Schema.INT32_SCHEMA, 2))
                            .value())
                    .isEqualTo(2);
            assertThatThrownBy(() -> converter.fromConnectData("u", Schema.INT32_SCHEMA, 1))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("No leader");
            assertThatThrownBy(() -> converter().toConnectData("t", record)).isInstanceOf(RetriableException.class);
        }
        assertThat(converter.fromConnectData("u", Schema.INT32_SCHEMA, 1)).isEqualTo(record);
    }

    @Test
    void usesTheRegistryAndLoginOfItsSettings() throws IOException {
        Queue<String> requests = new ConcurrentLinkedQueue<>();
        HttpServer other =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                    requests.add(exchange.getRequestURI().getPath()
                            + ' '
                            + exchange.getRequestHeaders().getFirst("Authorization"));
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().write(Utils.utf8("{\"id\":77,\"schema\":\"\\\"int\\\"\"}"));
                    exchange.close();
                });
        other.start();
        try (Converter converter = converter(
                false,
                Map.of(
                        "schema.registry.url",
                        "http://127.0.0.1:" + other.getAddress().getPort(),
                        "basic.auth.credentials.source",
                        "USER_INFO",
                        "basic.auth.user.info",
                        "a:b"))) {
            assertThat(converter.fromConnectData("t", Schema.INT32_SCHEMA, 1)).containsExactly(0, 0, 0, 0, 77, 2);
        } finally {
            other.stop(0);
        }
        assertThat(requests).containsExactly("/subjects/t-value/versions Basic YTpi", "/schemas/ids/77 Basic YTpi");
        assertThat(registry.subjects("", false)).isEmpty();
    }
}
