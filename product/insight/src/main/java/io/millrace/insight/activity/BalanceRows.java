package io.millrace.insight.activity;

import io.millrace.api.report.ActivityRows.BalanceRow;
import io.millrace.api.report.ActivityRows.LoadRow;
import io.millrace.api.report.ActivityRows.PinRow;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.balance.BalancePlan;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.config.PinnedReplicas;
import io.millrace.metadata.controller.ImageBalance;
import io.millrace.metadata.load.ClusterLoad;
import io.millrace.metadata.load.LoadReport;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Computes the rows about balancing. The broker that is asked collects the load of all brokers, and plans as the controller would. */
public final class BalanceRows {
    /** A value of DescribeConfigs has at most 32,767 bytes. */
    private static final int PART_CHARS = 30_000;

    private static final int REMAINING_MAX = 10;

    private BalanceRows() {}

    static Stream<LoadRow> load(LoadReport report) {
        String text = Base64.getEncoder().encodeToString(ControllerRequestCodec.loadReport(report));
        return parts(text).map(part -> new LoadRow(report.brokerId(), part));
    }

    private static Stream<String> parts(String text) {
        return IntStream.range(0, Math.ceilDiv(text.length(), PART_CHARS))
                .mapToObj(part -> text.substring(part * PART_CHARS, Math.min(text.length(), (part + 1) * PART_CHARS)));
    }

    /** Returns what remains uneven, then the moves. */
    static Stream<BalanceRow> plan(ClusterImage image, List<LoadRow> rows, boolean keepPinned) {
        List<LoadReport> reports = rows.stream()
                .collect(
                        Collectors.groupingBy(LoadRow::broker, Collectors.mapping(LoadRow::part, Collectors.joining())))
                .values()
                .stream()
                .map(text -> ControllerRequestCodec.readLoadReport(
                        Base64.getDecoder().decode(text)))
                .toList();
        BalancePlan plan = ImageBalance.plan(image, new ClusterLoad(reports), keepPinned);
        int omitted = plan.remaining().size() - REMAINING_MAX;
        Stream<String> remaining = Stream.concat(
                plan.remaining().stream().limit(REMAINING_MAX),
                omitted > 0 ? Stream.of("and " + omitted + " more") : Stream.of());
        Map<String, BitSet> pinned = new HashMap<>();
        return Stream.concat(
                remaining.map(text -> new BalanceRow("", -1, "", "", 0, text, false)),
                plan.moves().stream().map(move -> {
                    PlacedPartition partition = move.change().partition();
                    return new BalanceRow(
                            partition.topic(),
                            partition.partition(),
                            join(partition.replicas()),
                            join(move.change().replicas()),
                            partition.bytes(),
                            move.reason(),
                            pinned.computeIfAbsent(partition.topic(), topic -> PinnedReplicas.of(image, topic))
                                    .get(partition.partition()));
                }));
    }

    private static String join(List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    static Stream<PinRow> pins(ClusterImage image, Predicate<String> selected) {
        return image.topics().keySet().stream()
                .filter(selected)
                .sorted()
                .flatMap(topic -> parts(PinnedReplicas.text(image, topic)).map(part -> new PinRow(topic, part)));
    }
}
