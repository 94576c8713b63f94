package io.millrace.migration.cluster;

import io.millrace.client.AdminResponses;
import io.millrace.client.ResourceReader;
import io.millrace.client.ResourceWriter;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerReplicationKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.utils.Utils;

/** Prepares the change of a thread count, which a broker at most doubles or halves with one request. Blocks. */
record ThreadCountSteps(Admin admin, PolicyWrites writes, TransferWarnings warnings) {
    static final Set<String> KEYS = Set.of(BrokerConfigs.LOG_CLEANER_THREADS, BrokerReplicationKeys.FETCHERS);

    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final int POLLS_MAX = 100;
    private static final long POLL_MS = 100;

    /** Changes the default of all brokers until the wanted value is one step away. */
    void approach(ConfigEntry wanted) {
        String key = wanted.name();
        try {
            for (long step : between(
                    counts(key).getFirst(), Long.parseLong(wanted.value().strip()))) {
                AdminResponses.await(writes.configure(
                        ALL_BROKERS, ResourceWriter.edits(Map.of(key, Long.toString(step)), List.of())));
                // Any broker may check the next step. One with a value of its own never follows.
                for (int polls = 0; polls < POLLS_MAX && !counts(key).equals(List.of(step)); polls++) {
                    Utils.sleep(POLL_MS);
                }
            }
        } catch (ApiException e) {
            warnings.add("Cannot change " + key + " of the target in steps: " + e.getMessage());
        }
    }

    /** Returns the distinct values of the brokers. */
    private List<Long> counts(String key) {
        return new ResourceReader(admin)
                .brokerConfigs().values().stream()
                        .map(config -> Long.valueOf(config.get(key).value().strip()))
                        .distinct()
                        .toList();
    }

    private static List<Long> between(long current, long wanted) {
        List<Long> steps = new ArrayList<>();
        for (long count = Math.max(1, 2 * current); count < wanted; count *= 2) {
            steps.add(count);
        }
        for (long count = current / 2; count > Math.max(0, wanted); count /= 2) {
            steps.add(count);
        }
        return steps;
    }
}
