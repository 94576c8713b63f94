package io.millrace.client;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.Utils;

/** Reads {@code super.users} from a broker: the principals in its configuration file and those that were added later. */
public final class SuperUsers {
    private static final String KEY = "super.users";

    private SuperUsers() {}

    public static Set<String> of(Admin admin) {
        Set<String> principals = new TreeSet<>();
        ConfigEntry entry = config(admin).get(KEY);
        if (entry != null) {
            add(principals, entry.value());
            entry.synonyms().forEach(synonym -> add(principals, synonym.value()));
        }
        return principals;
    }

    /** Whether clients can log in, although every client has full access. */
    public static boolean areMissing(Admin admin) {
        return authenticates(config(admin))
                && new ResourceReader(admin).acls().isEmpty()
                && of(admin).isEmpty();
    }

    /** Whether a listener has SASL or TLS. A listener's name is its protocol, unless it is mapped to another one. */
    static boolean authenticates(Config config) {
        Map<String, String> protocols = Utils.parseMap(value(config, "listener.security.protocol.map"), ":", ",");
        return Stream.of(value(config, "listeners").split(",", -1))
                .map(listener -> listener.split(":", -1)[0])
                .map(name -> protocols.getOrDefault(name, name))
                .anyMatch(protocol -> protocol.startsWith("SASL_") || protocol.equals("SSL"));
    }

    private static String value(Config config, String key) {
        ConfigEntry entry = config.get(key);
        return entry == null || entry.value() == null
                ? ""
                : entry.value().replace(" ", "").toUpperCase(Locale.ROOT);
    }

    private static Config config(Admin admin) {
        Node broker =
                AdminResponses.await(admin.describeCluster().nodes()).iterator().next();
        return new ResourceReader(admin).brokerConfig(broker.id());
    }

    private static void add(Set<String> principals, String value) {
        if (value != null) {
            value.lines()
                    .flatMap(line -> List.of(line.split(";", -1)).stream())
                    .map(String::strip)
                    .filter(principal -> !principal.isEmpty())
                    .forEach(principals::add);
        }
    }
}
