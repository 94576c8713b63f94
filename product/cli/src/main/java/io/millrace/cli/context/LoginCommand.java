package io.millrace.cli.context;

import com.google.common.base.Throwables;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.BootstrapServers;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.command.CommandErrors;
import io.millrace.cli.command.Contexts;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.ResultCommand;
import io.millrace.cli.command.SavedLogin;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.security.oidc.OidcClient;
import io.millrace.security.oidc.OidcRefusalException;
import io.millrace.security.oidc.OidcSettings;
import io.millrace.security.oidc.OidcTokens;
import io.millrace.security.oidc.OidcUnavailableException;
import io.millrace.security.oidc.ProviderTrust;
import io.millrace.security.oidc.ScopeQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace login}. */
@Command(name = "login", header = "Log in with single sign-on.", description = """
        Prints a page of the identity provider, which you open in a browser. Then saves the tokens in a context,
        where only you can read them. Other commands use that context, and renew the tokens.
        A client secret, if the provider needs one, comes from MILLRACE_OIDC_CLIENT_SECRET.\
        """, footer = """
        Examples:
          millrace login -b kafka.example.com:9092 --issuer https://login.example.com
          millrace login --flow browser
          millrace login\
        """)
public final class LoginCommand extends ResultCommand {
    private static final int TIMEOUT_SECONDS = 30;

    /** The keys under which a context keeps the options of the same names. */
    private static final String FLOW = "oidc.flow";

    private static final String REDIRECT_PORT = "oidc.redirect.port";
    private static final String DEVICE = "device";
    private static final String BROWSER = "browser";

