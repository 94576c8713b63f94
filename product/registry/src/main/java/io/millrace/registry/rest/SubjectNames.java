package io.millrace.registry.rest;

import io.millrace.registry.state.Companions;
import io.millrace.registry.state.ErrorCode;
import io.millrace.registry.state.Mirroring;
import io.millrace.registry.state.RegistryException;
import org.apache.kafka.common.utils.Utils;

/** Checks the names of subjects. The registry has only the default context, whose qualifier it accepts and removes. */
final class SubjectNames {
    private static final int BYTES_MAX = 1_000;
    private static final String DEFAULT_CONTEXT = ":.:";
    private static final String ALL_CONTEXTS = ":*:";

    private SubjectNames() {}

    static String subject(String name) {
        String subject = subjectOrGlobal(name);
        if (subject.isEmpty()) {
            throw new RegistryException(ErrorCode.INVALID_SUBJECT, "The name of the subject is empty.");
        }
        return subject;
    }

    /** The default context alone stands for the global configuration and mode. */
    static String subjectOrGlobal(String name) {
        String subject = name.startsWith(DEFAULT_CONTEXT) ? name.substring(DEFAULT_CONTEXT.length()) : name;
        if (subject.startsWith(":.") || subject.startsWith(ALL_CONTEXTS)) {
            throw otherContext(name);
        }
        if (subject.codePoints()
                .anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            throw new RegistryException(
                    ErrorCode.INVALID_SUBJECT,
                    "The name of a subject has a control character or invalid Unicode. Remove it.");
        }
        int bytes = Utils.utf8Length(Companions.owner(Mirroring.origin(subject)));
        if (bytes > BYTES_MAX) {
            throw new RegistryException(
                    ErrorCode.INVALID_SUBJECT,
                    "The name of a subject has " + bytes + " bytes, but the limit is " + BYTES_MAX + ".");
        }
        return subject;
    }

    static String prefix(String prefix) {
        return subjectOrGlobal(prefix.startsWith(ALL_CONTEXTS) ? prefix.substring(ALL_CONTEXTS.length()) : prefix);
    }

    static RegistryException otherContext(String name) {
        return new RegistryException(
                ErrorCode.INVALID_SUBJECT,
                "'" + name
                        + "' names a schema context, but this registry has only the default one. Use a plain prefix of subjects instead.");
    }
}
