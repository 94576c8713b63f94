package io.millrace.check;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An entry of the queue: a script, or the methods of one class that run with the same options.
 *
 * @param test the class with only the methods to run
 * @param properties {@code -D} options for its JVM
 * @param after the scripts that have to end before this job starts
 */
record Job(TestClass test, List<String> properties, Set<String> after) {
    /** Jobs can share a JVM if they have the same module and options. */
    record JvmKind(String module, List<String> properties) {}

    JvmKind jvmKind() {
        return new JvmKind(test.module(), properties);
    }

    /** A job holds the locks of all its methods while it runs. */
    Set<String> locks() {
        return test.methods().stream()
                .flatMap(method -> method.locks().stream())
                .collect(Collectors.toSet());
    }
}