    @Option(
            names = "--issuer",
            paramLabel = "URL",
            description = "The oidc.issuer of the cluster. Needed only the first time.")
    @Nullable
    String issuer;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description =
                    "The oidc.client.id of the cluster. Default: " + BrokerBearerTokenKeys.DEFAULT_CLIENT_ID + '.')
    @Nullable
    String clientId;

    @Option(
            names = "--scopes",
            paramLabel = "NAMES",
            description =
                    "Separated by commas. Default: the oidc.scopes of the cluster, and offline_access if the provider has it.")
    @Nullable
    String scopes;

    @Option(
            names = "--flow",
            paramLabel = "FLOW",
            description = "device: confirm a code on any machine. browser: use a browser on this machine. Default:"
                    + " device, if the provider has it.")
    @Nullable
    String flow;

    @Option(
            names = "--redirect-port",
            paramLabel = "PORT",
            description = "The browser returns to http://localhost:PORT/. 0 takes a free port. Default: "
                    + BrowserLogin.DEFAULT_PORT + '.')
    @Nullable
    String redirectPort;

    @Option(
            names = "--issuer-ca",
            paramLabel = "FILE",
            description = "Also trust an identity provider with a certificate of this authority (PEM).")
    @Nullable
    Path issuerAuthority;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "Trust brokers with a certificate of this authority, such as meta/ca.pem of a broker.")
    @Nullable
    Path authority;

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            description = "Context to create or change. Default: the host of --bootstrap, or the one in use.")
    @Nullable
    String context;

    @Mixin
    ContextOptions options = new ContextOptions();

    @Override
    public Integer call() throws InterruptedException {
        ClientOptions.configureLogging(false);
        Contexts contexts = Contexts.ofUser();
        String name = contextName(contexts);
        Map<String, String> settings = settings(contexts, name);
        OidcSettings configured = client(settings, new SavedLogin(contexts, name));
        String address = settings.getOrDefault(ContextOptions.BOOTSTRAP, "");
        new BootstrapServers(address).requireReachable();
        OidcSettings client =
                configured.scopes().isEmpty() ? atProvider(() -> withClusterScopes(configured, settings)) : configured;
        OidcTokens tokens = atProvider(() -> logIn(new OidcClient(client), settings));
        requireAccepted(settings, client, tokens);
        contexts.save(name, settings);
        new SavedLogin(contexts, name).save(client, tokens);
        contexts.use(name);
        if (tokens.refreshToken().isEmpty()) {
            warn("The identity provider has issued no refresh token, so this login ends in "
                    + tokens.lifetimeMs() / 1000 + " seconds. Allow refresh tokens for the client " + client.clientId()
                    + '.');
        }
        Stream.of("MILLRACE_BOOTSTRAP", "MILLRACE_CLIENT_CONFIG", "MILLRACE_CONTEXT")
                .filter(variable -> Contexts.variable(variable)
                        .filter(value -> !value.equals(name))
                        .isPresent())
                .forEach(variable -> warn(variable + " keeps commands from using this login. Unset it."));
        printResult(
                "Logged in to " + address + " as " + tokens.name() + ". Commands now use context " + name + '.',
                "context",
                name,
                "bootstrap",
                address,
                "name",
                tokens.name());
        return ExitCode.DONE;
    }

    /** An address does not change the context in use, which can be that of another cluster. */
    private String contextName(Contexts contexts) {
        String name = Optional.ofNullable(context)
                .or(() -> Optional.ofNullable(options.bootstrap)
                        .map(address -> address.strip().replaceFirst(":\\d+\\s*(,.*)?$", ""))
                        .map(host -> host.matches("\\w[\\w.-]{0,63}") ? host : "default"))
                .or(contexts::selected)
                .orElseThrow(() -> CliException.usage("The first login needs --bootstrap HOST:PORT and --issuer URL."));
        var _ = contexts.file(name); // rejects an invalid name
        return name;
    }

    private Map<String, String> settings(Contexts contexts, String name) {
        Map<String, String> settings = options.applyTo(contexts, name);
        if (context == null && options.bootstrap != null && contexts.names().contains(name)) {
            requireSameCluster(name, contexts.read(name).getOrDefault(ContextOptions.BOOTSTRAP, ""), options.bootstrap);
        }
        if (settings.containsKey(SaslConfigs.SASL_JAAS_CONFIG)) {
            throw CliException.usage("The settings of context " + name + " have another login (sasl.jaas.config)."
                    + " Name a new context with --context, and leave that property out.");
        }
        settings.putIfAbsent(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "SASL_SSL");
        String protocol = settings.getOrDefault(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG, "");
        if (!protocol.toUpperCase(Locale.ROOT).startsWith("SASL_")) {
            throw CliException.usage(
                    "The settings of context " + name + " have security.protocol=" + protocol
                            + ", which sends no token. Name a new context with --context, or add -X security.protocol=SASL_SSL.");
        }
        Optional.ofNullable(issuer).ifPresent(value -> settings.put(BrokerBearerTokenKeys.OIDC_ISSUER, value));
        Optional.ofNullable(clientId).ifPresent(value -> settings.put(BrokerBearerTokenKeys.OIDC_CLIENT_ID, value));
        Optional.ofNullable(scopes).ifPresent(value -> settings.put(BrokerBearerTokenKeys.OIDC_SCOPES, value));
        Optional.ofNullable(flow).ifPresent(value -> settings.put(FLOW, value));
        Optional.ofNullable(redirectPort).ifPresent(value -> settings.put(REDIRECT_PORT, value));
        Optional.ofNullable(issuerAuthority)
                .ifPresent(file -> settings.put(
                        BrokerBearerTokenKeys.OIDC_CA_FILE,
                        file.toAbsolutePath().toString()));
        if (!List.of(DEVICE, BROWSER).contains(settings.getOrDefault(FLOW, DEVICE))) {
            throw CliException.usage("--flow must be device or browser, not '" + settings.get(FLOW) + "'.");
        }
        var _ = redirectPort(settings); // rejects an invalid one
        if (authority != null) {
            if (!Files.isRegularFile(authority)) {
                throw CliException.usage("--ca: file " + authority + " does not exist.");
            }
            settings.put(SslConfigs.SSL_TRUSTSTORE_TYPE_CONFIG, "PEM");
            settings.put(
                    SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
                    authority.toAbsolutePath().toString());
        }
        return settings;
    }

    private static int redirectPort(Map<String, String> settings) {
        String port = settings.getOrDefault(REDIRECT_PORT, Integer.toString(BrowserLogin.DEFAULT_PORT));
        if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535) {
            throw CliException.usage("--redirect-port must be from 0 to 65535, not '" + port + "'.");
        }
        return Integer.parseInt(port);
    }

    /** Clusters behind one host name differ only in their ports. */
    private static void requireSameCluster(String name, String saved, String given) {
        if (Collections.disjoint(addresses(saved), addresses(given))) {
            throw CliException.usage("Context " + name + " is for " + saved + ", not for " + given
                    + ". Name a new context with --context, or change this one with --context " + name + '.');
        }
    }

    private static List<String> addresses(String bootstrap) {
        return Stream.of(bootstrap.split(",", -1)).map(String::strip).toList();
    }

    private static OidcSettings client(Map<String, String> settings, SavedLogin earlier) {
        String issuer = settings.getOrDefault(BrokerBearerTokenKeys.OIDC_ISSUER, "");
        String clientId =
                settings.getOrDefault(BrokerBearerTokenKeys.OIDC_CLIENT_ID, BrokerBearerTokenKeys.DEFAULT_CLIENT_ID);
        var client = new OidcSettings(
                issuer,
                clientId,
                Contexts.variable("MILLRACE_OIDC_CLIENT_SECRET")
                        .or(() -> earlier.secret(issuer, clientId))
                        .orElse(""),
                SavedLogin.scopes(settings.getOrDefault(BrokerBearerTokenKeys.OIDC_SCOPES, "")),
                List.of(),
                new ProviderTrust(settings.getOrDefault(BrokerBearerTokenKeys.OIDC_CA_FILE, "")));
        if (!OidcSettings.isValidIssuer(client.issuer())) {
            throw CliException.usage(
                    "Name the oidc.issuer of the cluster with --issuer: " + OidcSettings.ISSUER_RULE + '.');
        }
        if (client.clientId().isBlank()) {
            throw CliException.usage("--client-id is empty. Name the oidc.client.id of the cluster.");
        }
        try {
            var _ = client.trust().sockets();
        } catch (IOException e) {
            throw CliException.usage("--issuer-ca: " + e.getMessage() + '.');
        }
        return client;
    }

    /** They are not kept in the context, so the next login follows a change of the cluster. */
    private static OidcSettings withClusterScopes(OidcSettings client, Map<String, String> settings)
            throws IOException {
        List<String> offline = new OidcClient(client).offlineAccess();
        List<String> needed = refusal(settings, ScopeQuery.TOKEN)
                .flatMap(refusal -> ScopeQuery.scopes(String.valueOf(refusal.getMessage()), client.issuer()))
                .orElse(SavedLogin.scopes(BrokerBearerTokenKeys.DEFAULT_SCOPES));
        return client.withScopes(
                Stream.concat(needed.stream(), offline.stream()).distinct().toList());
    }

    private OidcTokens logIn(OidcClient provider, Map<String, String> settings)
            throws IOException, InterruptedException {
        if (settings.getOrDefault(FLOW, provider.hasDeviceFlow() ? DEVICE : BROWSER)
                .equals(DEVICE)) {
            return provider.logInOnDevice(
                    prompt -> printStatus("Open " + prompt.url() + " and confirm the code " + prompt.code()));
        }
        return new BrowserLogin(provider)
                .run(redirectPort(settings), url -> printStatus("Open " + url + " in a browser on this machine"));
    }

    private interface ProviderStep<T> {
        T run() throws IOException, InterruptedException;
    }

    private static <T> T atProvider(ProviderStep<T> step) throws InterruptedException {
        try {
            return step.run();
        } catch (OidcRefusalException e) {
            throw CliException.failed(
                    e.getMessage()
                            + ". Unless you have declined, check that the --client-id may use this --flow and these"
                            + " --scopes, and whether it needs MILLRACE_OIDC_CLIENT_SECRET.",
                    e);
        } catch (OidcUnavailableException e) {
            throw new CliException(ExitCode.UNREACHABLE, e.getMessage() + ".", e);
        } catch (IOException e) {
            throw CliException.failed(e.getMessage() + ".", e);
        }
    }

    /** Comes before anything is saved, so that a mistake does not replace a login that works. */
    private static void requireAccepted(Map<String, String> settings, OidcSettings client, OidcTokens tokens) {
        Optional<AuthenticationException> refusal = refusal(settings, tokens.bearer());
        if (refusal.isPresent()) {
            throw CliException.failed(
                    "The broker has refused the token for " + client + " with the scopes "
                            + String.join(",", client.scopes())
                            + ". Compare these with its oidc.client.id, oidc.issuer and oidc.scopes. Its audit log has the"
                            + " reason. " + refusal.get().getMessage() + '.',
                    refusal.get());
        }
    }

    /** Empty if the broker accepts the token. */
    private static Optional<AuthenticationException> refusal(Map<String, String> settings, String token) {
        try (Admin admin =
                ClientOptions.ofToken(settings, token, TIMEOUT_SECONDS).admin()) {
            AdminCommand.await(admin.describeCluster().clusterId());
            return Optional.empty();
        } catch (SaslAuthenticationException | UnsupportedSaslMechanismException e) {
            return Optional.of(e);
        } catch (SslAuthenticationException e) {
            throw CliException.failed(
                    "TLS handshake failed: " + Throwables.getRootCause(e).getMessage()
                            + ". If the broker's certificate is not trusted, name its CA certificate with --ca. "
                            + CommandErrors.WHERE_THE_CA_IS,
                    e);
        }
    }
}
