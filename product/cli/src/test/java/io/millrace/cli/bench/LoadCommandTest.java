package io.millrace.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class LoadCommandTest {
    @Test
    void triesToDeleteATopicWhoseCreationHasTimedOut() throws IOException {
        var admin = (Admin)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Admin.class}, (_, method, _) -> {
                    throw method.getName().equals("createTopics")
                            ? new TimeoutException("late")
                            : new KafkaException(method.getName());
                });
        var err = new StringWriter();
        var command = new BenchCommand();
        try (var broker = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            new CommandLine(command).setErr(new PrintWriter(err)).parseArgs("-b", "127.0.0.1:" + broker.getLocalPort());

            assertThatThrownBy(() -> command.run(admin)).isInstanceOf(TimeoutException.class);
        }
        assertThat(err.toString()).contains("deleteTopics", "millrace topic delete --now millrace-bench-");
    }
}
