package io.millrace.server;

import java.io.IOException;
import java.util.List;

/** Gives tests in other packages the routes of a broker's console. */
public final class ConsoleRouteNames {
    private ConsoleRouteNames() {}

    public static List<String> of(BrokerServer broker) throws IOException {
        return broker.http().console().orElseThrow().routeNames();
    }
}
