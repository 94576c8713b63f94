package io.millrace.cli;

import io.millrace.server.logging.DirectLogbackProvider;
import java.util.Properties;

/** Names the providers that libraries would search for at startup. The first search opens every jar, which takes a sixth of a broker's start. */
final class ServiceProviders {
    private ServiceProviders() {}

    static void preselect(Properties system) {
        if (!system.containsKey("logback.configurationFile")) {
            system.putIfAbsent("slf4j.provider", DirectLogbackProvider.class.getName());
            system.putIfAbsent("slf4j.internal.verbosity", "WARN");
        }
        system.putIfAbsent("com.sun.net.httpserver.HttpServerProvider", "sun.net.httpserver.DefaultHttpServerProvider");
        system.putIfAbsent("picocli.disable.closures", "true"); // would search for Groovy
        system.putIfAbsent("picocli.converters.excludes", "java.sql.*");
        if ("Linux".equals(system.get("os.name"))) {
            system.putIfAbsent("java.nio.channels.spi.SelectorProvider", "sun.nio.ch.EPollSelectorProvider");
        }
    }
}
