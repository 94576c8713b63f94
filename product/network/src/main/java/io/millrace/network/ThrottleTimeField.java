package io.millrace.network;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/** The field {@code throttleTimeMs}, which most responses have, but not as a member of a common type. */
final class ThrottleTimeField {
    private static final ClassValue<Optional<Method>> SETTERS = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            try {
                return Optional.of(type.getMethod("setThrottleTimeMs", int.class));
            } catch (NoSuchMethodException without) {
                return Optional.empty();
            }
        }
    };

    private ThrottleTimeField() {}

    /** Sets the field if the response has one. */
    static void set(ApiMessage response, int throttleMs) {
        Optional<Method> setter = SETTERS.get(response.getClass());
        if (setter.isPresent()) {
            try {
                var _ = setter.get().invoke(response, throttleMs);
            } catch (IllegalAccessException | InvocationTargetException e) {
                throw new IllegalStateException("Cannot set the throttle time of " + response.getClass(), e);
            }
        }
    }
}
