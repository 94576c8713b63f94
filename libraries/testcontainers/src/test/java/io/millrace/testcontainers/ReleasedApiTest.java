package io.millrace.testcontainers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Guards the public classes of millrace-embedded and millrace-testcontainers. Only this module has both on its class path. A release copies
 * {@link #CURRENT} to {@link #RELEASED}.
 */
class ReleasedApiTest {
    private static final Path RELEASED = Path.of("src/test/resources/released-api.txt");
    private static final Path CURRENT = Path.of("target/current-api.txt");

    @Test
    void keepsEveryReleasedSignature() throws IOException {
        List<String> current = Stream.of("io.millrace.embedded", "io.millrace.testcontainers")
                .flatMap(name -> ReflectionSupport.streamAllClassesInPackage(name, ReleasedApiTest::isApi, any -> true))
                .flatMap(type -> signatures(type).map(line -> type.getName() + ": " + line))
                .sorted()
                .toList();
        Files.write(CURRENT, current);

        assertThat(Files.readAllLines(RELEASED))
                .isNotEmpty()
                .filteredOn(line -> !current.contains(line))
                .as("Released signatures that are missing from %s. Restore them: other projects use them", CURRENT)
                .isEmpty();
    }

    private static Stream<String> signatures(Class<?> type) {
        return Stream.of(
                        Stream.of(type.toGenericString()),
                        Stream.concat(
                                        Stream.ofNullable(type.getGenericSuperclass()),
                                        Stream.of(type.getGenericInterfaces()))
                                .map(supertype -> "is a " + supertype.getTypeName()),
                        Stream.of(type.getDeclaredAnnotations())
                                .map(Object::toString)
                                .filter(annotation -> annotation.startsWith("@java.lang.annotation.")),
                        members(type.getDeclaredConstructors()).map(constructor -> constructor.toGenericString()),
                        members(type.getDeclaredFields()).map(Field::toGenericString),
                        members(type.getDeclaredMethods()).map(ReleasedApiTest::signature),
                        requiredMethods(type))
                .flatMap(Function.identity());
    }

    private static String signature(Method method) {
        Object value = method.getDefaultValue();
        String suffix = value instanceof Object[] values ? Arrays.toString(values) : Objects.toString(value);
        return method.toGenericString().replace("synchronized ", "") + (value == null ? "" : " default " + suffix);
    }

    /** Lists the methods that a user must implement or set in one line, because an addition to them breaks existing code. */
    private static Stream<String> requiredMethods(Class<?> type) {
        List<String> names = members(type.getDeclaredMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null)
                .map(Method::getName)
                .sorted()
                .toList();
        return Modifier.isAbstract(type.getModifiers()) ? Stream.of("requires " + names) : Stream.empty();
    }

    private static <T extends Member> Stream<T> members(T[] all) {
        return Stream.of(all).filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic());
    }

    private static boolean isApi(Class<?> type) {
        return isVisible(type.getModifiers()) && (type.getEnclosingClass() == null || isApi(type.getEnclosingClass()));
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
