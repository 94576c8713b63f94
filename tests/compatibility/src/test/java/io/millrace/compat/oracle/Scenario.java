package io.millrace.compat.oracle;

import java.io.IOException;
import java.util.Locale;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A sequence of requests that runs at each version of an API key from {@code since} to {@code until}.
 *
 * @param name what the scenario tests. Topics, groups and users are named after it, see {@link #slug}
 */
record Scenario(ApiKeys key, String name, short since, short until, Steps steps) {
    /** Sends the requests. The exchange determines the version and the broker. */
    interface Steps {
        void run(Exchange exchange) throws IOException;
    }

    static Scenario of(ApiKeys key, String name, Steps steps) {
        return new Scenario(key, name, key.oldestVersion(), key.latestVersion(false), steps);
    }

    Scenario since(int version) {
        return new Scenario(key, name, (short) version, until, steps);
    }

    Scenario until(int version) {
        return new Scenario(key, name, since, (short) version, steps);
    }

    /**
     * Returns the API key and the name in lower case, with dashes between the words, for the names of topics and files.
     * It has to be unique, so {@code -1} becomes {@code minus-1}.
     */
    String slug() {
        var words = key.name + " " + name.replaceAll("-(?=\\d)", "minus ");
        return words.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    }

    @Override
    public String toString() {
        return key.name + ": " + name;
    }
}
