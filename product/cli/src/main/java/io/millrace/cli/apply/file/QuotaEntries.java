package io.millrace.cli.apply.file;

import io.millrace.cli.quota.QuotaTarget;
import io.millrace.insight.change.SettingText;
import io.millrace.metadata.access.QuotaKey;
import io.millrace.system.Quantities;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Reads and writes the entries of quotas. The fields are named as the options of {@code quota set}. */
final class QuotaEntries {
    private static final List<EntityField> ENTITIES = List.of(
            new EntityField(ClientQuotaEntity.USER, "user", "defaultUser"),
            new EntityField(ClientQuotaEntity.CLIENT_ID, "clientId", "defaultClientId"),
            new EntityField(ClientQuotaEntity.IP, "ip", "defaultIp"));

    private record EntityField(String type, String named, String unnamed) {}

    private QuotaEntries() {}

    private static String field(QuotaKey key) {
        return switch (key) {
            case PRODUCER_BYTE_RATE -> "produce";
            case CONSUMER_BYTE_RATE -> "consume";
            case REQUEST_PERCENTAGE -> "requestPercent";
            case CONTROLLER_MUTATION_RATE -> "partitionChanges";
            case CONNECTION_CREATION_RATE -> "connections";
        };
    }

    static ClientQuotaEntity readEntity(YamlValue entry) {
        entry.as(FileShape.QUOTA);
        Map<String, @Nullable String> names = new HashMap<>();
        for (EntityField field : ENTITIES) {
            entry.exclude(field.named(), field.unnamed());
            entry.find(field.named()).ifPresent(name -> names.put(field.type(), name.word()));
            entry.find(field.unnamed()).ifPresent(flag -> {
                flag.requireTrue();
                names.put(field.type(), null);
            });
        }
        if (names.isEmpty() || (names.containsKey(ClientQuotaEntity.IP) && names.size() > 1)) {
            throw entry.error(
                    "A quota is for a user, a clientId or both, or else for an ip. Name them, or write for example 'defaultUser: true'.");
        }
        return new ClientQuotaEntity(names);
    }

    static Map<String, Double> readLimits(YamlValue entry, ClientQuotaEntity entity) {
        Map<String, Double> limits = new TreeMap<>();
        for (QuotaKey key : QuotaKey.values()) {
            entry.find(field(key)).ifPresent(value -> {
                if (key.isForAddresses() != entity.entries().containsKey(ClientQuotaEntity.IP)) {
                    throw value.error(
                            "An ip has only the limit 'connections', and users and client ids have only the others.");
                }
                limits.put(key.key(), limit(key, value));
            });
        }
        if (limits.isEmpty()) {
            throw entry.error(
                    "The quota needs a limit: produce, consume, requestPercent, partitionChanges or connections.");
        }
        return limits;
    }

    private static double limit(QuotaKey key, YamlValue value) {
        String text = value.text().strip();
        boolean isBytes = key == QuotaKey.PRODUCER_BYTE_RATE || key == QuotaKey.CONSUMER_BYTE_RATE;
        double limit = Quantities.bytes(text)
                .filter(_ -> isBytes)
                .map(Long::doubleValue)
                .or(() -> Optional.of(text)
                        .filter(number -> number.matches(isBytes ? "\\d+" : "\\d+(\\.\\d+)?"))
                        .map(Double::valueOf))
                .orElseThrow(
                        () -> value.invalid(isBytes ? "bytes in a second, such as 500000, 500K or 10M" : "a number"));
        key.valueError(limit).ifPresent(error -> {
            throw value.error(error);
        });
        return limit;
    }

    static List<Map<String, Object>> write(Map<ClientQuotaEntity, Map<String, Double>> quotas) {
        return quotas.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(Comparator.comparing(QuotaTarget::describe)))
                .map(quota -> write(quota.getKey().entries(), quota.getValue()))
                .toList();
    }

    private static Map<String, Object> write(Map<String, String> names, Map<String, Double> limits) {
        Map<String, Object> entry = new LinkedHashMap<>();
        for (EntityField field : ENTITIES) {
            String name = names.get(field.type());
            if (name != null) {
                entry.put(field.named(), name);
            } else if (names.containsKey(field.type())) {
                entry.put(field.unnamed(), true);
            }
        }
        for (QuotaKey key : QuotaKey.values()) {
            Optional.ofNullable(limits.get(key.key()))
                    .ifPresent(limit -> entry.put(field(key), new BigDecimal(SettingText.number(limit))));
        }
        return entry;
    }
}
