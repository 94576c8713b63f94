package io.millrace.storage.sim;

import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A fault of a {@link SimDisk}.
 *
 * @param operations the operations that are affected
 * @param paths selects the files and directories that are affected
 * @param from number of the first such operation that is affected, counted from 1
 * @param error error message of the operating system
 * @param lies whether the operations report success without an effect, instead of failing
 */
public record SimFault(Set<SimOp> operations, Predicate<Path> paths, int from, String error, boolean lies) {
    /** Lets operations fail with EIO. */
    public static SimFault failing(Set<SimOp> operations, Predicate<Path> paths, int from) {
        return new SimFault(operations, paths, from, "Input/output error", false);
    }

    /** Lets operations fail with EMFILE. */
    public static SimFault outOfFiles(Set<SimOp> operations, Predicate<Path> paths) {
        return new SimFault(operations, paths, 1, "Too many open files", false);
    }

    /** Lets operations report success without an effect, which only a crash reveals. */
    public static SimFault lying(Set<SimOp> operations, Predicate<Path> paths) {
        return new SimFault(operations, paths, 1, "", true);
    }

    boolean affects(SimOp operation, Path path) {
        return operations.contains(operation) && paths.test(path);
    }
}
