package io.millrace.migration.cluster;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.RequestRetries;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;

/** Sends repeatable changes to the target, and reports those that it rejects as omissions, one for each reason. */
record PolicyChanges(TransferWarnings warnings) {
    private static final int NAMED_MAX = 10;

    /**
     * @param kind such as "ACLs"
     * @param request sends one piece, and returns the result for each item
     */
    <T, K> void send(
            String kind,
            List<List<T>> pieces,
            Function<List<T>, Map<K, ? extends KafkaFuture<?>>> request,
            Function<K, String> name) {
        Map<String, List<K>> rejected = new LinkedHashMap<>();
        for (List<T> piece : pieces) {
            RequestRetries.call(() -> rejections(request.apply(piece)))
                    .forEach((item, reason) -> rejected.computeIfAbsent(reason, _ -> new ArrayList<>())
                            .add(item));
        }
        rejected.forEach((reason, items) -> warnings.addOmission(String.format(
                Locale.ROOT,
                "The target rejects %,d of the %s (%s%s): %s",
                items.size(),
                kind,
                items.stream().limit(NAMED_MAX).map(name).collect(Collectors.joining("; ")),
                items.size() > NAMED_MAX ? "; ..." : "",
                reason)));
    }

    private static <K> Map<K, String> rejections(Map<K, ? extends KafkaFuture<?>> results) {
        Map<K, String> reasons = new LinkedHashMap<>();
        results.forEach((item, result) -> {
            try {
                await(result);
            } catch (RetriableException e) {
                throw e;
            } catch (ApiException e) {
                reasons.put(item, String.valueOf(e.getMessage()));
            }
        });
        return reasons;
    }
}
