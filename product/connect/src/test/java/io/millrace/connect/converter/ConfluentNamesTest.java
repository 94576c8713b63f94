package io.millrace.connect.converter;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.herder.WorkerPlugins;
import io.millrace.connect.query.QueryConnector;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.ConnectorConfig;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.StringConverter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfluentNamesTest {
    private static final String AVRO = "io.confluent.connect.avro.AvroConverter";

    private static final String PROTOBUF = "io.confluent.connect.protobuf.ProtobufConverter";
    private static final String SOURCE = "org.apache.kafka.connect.mirror.MirrorSourceConnector";
    private static final String VALUE = "value.converter";

    private static Plugins load(Path directory) {
        return load(directory, Map.of());
    }

    private static Plugins load(Path directory, Map<String, String> settings) {
        Map<String, String> config = new HashMap<>(settings);
        config.putAll(Map.of("plugin.path", directory.toString(), "plugin.discovery", "service_load"));
        return new WorkerPlugins(config);
    }

    /** Does what a worker does at the start of a task. */
    private static @Nullable Converter converterOfTask(
            Plugins plugins, ClassLoader loader, String connector, Map<String, String> settings) {
        Map<String, String> config = new HashMap<>(settings);
        config.putAll(Map.of("name", "test", "connector.class", connector));
        try (var _ = plugins.withClassLoader(loader)) {
            return plugins.newConverter(new ConnectorConfig(plugins, config), VALUE, VALUE + ".plugin.version");
        }
    }

    @Test
    void prefersAnInstalledClassForTheConnectorOfAnotherPlugin(@TempDir Path files) throws Exception {
        writeConverter(files.resolve("confluent.jar"), AVRO);
        writeConverter(files.resolve("protobuf.jar"), PROTOBUF);
        writeConverter(files.resolve("other.jar"), "com.acme.Other");
        Plugins plugins = load(files);
        ClassLoader other = plugins.pluginClass("com.acme.Other").getClassLoader();

        assertThat(plugins.newPlugin(AVRO, null, other)).isInstanceOf(StringConverter.class);
        for (String name : List.of(AVRO, PROTOBUF)) {
            assertThat(converterOfTask(
                            plugins, other, SOURCE, Map.of(VALUE, name, VALUE + ".use.latest.version", "true")))
                    .isInstanceOf(StringConverter.class);
        }
        assertThat(converterOfTask(plugins, other, SOURCE, Map.of(VALUE, "MillraceAvroConverter")))
                .isInstanceOf(MillraceAvroConverter.class);
    }

    @ParameterizedTest
    @CsvSource({
        PROTOBUF + ", MillraceProtobufConverter",
        "io.confluent.connect.json.JsonSchemaConverter, MillraceJsonSchemaConverter"
    })
    void doesNotStartASourceThatWouldWriteOtherSchemasThanConfluents(String name, String ownName, @TempDir Path files) {
        Plugins plugins = load(files, Map.of(VALUE, name));
        ClassLoader loader = plugins.delegatingLoader();

        for (Map<String, String> settings : List.of(Map.of(VALUE, name), Map.<String, String>of())) {
            assertThatThrownBy(() -> converterOfTask(plugins, loader, SOURCE, settings))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("value.converter=" + ownName, "millrace connect plugin add");
        }
        assertThat(converterOfTask(plugins, loader, SOURCE, Map.of(VALUE, ownName)))
                .isInstanceOf(RegistryConverter.class);
        assertThat(converterOfTask(plugins, loader, SOURCE, Map.of(VALUE, AVRO)))
                .isInstanceOf(MillraceAvroConverter.class);
        assertThat(converterOfTask(plugins, loader, QueryConnector.class.getName(), Map.of()))
                .isNull();
    }

    @Test
    void answersToConfluentsNames(@TempDir Path files) throws ClassNotFoundException {
        Plugins plugins = load(files);

        assertThat(plugins.newPlugin(AVRO, null)).isInstanceOf(MillraceAvroConverter.class);
        assertThat(plugins.newPlugin("io.confluent.connect.json.JsonSchemaConverter", null))
                .isInstanceOf(MillraceJsonSchemaConverter.class);
        assertThat(plugins.newPlugin("io.confluent.connect.protobuf.ProtobufConverter", null))
                .isInstanceOf(MillraceProtobufConverter.class);
        assertThat(plugins.newPlugin("MillraceAvro", null)).isInstanceOf(MillraceAvroConverter.class);
    }

    @Test
    void prefersAnInstalledClassEvenWithoutAVersion(@TempDir Path files) throws Exception {
        writeConverter(files.resolve("confluent.jar"), AVRO);

        Plugins plugins = load(files);

        assertThat(plugins.newPlugin(AVRO, null)).isInstanceOf(StringConverter.class);
        assertThat(plugins.newPlugin("MillraceAvro", null)).isInstanceOf(MillraceAvroConverter.class);
    }

    private static void writeConverter(Path file, String name) throws IOException {
        ClassDesc parent = ClassDesc.of(StringConverter.class.getName());
        try (var jar = new ZipOutputStream(Files.newOutputStream(file))) {
            jar.putNextEntry(new ZipEntry("META-INF/services/" + Converter.class.getName()));
            jar.write(Utils.utf8(name));
            jar.putNextEntry(new ZipEntry(name.replace('.', '/') + ".class"));
            jar.write(ClassFile.of()
                    .build(
                            ClassDesc.of(name),
                            type -> type.withSuperclass(parent)
                                    .withMethodBody(
                                            INIT_NAME,
                                            MTD_void,
                                            ClassFile.ACC_PUBLIC,
                                            code -> code.aload(0)
                                                    .invokespecial(parent, INIT_NAME, MTD_void)
                                                    .return_())
                                    .withMethodBody(
                                            "version",
                                            MethodTypeDesc.of(CD_String),
                                            ClassFile.ACC_PUBLIC,
                                            code -> code.ldc("undefined").areturn())));
        }
    }
}
