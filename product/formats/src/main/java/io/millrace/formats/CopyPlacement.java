package io.millrace.formats;

import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the partition of a copied record without a guess. It uses the partitioner that the keys of the target prove, or else the one
 * that the originals prove. If both have too few keys, a copy stays with its key in the target, or keeps its partition between topics of
 * the same size.
 */
public final class CopyPlacement {
    private final KeySample target;
    private final Set<KeyPartitioner> candidates = EnumSet.noneOf(KeyPartitioner.class);
    private final Optional<KeySample> originals;

    /** @param source gives keys of the originals, if they can be read ahead. It is asked only if the target proves no partitioner */
    public CopyPlacement(KeySample target, Supplier<Optional<KeySample>> source) {
        this.target = target;
        candidates.addAll(target.candidates());
        originals = needsOriginals(target) ? source.get() : Optional.empty();
        originals
                .filter(KeySample::isLarge)
                .map(KeySample::candidates)
                .filter(proven -> proven.stream().anyMatch(candidates::contains))
                .ifPresent(candidates::retainAll);
    }

    /** Returns true if the keys of the target fit several partitioners. */
    public static boolean needsOriginals(KeySample target) {
        return target.partitionCount() > 1 && target.candidates().size() > 1;
    }

    /** Returns false if a run of copies could be refused halfway. */
    public boolean placesAllOriginals() {
        if (candidates.size() < 2 || target.partitionCount() == 1) {
            return !candidates.isEmpty();
        }
        return originals
                .filter(sample ->
                        sample.keys().stream().allMatch(key -> partition(key).isPresent()))
                .isPresent();
    }

    /** Returns nothing if the producers of the target could put the key into another partition. */
    public OptionalInt partition(byte[] key, int originalPartition) {
        return candidates.size() == 1
                ? OptionalInt.of(candidates.iterator().next().partition(key, target.partitionCount()))
                : partition(KeySample.Key.of(originalPartition, key));
    }

    private OptionalInt partition(KeySample.Key original) {
        Set<Integer> possible = candidates.stream()
                .map(each -> original.partitionBy(each, target.partitionCount()))
                .collect(Collectors.toSet());
        Set<Integer> present = possible.stream()
                .filter(partition -> target.keys().contains(new KeySample.Key(partition, original.hashes())))
                .collect(Collectors.toSet());
        Set<Integer> left = present.isEmpty() ? possible : present;
        if (left.size() == 1) {
            return OptionalInt.of(left.iterator().next());
        }
        boolean hasSameSize = originals
                .filter(sample -> sample.partitionCount() == target.partitionCount())
                .isPresent();
        return hasSameSize && left.contains(original.partition())
                ? OptionalInt.of(original.partition())
                : OptionalInt.empty();
    }

    /** Returns the sentence that explains a refusal. */
    public String problem(String topic) {
        return (candidates.isEmpty()
                        ? "The latest keys of " + topic + " fit neither murmur2, crc32 nor fnv1a"
                        : "Neither the keys of " + topic
                                + " nor the originals show which partitioner its producers use")
                + ", so a key could end up in two partitions.";
    }
}
