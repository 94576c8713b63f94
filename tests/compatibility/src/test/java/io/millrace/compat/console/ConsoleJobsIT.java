package io.millrace.compat.console;

import io.millrace.compat.StartedCluster;
import io.millrace.compat.crash.Network;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The quick jobs, on a listener with logins. {@link ConsoleListenersIT} has all jobs on each kind of listener. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
// The fault and TLS cluster tests change network interfaces, at which Chromium aborts its requests.
@ResourceLock(StartedCluster.UNDER_LOAD)
@ResourceLock(Network.INTERFACES)
class ConsoleJobsIT extends ConsoleJobChecks {
    ConsoleJobsIT() {
        super(SecurityProtocol.SASL_PLAINTEXT);
    }
}
