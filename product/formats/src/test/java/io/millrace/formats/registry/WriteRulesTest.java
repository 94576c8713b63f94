package io.millrace.formats.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class WriteRulesTest {
    private static SchemaEncoder encoder(String ruleSet) throws Exception {
        String json = "{'subject':'s','version':1,'id':1,'schema':'\\'int\\'','ruleSet':" + ruleSet + "}";
        var client = new RegistryClient(request -> {
            throw new IOException("unexpected request " + request);
        });
        return SchemaEncoder.of(
                client, RegistryJson.version(new ObjectMapper().readTree(json.replace('\'', '"'))), null);
    }

    @Test
    void encodesNoRecordThatARuleHasToEncryptOrCheck() {
        assertThatThrownBy(() -> encoder("{'domainRules':[{'name':'pii','type':'ENCRYPT','mode':'WRITEREAD'}]}"))
                .hasMessageContaining("[pii], which Millrace cannot run");
    }

    @Test
    void ignoresRulesThatAreDisabledOrForConsumers() throws Exception {
        assertThat(encoder(
                                "{'migrationRules':[{'name':'a','mode':'UPGRADE'}],"
                                        + "'domainRules':[{'name':'b','mode':'READ'},{'name':'c','mode':'WRITE','disabled':true}]}")
                        .encode("1"))
                .endsWith(2);
    }
}
