package io.millrace.broker.fuzz;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Searches with Jazzer for input that breaks the parsers of requests, records and logins. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
class CoverageGuidedTest {
    private static final String KAFKA = "org.apache.kafka.common.";

    @Test
    void decodesOrRejectsEveryRequest() throws Exception {
        var classes = new ArrayList<>(List.of("io.millrace.protocol.**", KAFKA + "protocol.ByteBufferAccessor"));
        ApiKeys.brokerApis().forEach(key -> classes.add(KAFKA + "message." + key.name + "RequestData*"));
        new JazzerRun(RequestTarget.class, 100_000, classes).assertNoFinding(RequestTarget.firstInputs());
    }

    @Test
    void acceptsOnlyBatchesThatConsumersCanRead() throws Exception {
        var classes = List.of(
                "io.millrace.protocol.**",
                "io.millrace.replication.validation.**",
                KAFKA + "record.internal.**",
                KAFKA + "compress.Lz4BlockInputStream",
                "org.xerial.snappy.SnappyInputStream");
        new JazzerRun(BatchTarget.class, 200_000, classes).assertNoFinding(BatchTarget.firstInputs());
    }

    @Test
    void authenticatesNobodyWithoutTheSecret() throws Exception {
        var classes = List.of(
                "io.millrace.security.sasl.**",
                KAFKA + "security.scram.internals.**",
                KAFKA + "security.oauthbearer.internals.OAuthBearerClientInitialResponse",
                "org.jose4j.json.**");
        new JazzerRun(LoginTarget.class, 15_000, classes).assertNoFinding(LoginTarget.firstInputs());
    }
}
