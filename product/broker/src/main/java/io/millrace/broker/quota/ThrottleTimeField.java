package io.millrace.broker.quota;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiMessage;

/** The field {@code throttleTimeMs}, which most responses have, but not as a member of a common type. */
public final class ThrottleTimeField {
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

    /** The value for a wait: at least 1 if there is any. */
    public static int millis(long waitNanos) {
        return waitNanos == 0 ? 0 : Math.clamp(TimeUnit.NANOSECONDS.toMillis(waitNanos), 1, Integer.MAX_VALUE);
    }

    /** Sets the field if the response has one. */
    public static void set(ApiMessage response, int throttleMs) {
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
