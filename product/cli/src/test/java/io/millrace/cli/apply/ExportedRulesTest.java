package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.migration.LocalCluster;
import io.millrace.formats.registry.RegistryRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
@Timeout(300)
class ExportedRulesTest {
    @Test
    void applyDoesNotRegisterAnExportedSchemaWithoutItsRules(@TempDir Path data) throws Exception {
        try (var source = new LocalCluster(data.resolve("source"), Map.of());
                var target = new LocalCluster(data.resolve("target"), Map.of())) {
            register(source, "'metadata':{'properties':{'confluent:version':'1'}},'ruleSet':{'domainRules':[]}");
            String plain = source.run("export");
            assertThat(plain).doesNotContain("omitted");
            target.run("apply " + Files.writeString(data.resolve("plain.yaml"), plain));

            register(
                    source,
                    "'metadata':{'tags':{'f':['PII']}},'ruleSet':{'domainRules':[{'name':'pii','type':'ENCRYPT'}]}");
            String export = source.run("export");
            String apply = "apply " + Files.writeString(data.resolve("rules.yaml"), export);

            assertThat(export).contains("# Without the rules and metadata", "omitted:");
            assertThat(source.run(apply)).contains("Nothing to change");
            assertThat(target.run(ExitCode.FAILED, apply)).contains("would lack the rules or metadata");
            register(
                    target,
                    "'metadata':{'tags':{'f':['PII']}},'ruleSet':{'domainRules':[{'name':'pii','type':'ENCRYPT'}]}");
            assertThat(target.run(apply)).contains("Nothing to change");
        }
    }

    private static void register(LocalCluster into, String fields) throws IOException {
        String body = ("{'schema':'\\'int\\''," + fields + '}').replace('\'', '"');
        assertThat(into.registryTransport()
                        .send(new RegistryRequest("POST", "/subjects/s/versions", body))
                        .status())
                .isEqualTo(200);
    }
}
