package io.millrace.migration.admin;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;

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
        Config config = config(admin);
        boolean authenticates = Stream.of("listeners", "listener.security.protocol.map")
                .map(config::get)
                .anyMatch(entry -> entry != null
                        && entry.value() != null
                        && (entry.value().contains("SASL_") || entry.value().contains("SSL:")));
        return authenticates
                && AdminResponses.await(admin.describeAcls(AclBindingFilter.ANY).values())
                        .isEmpty()
                && of(admin).isEmpty();
    }

    private static Config config(Admin admin) {
        Node broker =
                AdminResponses.await(admin.describeCluster().nodes()).iterator().next();
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, broker.idString());
        return Objects.requireNonNull(
                AdminResponses.await(admin.describeConfigs(List.of(resource)).all())
                        .get(resource));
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
