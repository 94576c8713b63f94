package io.millrace.connect.converter;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.storage.StringConverter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfluentNamesTest {
    private static final String AVRO = "io.confluent.connect.avro.AvroConverter";

    private static Plugins load(Path directory) {
        return new Plugins(Map.of("plugin.path", directory.toString(), "plugin.discovery", "service_load"));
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
        writeJarWithConfluentsName(files.resolve("confluent.jar"));

        Plugins plugins = load(files);

        assertThat(plugins.newPlugin(AVRO, null)).isInstanceOf(StringConverter.class);
        assertThat(plugins.newPlugin("MillraceAvro", null)).isInstanceOf(MillraceAvroConverter.class);
    }

    private static void writeJarWithConfluentsName(Path file) throws IOException {
        ClassDesc parent = ClassDesc.of(StringConverter.class.getName());
        try (var jar = new ZipOutputStream(Files.newOutputStream(file))) {
            jar.putNextEntry(new ZipEntry("META-INF/services/" + Converter.class.getName()));
            jar.write(Utils.utf8(AVRO));
            jar.putNextEntry(new ZipEntry(AVRO.replace('.', '/') + ".class"));
            jar.write(ClassFile.of()
                    .build(
                            ClassDesc.of(AVRO),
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
