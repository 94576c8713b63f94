package io.millrace.cli.cluster;

import io.millrace.metadata.config.keys.BrokerTlsKeys;
import io.millrace.system.UntrustedText;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;

/**
 * The settings for certificates and logins that a running broker has of its own, and that a new broker needs too. Without them, it would
 * have no certificate that clients trust, or would not ask for theirs.
 *
 * @param options for {@code millrace start}, each after a space
 * @param notes lines that say what the operator has to add
 */
record SecuritySettings(String options, String notes) {
    static final SecuritySettings UNKNOWN = new SecuritySettings(
            "",
            "You may not read the brokers' configuration, so the command lacks their listeners' names and their ssl.* and sasl.* settings. Add them, such as"
                    + " --set ssl.keystore.location=FILE for a certificate of your own authority. --join needs the address of a broker's first listener.\n");

    private static final Pattern KEYS = Pattern.compile(
            "(listener\\.name\\..+\\.)?(ssl|sasl|oidc|delegation\\.token)\\..+|super\\.users|allow\\.everyone\\.if\\.no\\.acl\\.found");
    private static final Set<ConfigSource> OWN =
            Set.of(ConfigSource.STATIC_BROKER_CONFIG, ConfigSource.DYNAMIC_BROKER_CONFIG);

    static SecuritySettings of(Config broker) {
        List<ConfigEntry> entries = broker.entries().stream()
                .filter(entry -> OWN.contains(entry.source())
                        && KEYS.matcher(entry.name()).matches())
                .sorted(Comparator.comparing(ConfigEntry::name))
                .toList();
        String options = entries.stream()
                .filter(entry -> entry.value() != null)
                .map(entry -> " --set " + UntrustedText.shellWord(entry.name()) + '='
                        + UntrustedText.shellWord(entry.value()))
                .collect(Collectors.joining());
        String secrets = entries.stream()
                .filter(entry -> entry.value() == null)
                .map(ConfigEntry::name)
                .collect(Collectors.joining(", "));
        boolean hasCertificate = entries.stream()
                .map(ConfigEntry::name)
                .anyMatch(key -> key.endsWith(BrokerTlsKeys.KEYSTORE) || key.endsWith(BrokerTlsKeys.CERTIFICATE));
        return new SecuritySettings(
                options,
                (hasCertificate
                                ? "The brokers have certificates of your own. The new broker's key store needs one from the same authority, for its host.\n"
                                : "")
                        + (secrets.isEmpty()
                                ? ""
                                : "Add --config FILE with these secret settings of the other brokers: " + secrets
                                        + ".\n"));
    }
}
