package io.millrace.broker.audit;

import java.time.Instant;

/** Builds the line of one event as a JSON object. Not thread-safe. */
final class AuditEvent {
    private static final char FIRST_PRINTABLE = ' ';

    private final StringBuilder fields = new StringBuilder();

    /** @param principal empty if it is not known */
    AuditEvent(String event, String principal, String address) {
        with("event", event);
        if (!principal.isEmpty()) {
            with("principal", principal);
        }
        with("address", address);
    }

    AuditEvent with(String name, String value) {
        fields.append(",\"").append(name).append("\":\"");
        value.chars().forEach(each -> appendEscaped((char) each));
        fields.append('"');
        return this;
    }

    private void appendEscaped(char character) {
        if (character == '"' || character == '\\') {
            fields.append('\\').append(character);
        } else if (character < FIRST_PRINTABLE) {
            fields.append("\\u%04x".formatted((int) character));
        } else {
            fields.append(character);
        }
    }

    /** The event without its time, which is the same for a repetition. */
    String text() {
        return fields.toString();
    }

    /** @param suppressed number of events before this one that have no line of their own */
    String line(Instant time, int suppressed) {
        return "{\"time\":\"" + time + '"' + fields + (suppressed == 0 ? "" : ",\"suppressed\":" + suppressed) + '}';
    }
}
