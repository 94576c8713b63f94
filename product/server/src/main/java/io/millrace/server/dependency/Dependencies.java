package io.millrace.server.dependency;

import io.millrace.formats.registry.RegistryRequest;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.insight.activity.DependencyRow;
import io.millrace.metadata.config.UrlSecrets;
import io.millrace.monitoring.metrics.export.OtlpExporter;
import io.millrace.security.oidc.OidcClient;
import io.millrace.security.sasl.KeySetStatus;
import io.millrace.security.tls.ListenerTls;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Collects the states of the services and files outside this broker on which it depends. It probes the services that are used only on demand, so
 * that a failure is known before somebody needs them. Safe for any thread.
 */
public final class Dependencies implements AutoCloseable {
    private static final Duration PROBE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final int brokerId;
    private final List<Supplier<Stream<DependencyRow>>> sources = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    private interface Probe {
        void run() throws IOException;
    }

    public Dependencies(int brokerId) {
        this.brokerId = brokerId;
    }

    /** Listeners that read the same keys have one row: the worst. */
    public List<DependencyRow> rows() {
        Map<List<String>, DependencyRow> rows = new LinkedHashMap<>();
        sources.stream()
                .flatMap(Supplier::get)
                .forEach(row -> rows.merge(
                        List.of(row.kind(), row.target()),
                        row,
                        (first, next) -> first.problem().isEmpty() || next.blocksLogins() ? next : first));
        return List.copyOf(rows.values());
    }

    public void addListeners(Supplier<Stream<KeySetStatus>> keySets, Supplier<Stream<ListenerTls>> encrypted) {
        sources.add(() -> keySets.get().map(this::row));
        sources.add(
                () -> encrypted
                        .get()
                        .map(
                                tls -> warning(
                                        "certificate_files",
                                        "listener " + tls.listener(),
                                        tls.storeProblem(),
                                        "The old certificates stay in use, and a restart may fail. Correct the key store or trust store.")));
    }

    private DependencyRow row(KeySetStatus keys) {
        String effect = keys.hasKeys()
                ? "The known keys stay in use, but tokens with a new key are refused."
                : "Nobody can log in with a token of this identity provider.";
        return new DependencyRow(
                brokerId,
                "token_keys",
                keys.source(),
                keys.problem(),
                !keys.hasKeys(),
                effect + " Check the provider, and oidc.issuer or sasl.oauthbearer.*.");
    }

    public void addCollector(OtlpExporter exporter) {
        sources.add(() -> Stream.of(warning(
                "metrics_collector",
                exporter.shownEndpoint(),
                exporter.problem(),
                "It gets no metrics. Check the collector, metrics.otlp.endpoint and metrics.otlp.headers.")));
    }

    public void addSignOn(OidcClient provider) {
        probe(
                "identity_provider",
                provider.issuer(),
                provider::check,
                "The console cannot log people in or renew their tokens. Check the provider, oidc.client.id and oidc.client.secret.");
    }

    public void addRegistry(String url, RegistryTransport registry) {
        Probe request = () -> {
            int status = registry.send(RegistryRequest.get("/schemas/types")).status();
            if (status == 404) { // old registries lack that path
                status = registry.send(RegistryRequest.get("/config")).status();
            }
            if (status == 401 || status == 403 || status == 404 || status >= 500) {
                throw new IOException("It answers with HTTP status " + status);
            }
        };
        probe(
                "schema_registry",
                UrlSecrets.hide(url),
                request,
                "The console cannot decode records with its schemas. Check the registry and console.schema.registry.*.");
    }

    private DependencyRow warning(String kind, String target, String problem, String nextStep) {
        return new DependencyRow(brokerId, kind, target, problem, false, nextStep);
    }

    /** There is no row until the first probe has ended. */
    private void probe(String kind, String target, Probe probe, String nextStep) {
        var latest = new AtomicReference<DependencyRow>();
        sources.add(() -> Stream.ofNullable(latest.get()));
        Thread.ofPlatform().daemon().name("probe-" + kind).start(() -> {
            try {
                String problem;
                do {
                    problem = problemOf(probe);
                    latest.set(warning(kind, target, problem, nextStep));
                } while (!closed.await(
                        (problem.isEmpty() ? PROBE_INTERVAL : RETRY_INTERVAL).toMillis(), TimeUnit.MILLISECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private static String problemOf(Probe probe) {
        try {
            probe.run();
            return "";
        } catch (IOException | RuntimeException e) {
            return UrlSecrets.hide(e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
