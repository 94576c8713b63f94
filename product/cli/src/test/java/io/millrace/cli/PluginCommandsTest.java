package io.millrace.cli;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ConstantPoolBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class PluginCommandsTest {
    private static final ClassDesc STRUCT = ClassDesc.of("org.apache.kafka.connect.data.Struct");
    private static final ClassDesc BUNDLED = ClassDesc.of("org.apache.kafka.extra.Bundled");
    private static final List<String> MISSING = List.of(
            "org.apache.kafka.common.Gone",
            "org.apache.kafka.connect.data.Struct.<init>()",
            "org.apache.kafka.connect.data.Struct.LIMIT",
            "org.apache.kafka.connect.data.Struct.validate(String)");

    private final Path files;
    private final Path plugins;
    private final InProcessCommands commands;

    PluginCommandsTest(@TempDir Path files) {
        this.files = files;
        plugins = files.resolve("plugins");
        commands = new InProcessCommands("--plugins " + plugins);
    }

    /** Writes a jar with a sink, and with a class that has the given references. */
    private Path jar(String name, Consumer<ConstantPoolBuilder> references) throws IOException {
        Path file = files.resolve(name + ".jar");
        try (var jar = new ZipOutputStream(Files.newOutputStream(file))) {
            for (Class<?> type : List.of(FileSink.class, FileSink.Appender.class)) {
                String entry = type.getName().replace('.', '/') + ".class";
                jar.putNextEntry(new ZipEntry(entry));
                try (InputStream bytes = Objects.requireNonNull(type.getResourceAsStream('/' + entry))) {
                    bytes.transferTo(jar);
                }
            }
            jar.putNextEntry(new ZipEntry("example/User.class"));
            jar.write(
                    ClassFile.of().build(ClassDesc.of("example.User"), type -> references.accept(type.constantPool())));
            jar.putNextEntry(new ZipEntry("org/apache/kafka/extra/Bundled.class"));
            jar.write(ClassFile.of().build(BUNDLED, _ -> {}));
        }
        return file;
    }

    @Test
    void addsListsAndRemovesAPluginThatUsesMissingPartsOfKafka() throws IOException {
        assertThat(commands.run("connect plugin list")).contains("has no plug-ins");
        Path older = jar("older", PluginCommandsTest::addReferences);

        assertThat(commands.run("connect plugin add " + older))
                .contains(MISSING)
                .contains("Installed in");

        assertThat(commands.run(ExitCode.FAILED, "connect plugin add " + older)).contains("plugin remove older");
        assertThat(commands.run("connect plugin list"))
                .containsPattern("older +sink +" + FileSink.class.getName() + " +7");
        JsonNode listed = new JsonMapper().readTree(commands.run("connect plugin list --json"));
        assertThat(listed.path("missing").valueStream().map(JsonNode::asText)).containsExactlyElementsOf(MISSING);
        assertThat(listed.at("/classes/0/class").asText()).isEqualTo(FileSink.class.getName());

        commands.run("connect plugin remove older");

        assertThat(plugins).isEmptyDirectory();
    }

    private static void addReferences(ConstantPoolBuilder pool) {
        pool.methodRefEntry(ClassDesc.of("org.apache.kafka.common.Gone"), "run", MethodTypeDesc.of(CD_void));
        pool.methodRefEntry(STRUCT, "validate", MethodTypeDesc.of(CD_void, CD_String));
        pool.methodRefEntry(STRUCT, "<init>", MethodTypeDesc.of(CD_void));
        pool.fieldRefEntry(STRUCT, "LIMIT", CD_int);
        pool.methodRefEntry(STRUCT, "validate", MethodTypeDesc.of(CD_void));
        pool.methodRefEntry(STRUCT, "notify", MethodTypeDesc.of(CD_void));
        pool.classEntry(ClassDesc.of("org.example.OptionalLibrary"));
        pool.classEntry(BUNDLED);
    }

    @Test
    void removesOnlyWhatItHasInstalled() throws IOException {
        Path own = Files.createDirectories(plugins.resolve("own"));
        Files.createFile(files.resolve("millrace-manifest.jar"));

        assertThat(commands.run(ExitCode.FAILED, "connect plugin remove own")).contains("yourself");
        for (String name : List.of("other", "..", ".", files.toString())) {
            assertThat(commands.run(ExitCode.NOT_FOUND, "connect plugin remove " + name))
                    .contains("plugin list");
        }
        assertThat(own).exists();
    }
}
