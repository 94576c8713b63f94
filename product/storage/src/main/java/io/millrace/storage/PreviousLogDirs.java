package io.millrace.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Information about log directories from earlier runs that a store cannot derive from their contents.
 *
 * @param existing whether a partition existed before. Its log may be in a directory that cannot be opened, so it is not created
 *     in another one
 * @param missing directories that must not be opened, with the reason
 * @param returning directories that the last run did not have. If another directory has the same log, theirs is the older copy
 */
public record PreviousLogDirs(
        Predicate<TopicIdPartition> existing, Map<Path, IOException> missing, Set<Path> returning) {
    /** A broker without earlier runs. */
    public static final PreviousLogDirs NONE = new PreviousLogDirs(log -> false, Map.of(), Set.of());
}
