package io.millrace.compat;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Starts the test classes with the longest {@link Timeout} first. Otherwise a long class that starts last would run
 * alone while the other test threads are idle.
 */
public final class LongestFirst implements ClassOrderer {
    private static final Comparator<ClassDescriptor> BY_TIMEOUT = Comparator.comparing(LongestFirst::timeout);

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors().sort(BY_TIMEOUT.reversed());
        startWithoutLock(context.getClassDescriptors());
    }

    /** JUnit reserves the first class for one thread. If that thread has to wait for a lock, it runs the class after all others. */
    private static void startWithoutLock(List<? extends ClassDescriptor> classes) {
        classes.stream()
                .filter(each ->
                        each.findRepeatableAnnotations(ResourceLock.class).isEmpty())
                .findFirst()
                .ifPresent(first -> Collections.rotate(classes.subList(0, classes.indexOf(first) + 1), 1));
    }

    private static Duration timeout(ClassDescriptor descriptor) {
        var methods = Arrays.stream(descriptor.getTestClass().getDeclaredMethods())
                .map(method -> AnnotationSupport.findAnnotation(method, Timeout.class));
        return Stream.concat(Stream.of(descriptor.findAnnotation(Timeout.class)), methods)
                .flatMap(Optional::stream)
                .map(each -> Duration.of(each.value(), each.unit().toChronoUnit()))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }
}
