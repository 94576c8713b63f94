package io.millrace.console;

import io.millrace.console.gateway.ConsoleSources;
import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.http.ConsoleClient;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpLogins;
import io.millrace.http.HttpPort;
import io.millrace.http.HttpRoutes;
import io.millrace.http.HttpSecurity;
import io.millrace.http.PasswordLogins;
import io.millrace.http.ProxySettings;
import io.millrace.http.RequestGuard;
import io.millrace.network.StandaloneBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.jspecify.annotations.Nullable;

/** The console of a broker in this JVM, without a schema registry and the HTTP API. */
final class ConsoleBroker implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final HttpRoutes.Handler ABSENT = _ -> new HttpAnswer(404).now();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final StandaloneBroker broker;
    private final ConsoleServer console;

    private ConsoleBroker(StandaloneBroker broker, @Nullable PasswordLogins passwords) {
        this.broker = broker;
        var sources = new ConsoleSources(
                broker.users(),
                broker.metadata(),
                broker.config(),
                broker.leaders(),
                broker.activity(),
                () -> StandaloneBroker.ID,
                _ -> ConsoleBroker::noRegistry,
                Optional.empty());
        console = new ConsoleServer(
                new HttpPort("console", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                new RequestGuard(HOST, false, ProxySettings.of("", passwords != null, false)),
                sources,
                null,
                new HttpLogins(new HttpSecurity(null, passwords, 0), broker.metadata()::image),
                ABSENT,
                ABSENT);
        console.start(true, Optional.empty());
    }

    static ConsoleBroker withoutLogins(Path data, Map<String, String> settings) throws IOException {
        return new ConsoleBroker(new StandaloneBroker(data, settings), null);
    }

    /** Enforces ACLs. The super user admin has the password of {@link ConsoleClient}. */
    static ConsoleBroker withLogins(Path data) throws Exception {
        var broker = new StandaloneBroker(data, Map.of("super.users", "User:admin;User:ANONYMOUS"));
        try (Admin admin = Admin.create(broker.client(Map.of()))) {
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion("admin", credential, ConsoleClient.PASSWORD)))
                    .all()
                    .get();
        }
        return new ConsoleBroker(broker, broker::checkPassword);
    }

    private static RegistryResponse noRegistry(RegistryRequest request) throws IOException {
        throw new IOException("This broker has no schema registry for " + request.target());
    }

    /** Has not logged in. */
    ConsoleClient client() {
        return ConsoleClient.of(http, "http", console.address().join().orElseThrow());
    }

    String bootstrap() {
        return broker.bootstrap();
    }

    @Override
    public void close() {
        http.shutdownNow();
        console.close();
        broker.close();
    }
}
